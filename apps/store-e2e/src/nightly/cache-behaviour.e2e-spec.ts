import { describe, expect, it } from '@jest/globals';
import { compareCacheWithReleases } from '../earlier-release/cache-comparison.js';
import { regressions } from '../earlier-release/cache-corrections.js';

describe('the cache, compared with its releases', () => {
  it.each([1, 2, 3])(
    'differs only by the listed corrections with seed %i',
    async (seed) => {
      expect(regressions(await compareCacheWithReleases({ seed, fastPaths: [true, false] }))).toEqual([]);
    },
    600_000,
  );
});
