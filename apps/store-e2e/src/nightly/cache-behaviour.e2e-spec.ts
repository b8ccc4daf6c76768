import { expect, it } from '@jest/globals';
import { cacheDifferences } from '../earlier-release/cache-comparison.js';

it.each([2, 3, 4])(
  'the cache has the same responses and hits as in the previous release, apart from intended changes, with seed %i',
  async (seed) => {
    expect(await cacheDifferences(seed)).toEqual([]);
  },
  600_000,
);
