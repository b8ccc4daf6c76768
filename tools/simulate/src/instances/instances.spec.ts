import { describe, expect, it } from '@jest/globals';
import { runSeeds } from '../campaign/run-seeds.js';
import { simulation } from './simulation.js';

describe('several instances on virtual time', () => {
  it.each([undefined, 'interleaved'])('uphold every guarantee, deterministically (%s)', async (variant) => {
    const { failures, totals } = await runSeeds(simulation, { first: 1, count: 5, repeatEvery: 5, variant });

    expect(failures).toEqual([]);
    expect(totals['hits']).toBeGreaterThan(0);
    expect(totals['acknowledged']).toBeGreaterThan(0);
  });
});
