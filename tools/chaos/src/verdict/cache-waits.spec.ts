import { describe, expect, it } from '@jest/globals';
import type { CacheWaits } from '@toystore/lab';
import { judgeCacheWaits } from './cache-waits.js';

const lease = { leaseMs: 2_000, renewGuardMs: 250 };

function reading(pid: number, longestRunningMs: number, longestMs = longestRunningMs): CacheWaits {
  return { pid, waits: 10, longestMs, longestRunningMs, totalRunningMs: longestRunningMs };
}

describe('judgeCacheWaits, which checks how long writes waited for caches to acknowledge invalidations', () => {
  it('accepts a wait up to the sum of the cache lease, the safety margin renewGuardMs and a tolerance for late timers', () => {
    expect(judgeCacheWaits([reading(1, 2_300)], lease)).toEqual({
      waits: 10,
      longestMs: 2_300,
      longestRunningMs: 2_300,
      boundMs: 2_300,
      violations: [],
    });
  });

  it('reports a wait that exceeds the allowed maximum', () => {
    expect(judgeCacheWaits([reading(1, 2_301)], lease).violations).toEqual([
      expect.stringMatching(/waited 2301 ms .* pid 1, .* at most 2300 ms/),
    ]);
  });

  it('does not count the time in which the catalog process was frozen', () => {
    expect(judgeCacheWaits([reading(1, 2_100, 12_000)], lease)).toMatchObject({ longestMs: 12_000, violations: [] });
  });

  it('uses the last metrics sample of each catalog process', () => {
    const readings = [reading(1, 5), { ...reading(1, 2_400), waits: 12 }, reading(2, 40)];

    const verdict = judgeCacheWaits(readings, lease);

    expect(verdict).toMatchObject({ waits: 22, longestRunningMs: 2_400 });
    expect(verdict.violations).toHaveLength(1);
  });

  it('reports a violation if the catalog never reported its metrics', () => {
    expect(judgeCacheWaits([], lease).violations).toEqual([expect.stringContaining('never reported')]);
  });
});
