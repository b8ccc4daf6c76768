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

describe('a series of schedules', () => {
  it('repeats some schedules, and every one that fails', async () => {
    const seeds: number[] = [];

    const verdict = await run(7, (seed) => {
      seeds.push(seed);
      return seed === 4 ? { breach } : {};
    });

    expect(seeds).toEqual([1, 2, 3, 3, 4, 4, 5, 6, 6, 7]);
    expect(verdict).toEqual({ failures: [{ seed: 4, ...breach }], totals: { schedules: 7, repeated: 3 } });
  });

  it('fails if a repeated schedule has a different digest', async () => {
    let runs = 0;

    const { failures } = await run(4, () => ({ digest: `run ${++runs}` }));

    expect(failures).toEqual([{ seed: 3, promise: 'Determinism', detail: 'its trace was run 3, then run 4' }]);
  });

  it('stops at the limit on failures', async () => {
    const { totals, failures } = await run(1_000, () => ({ breach }));

    expect([totals.schedules, failures.length]).toEqual([20, 20]);
  });

  it('sums counters, and takes the maximum of those named longest', async () => {
    const { totals } = await run(3, (seed) => ({ counts: { faults: { kill: seed }, longestMs: seed } }));

    expect(totals).toMatchObject({ faults: { kill: 6 }, longestMs: 3 });
  });
});
