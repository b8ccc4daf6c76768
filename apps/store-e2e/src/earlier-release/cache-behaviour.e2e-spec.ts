import { beforeAll, describe, expect, it } from '@jest/globals';
import { compareCacheWithReleases, type Difference } from './cache-comparison.js';
import { absentCorrections, regressions } from './cache-corrections.js';

describe('the cache, compared with its releases', () => {
  let differences: Difference[];

  beforeAll(async () => {
    differences = await compareCacheWithReleases({ seed: 1, fastPaths: [true] });
  }, 600_000);

  it('has the same responses and hits, except where it corrects a listed wrong result', () => {
    expect(regressions(differences)).toEqual([]);
  });

  it('still makes every listed correction', () => {
    expect(absentCorrections(differences)).toEqual([]);
  });
});
