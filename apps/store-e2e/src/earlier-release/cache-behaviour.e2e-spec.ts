import { expect, it } from '@jest/globals';
import { cacheDifferences } from './cache-comparison.js';

it('the cache has the same responses and hits as in the previous release, apart from intended changes', async () => {
  expect(await cacheDifferences(1)).toEqual([]);
}, 600_000);
