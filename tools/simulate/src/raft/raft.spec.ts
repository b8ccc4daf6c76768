import { describe, expect, it } from '@jest/globals';
import { runSeeds } from '../campaign/run-seeds.js';
import { simulation } from './simulation.js';

describe('the Raft simulation', () => {
  it('gives the same statistics for the same seeds', async () => {
    const range = { first: 77, count: 3, repeatEvery: 1 };

    expect(await runSeeds(simulation, range)).toEqual(await runSeeds(simulation, range));
    expect((await runSeeds(simulation, range)).totals).toMatchObject({ schedules: 3, repeated: 3 });
  });
});
