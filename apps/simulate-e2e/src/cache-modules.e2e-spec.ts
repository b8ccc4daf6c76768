import { describe, expect, it } from '@jest/globals';
import { runTool } from '@toystore/simulate/testing/run-tool';

const seed = process.env['CACHE_INTERLEAVING_SEED'] ?? '1';
const runs = process.env['CACHE_INTERLEAVING_RUNS'] ?? '300';

describe(`the cache’s real modules, one message at a time, starting at seed ${seed}`, () => {
  it(`uphold every guarantee in ${runs} schedules`, async () => {
    const { exitCode, errorOutput } = await runTool(['cache-modules', '--seed', seed, '--schedules', runs]);

    expect({ exitCode, errorOutput }).toEqual({ exitCode: 0, errorOutput: '' });
  });
});
