import { expect, it } from '@jest/globals';
import { runTool } from '@toystore/simulate/testing/run-tool';

it('upholds every job guarantee in 2,000 random schedules, and reaches every outcome', async () => {
  const { exitCode, text } = await runTool(['jobs', '--schedules', '2000', '--seed', '1']);

  expect({ exitCode, text }).toMatchObject({ exitCode: 0 });
  for (const outcome of ['done', 'interrupted', 'no leader', 'too late', 'still running', 'paused', 'another release'])
    expect(text).toContain(outcome);
});

it('runs a job without catch-up after the clock of its leader was set back by hours', async () => {
  expect(await runTool(['jobs', '--schedules', '1', '--seed', '44333'])).toMatchObject({ exitCode: 0 });
});
