import { describe, expect, it } from '@jest/globals';
import type { Outcome } from './campaign.js';
import { runSeeds } from './run-seeds.js';

const breach = { promise: 'Sold Once', detail: 'twice' };
const run = (count: number, outcomeOf: (seed: number) => Partial<Outcome>) =>
  runSeeds<number>(
    {
      generate: (seed) => seed,
      run: (seed) => ({ breach: undefined, digest: 'same', counts: {}, ...outcomeOf(seed) }),
    },
    { first: 1, count, repeatEvery: 3 },
  );

describe('runSeeds, which runs a simulation for a range of seeds', () => {
  it('reruns every nth seed and every failing seed to check determinism', async () => {
    const seeds: number[] = [];

    const verdict = await run(7, (seed) => {
      seeds.push(seed);
      return seed === 4 ? { breach } : {};
    });

    expect(seeds).toEqual([1, 2, 3, 3, 4, 4, 5, 6, 6, 7]);
    expect(verdict).toEqual({ failures: [{ seed: 4, ...breach }], totals: { schedules: 7, repeated: 3 } });
  });

  it('reports a determinism failure if a rerun has a different trace digest', async () => {
    let runs = 0;

    const { failures } = await run(4, () => ({ digest: `run ${++runs}` }));

    expect(failures).toEqual([{ seed: 3, promise: 'Determinism', detail: 'its trace was run 3, then run 4' }]);
  });

  it('stops after 20 failures', async () => {
    const { totals, failures } = await run(1_000, () => ({ breach }));

    expect([totals.schedules, failures.length]).toEqual([20, 20]);
  });

  it('sums the counters of all runs, but takes the maximum of counters whose name starts with longest', async () => {
    const { totals } = await run(3, (seed) => ({ counts: { faults: { kill: seed }, longestMs: seed } }));

    expect(totals).toMatchObject({ faults: { kill: 6 }, longestMs: 3 });
  });
});
