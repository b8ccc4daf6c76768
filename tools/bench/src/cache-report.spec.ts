import { describe, expect, it } from '@jest/globals';
import { titleOf } from './cache-contestants.js';
import { type CacheGeneration, reportCache, titles } from './cache-report.js';

const extent = { rounds: 2, seconds: 0.5, connections: 16 };
const cached = titleOf({ platform: 'Express', rows: 1, cache: '@Cached()' });
const stock = titleOf({ platform: 'Express', rows: 1, cache: "Nest's CacheInterceptor" });

/** Builds a benchmark result. `micros` has each compared server's CPU time per request in two measurements, in µs. */
function generation(micros: Readonly<Record<string, readonly [number, number]>>, deleteMs = 0.2): CacheGeneration {
  const took = (name: string) => ({ name, coldMs: [4], latenciesMs: [deleteMs, deleteMs] });
  return {
    contestants: Object.entries(micros).map(([name, rounds]) => ({
      name,
      rounds: rounds.map((cpuMicrosPerRequest) => ({ requestsPerSecond: 1000, cpuMicrosPerRequest, p99Ms: 2 })),
    })),
    deletes: [took(titles.rawDelete), took(titles.storeDelete)],
  };
}

const goalsOf = (...generations: CacheGeneration[]) => reportCache(generations, extent).goals;

describe('the report of the cache benchmark', () => {
  it('compares only measurements from the same round, and reports the range of those ratios across benchmark runs', () => {
    const [hitGoal] = goalsOf(
      generation({ [stock]: [50, 500], [cached]: [50, 500] }),
      generation({ [stock]: [60, 60], [cached]: [50, 50] }),
      generation({ [stock]: [45, 90], [cached]: [50, 100] }),
    );

    expect(hitGoal).toMatchObject({ measured: '1 (0.9 to 1.2 by generation)', met: true });
  });

  it('marks a performance goal as missed if the median round misses it', () => {
    const [hitGoal] = goalsOf(
      generation({ [stock]: [50, 50], [cached]: [60, 60] }),
      generation({ [stock]: [50, 50], [cached]: [40, 60] }),
    );

    expect(hitGoal).toMatchObject({ met: false });
  });

  it('computes invalidation (DELETE) latency over all benchmark runs, and reports warm-up calls separately', () => {
    expect(goalsOf(generation({}), generation({})).at(-1)).toMatchObject({
      measured: expect.stringContaining('p50 0.2 ms, p99 0.2 ms, of the first 2000 calls 4 ms'),
      met: true,
    });
    expect(goalsOf(generation({}), generation({}, 1.5)).at(-1)).toMatchObject({ met: false });
  });

  it('marks a performance goal as missed if it was not measured', () => {
    expect(goalsOf(generation({})).map(({ met }) => met)).toEqual([false, false, false, false, true]);
  });
});
