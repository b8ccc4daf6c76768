import { expect, it } from '@jest/globals';
import { runTool } from '@toystore/simulate/testing/run-tool';

it('the simulation of scheduled jobs finds no violation in 2,000 random fault schedules, and covers every job outcome', async () => {
  const { exitCode, text } = await runTool(['jobs', '--schedules', '2000', '--seed', '1']);

  expect({ exitCode, text }).toMatchObject({ exitCode: 0 });
  for (const outcome of ['done', 'interrupted', 'no leader', 'too late', 'still running', 'paused', 'another release'])
    expect(text).toContain(outcome);
});

it("setting the simulated leader's clock back by hours does not stop a scheduled job, even one that is configured to skip missed runs", async () => {
  expect(await runTool(['jobs', '--schedules', '1', '--seed', '44333'])).toMatchObject({ exitCode: 0 });
});
