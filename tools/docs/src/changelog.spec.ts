import { describe, expect, it } from '@jest/globals';
import { read } from './repository-files.js';

describe('the changelog', () => {
  it('has two releases, and the security corrections of the earlier ones', () => {
    const release = expect.stringMatching(/^## \d+\.\d+\.\d+$/);

    expect(read('CHANGELOG.md').match(/^## (?!Unreleased$).*/gm)).toEqual([
      release,
      release,
      '## Security corrections in earlier releases',
    ]);
  });
});
