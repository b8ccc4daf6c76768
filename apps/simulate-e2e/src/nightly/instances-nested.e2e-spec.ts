import { expect, it } from '@jest/globals';
import { runTool } from '@toystore/simulate/testing/run-tool';

it('finds no violation in 1,000 further schedules of nested loads on several instances', async () => {
  expect(await runTool('instances --nested --seed 61 --schedules 1000'.split(' '))).toMatchObject({ exitCode: 0 });
});
