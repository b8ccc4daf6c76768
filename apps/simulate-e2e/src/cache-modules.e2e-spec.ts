import { describe, expect, it } from '@jest/globals';
import { runTool } from '@toystore/simulate/testing/run-tool';

const seed = process.env['CACHE_INTERLEAVING_SEED'] ?? '1';
const runs = process.env['CACHE_INTERLEAVING_RUNS'] ?? '300';

describe(`the simulation of the cache’s real Nest modules under random message orders, starting at seed ${seed}`, () => {
  it(`finds no violation of a coherence guarantee in ${runs} random schedules`, async () => {
    const { exitCode, errorOutput } = await runTool(['cache-modules', '--seed', seed, '--schedules', runs]);

    expect({ exitCode, errorOutput }).toEqual({ exitCode: 0, errorOutput: '' });
  });
});
