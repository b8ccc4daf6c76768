import { expect, it } from '@jest/globals';
import { runTool } from '@toystore/simulate/testing/run-tool';

it("the simulation of the cache's core finds no violation of a guarantee in 1,000 random fault schedules", async () => {
  const { exitCode, errorOutput } = await runTool(['cache', '--seed', '1', '--schedules', '1000']);

  expect({ exitCode, errorOutput }).toEqual({ exitCode: 0, errorOutput: '' });
});
