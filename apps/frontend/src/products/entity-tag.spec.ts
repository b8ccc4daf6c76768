import { describe, expect, it } from '@jest/globals';
import { entityTag } from './entity-tag.js';

describe('entityTag', () => {
  const version = { epoch: 4, sequence: 17 };

  it('returns the same ETag only when both the contents and the catalog version are the same', () => {
    const tag = entityTag(version, '[1]');

    expect(tag).toMatch(/^"4\.17-[\w-]{12}"$/);
    expect(entityTag(version, '[1]')).toBe(tag);
    expect(entityTag(version, '[2]')).not.toBe(tag);
    expect(entityTag({ ...version, sequence: 18 }, '[1]')).not.toBe(tag);
  });
});
