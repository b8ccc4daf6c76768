import { describe, expect, it } from '@jest/globals';
import { runSeeds } from '../campaign/run-seeds.js';
import { simulation } from './simulation.js';

describe('the raft campaign', () => {
  it('gives the same totals for the same seeds', async () => {
    const range = { first: 77, count: 3, repeatEvery: 1 };

    expect(await runSeeds(simulation, range)).toEqual(await runSeeds(simulation, range));
    expect((await runSeeds(simulation, range)).totals).toMatchObject({ schedules: 3, repeated: 3 });
  });
});
