import { describe, expect, it } from '@jest/globals';
import { completeGroup } from '../../group/options/group-settings.js';
import { sharedSecret } from '../../wire/signing/shared-secret.js';
import { LeaderCron } from './leader-cron.decorator.js';
import { LeaderInterval } from './leader-interval.decorator.js';
import { LeaderJob } from './leader-job.decorator.js';
import {
  calls,
  clock,
  everyTenSeconds,
  finished,
  jobs,
  provider,
  start,
  stop,
  warnings,
} from '../../../test/jobs/job-application.js';

const paused = { group: { pauseJobs: true } };
const reminders = provider(LeaderJob('remind'));
const pausedJobs = async (): Promise<string[]> =>
  (await finished(jobs.list())).filter((job) => job.paused && job.id === null).map(({ name }) => name);

/**
 * Starts an application with a cron job, schedules a one-off run, stops the application, and advances the clock until
 * that run is overdue.
 */
async function leaveOverdueRun(): Promise<void> {
  await start([reminders, everyTenSeconds()]);
  await finished(jobs.schedule('remind', { id: 'ada', at: new Date(clock.epochMs() + 5000) }));
  await stop();
  await clock.advance(30_000);
}

describe('the option pauseJobs, which pauses all jobs at startup,', () => {
  it('prevents all runs, and keeps an overdue one-off run pending until its handler is resumed', async () => {
    await leaveOverdueRun();

    await start([reminders, everyTenSeconds()], paused);
    await clock.advance(30_000);
    const whilePaused = [...calls];
    await finished(jobs.resume('remind'));
    await clock.advance(30_000);

    expect(whilePaused).toEqual([]);
    expect(calls).toEqual([expect.stringMatching(/^ada /)]);
    expect(warnings).toContainEqual(expect.stringMatching(/pausing these jobs.*report, remind/));
  });

  it('also pauses a stored job that the running code does not declare, so the job is still paused when a later deployment declares it', async () => {
    await leaveOverdueRun();

    await start([everyTenSeconds()], paused);
    await stop();
    await start([reminders, everyTenSeconds()]);
    await clock.advance(30_000);

    expect(calls).toEqual([]);
    expect(await pausedJobs()).toEqual(['remind', 'report']);
  });

  it('also prevents the runs of newly declared jobs, and of interval and cron jobs that keep no run history', async () => {
    const unrecorded = [LeaderInterval(1000), LeaderCron('* * * * * *', { record: false })];

    await start([everyTenSeconds(), ...unrecorded.map((decorator) => provider(decorator))], paused);
    await clock.advance(30_000);

    expect(calls).toEqual([]);
    expect(await pausedJobs()).toEqual(['report']);
  });

  it.each([
    ['leaves it resumed under the next leader', [paused], ['remind']],
    ['pauses it again if a leader without the option ran in between', [{}, paused], ['remind', 'report']],
    [
      'pauses it again in a copy of the data that runs with another secret',
      [{ group: { pauseJobs: true, auth: sharedSecret('the-secret-of-staging') } }],
      ['remind', 'report'],
    ],
  ])(
    "does not undo a manual resume of a job while the deployment's configuration stays the same: the option %s",
    async (_title, setups, expected) => {
      await start([reminders, everyTenSeconds()], paused);
      await finished(jobs.resume('report'));

      for (const setup of setups) {
        await stop();
        await start([reminders, everyTenSeconds()], setup);
      }

      expect(await pausedJobs()).toEqual(expected);
    },
  );

  it('can be set by the environment variable LEADER_PAUSE_JOBS', () => {
    const group = completeGroup({ name: 'main', members: 'a=http://a.invalid' }, { LEADER_PAUSE_JOBS: 'true' });

    expect(group.pauseJobs).toBe(true);
  });
});
