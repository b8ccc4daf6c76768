import { expect, it } from '@jest/globals';
import { judge } from './live-run.js';

it('a multi-instance cache test on real processes is judged inconclusive if it had too few cache hits', () => {
  const counts = { reads: 1_000, hits: 499, stale: 0, failedReads: 0, changes: 100, failedChanges: 0 };

  expect(judge({ counts, firstStale: undefined }, 1_000).verdict).toBe('void');
});
