import { describe, expect, it } from '@jest/globals';
import { entityTag } from './entity-tag.js';

describe('an entity tag', () => {
  const version = { epoch: 4, sequence: 17 };

  it('is the same for the same contents of the same version, and for no others', () => {
    const tag = entityTag(version, '[1]');

    expect(tag).toMatch(/^"4\.17-[\w-]{12}"$/);
    expect(entityTag(version, '[1]')).toBe(tag);
    expect(entityTag(version, '[2]')).not.toBe(tag);
    expect(entityTag({ ...version, sequence: 18 }, '[1]')).not.toBe(tag);
  });
});
