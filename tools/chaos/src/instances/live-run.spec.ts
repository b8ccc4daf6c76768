import { expect, it } from '@jest/globals';
import { judge } from './live-run.js';

it('a live run with too few cache hits is inconclusive', () => {
  const counts = { reads: 1_000, hits: 499, stale: 0, failedReads: 0, changes: 100, failedChanges: 0 };

  expect(judge({ counts, firstStale: undefined }, 1_000).verdict).toBe('void');
});
