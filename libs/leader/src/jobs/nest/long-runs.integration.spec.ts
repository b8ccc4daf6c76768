import { describe, expect, it } from '@jest/globals';
import type { TestingModule } from '@nestjs/testing';
import type { Election } from '../../group/election/election.js';
import { OnDeposed } from '../../nest/decorators/leadership-hooks.decorator.js';
import { electionToken } from '../../nest/tokens.js';
import type { JobMethod } from './job-method.js';
import { LeaderCron } from './leader-cron.decorator.js';
import { LeaderInterval } from './leader-interval.decorator.js';
import {
  app,
  calls,
  clock,
  everyTenSeconds,
  finished,
  history,
  jobs,
  nothing,
  provider,
  sleep,
  start,
  stop,
  warnings,
} from '../../../test/jobs/job-application.js';

const election = (): Election => (app as TestingModule).get(electionToken());

/** Creates a job method that sleeps for `count` seconds, one at a time, and returns early if its signal is aborted. */
const steps =
  (count: number): JobMethod =>
  async ({ signal }) => {
    for (let step = 0; step < count && !signal.aborted; step++) await sleep(1000);
  };

describe('a job run that is still in progress when its process loses leadership', () => {
  it.each<[string, object, JobMethod, string]>([
    ['completes on the first attempt if it never uses its AbortSignal', {}, () => sleep(5000), 'done #1'],
    ['is aborted and retried if it uses its AbortSignal', {}, steps(5), 'done #2'],
    ['completes on the first attempt if it finishes within graceMs', { graceMs: 8000 }, steps(5), 'done #1'],
  ])('is retried only if the abort actually stops it: the run %s', async (_, options, method, outcome) => {
    await start([everyTenSeconds({ retries: 3, ...options }, method)]);
    await clock.advance(10_500);

    await finished(election().resign());
    await clock.advance(9000);

    expect(await history()).toEqual([`00:00:10 ${outcome}`]);
  });

  it('is not aborted after graceMs if its process has become the leader again', async () => {
    await start([everyTenSeconds({ graceMs: 3000 }, steps(8))]);
    await clock.advance(10_500);

    await finished(election().resign());
    await clock.advance(8500);

    expect(await history()).toEqual(['00:00:10 done #1']);
  });

  it('is still subject to its timeout', async () => {
    await start([everyTenSeconds({ timeoutMs: 4000 }, () => sleep(6000))]);
    await clock.advance(10_500);

    await finished(election().resign());
    await clock.advance(8000);

    expect(await history()).toEqual(['00:00:10 failed #1']);
  });

  it('ends before the @OnDeposed hooks are called, provided that the job stops when its AbortSignal fires', async () => {
    class Connection {
      @OnDeposed()
      close() {
        calls.push('closed');
      }
    }
    const method: JobMethod = async (...given) => void calls.push(String((await steps(5)(...given)) ?? 'ended'));
    await start([Connection, everyTenSeconds({}, method)]);
    await clock.advance(10_500);

    await finished(election().resign());

    expect(calls).toEqual(['00:00:10 #1', 'ended', 'closed']);
  });
});

describe('an application shutdown', () => {
  it.each<[string, number | undefined, JobMethod, number, string]>([
    ['waits for a running job to finish', undefined, () => sleep(9000), 9, 'done #1'],
    ['waits at most 25 s for a running job by default', undefined, () => new Promise(nothing), 25, 'interrupted #1'],
    ['waits for a running job for up to the graceMs of the module', 60_000, steps(40), 40, 'done #1'],
    ['aborts the signal of a running job after graceMs', 3000, steps(40), 4, 'interrupted #1'],
  ])('gives running jobs a limited time (graceMs) to finish: %s', async (_, graceMs, method, seconds, outcome) => {
    await start([everyTenSeconds({}, method)], { settings: { graceMs } });
    await clock.advance(10_100);

    const began = clock.now();
    await stop();
    const waitedMs = clock.now() - began;
    await start([everyTenSeconds()]);

    expect([Math.round(waitedMs / 1000), (await history())[0]]).toEqual([seconds, `00:00:10 ${outcome}`]);
  });
});

it('a job that blocks the event loop is named in a warning, and is not run a second time', async () => {
  await start([everyTenSeconds({ retries: 3 }, () => clock.jump(1500))]);

  await clock.advance(12_000);

  expect(await history()).toEqual(['00:00:10 done #1']);
  expect(warnings).toEqual([
    expect.stringContaining('blocked for 1500 ms while Reports.write (job "report") was running'),
  ]);
});

it.each([
  ['a cron job', true, LeaderCron('*/10 * * * * *')],
  ['an interval', false, LeaderInterval(10_000)],
  ['a recorded interval', true, LeaderInterval(10_000, { record: true })],
])('the warning about a blocked event loop advises graceMs only if it is valid (%s: %p)', async (_, isValid, job) => {
  await start([provider(job, () => clock.jump(1500))]);

  await clock.advance(15_000);

  expect(warnings).toEqual([expect.stringContaining('blocked for 1500 ms')]);
  expect(warnings[0]?.includes('graceMs')).toBe(isValid);
});

describe('LeaderJobs.cancel', () => {
  it('aborts the running attempt, which is not retried', async () => {
    await start([everyTenSeconds({ retries: 3 }, steps(8))]);
    await clock.advance(10_500);

    const cancelled = await finished(jobs.cancel('report'));
    await clock.advance(5000);

    expect([cancelled, await finished(jobs.cancel('report'))]).toEqual([true, false]);
    expect(await finished(jobs.history('report'))).toMatchObject([
      { outcome: 'interrupted', attempt: 1, error: expect.stringContaining('cancelled') },
    ]);
  });

  it('ends a run that is waiting for its retry', async () => {
    await start([everyTenSeconds({ retries: 3, retryDelayMs: 3000 }, () => Promise.reject(new Error('no paper')))]);
    await clock.advance(10_500);

    await finished(jobs.cancel('report'));
    await clock.advance(8000);

    expect(await history()).toEqual(['00:00:10 failed #1']);
  });
});

describe('catching up on missed job runs', () => {
  const cron = (expression: string) => provider(LeaderCron(expression, { name: 'report', utcOffset: 0 }));

  it('runs a missed job even if, in between, a version of the application without that job was the leader', async () => {
    await start([everyTenSeconds()]);
    await stop();
    clock.jump(12_000);
    await start([]);
    await stop();

    await start([everyTenSeconds()]);

    expect(await history()).toEqual(['00:00:10 done #1']);
  });

  it('skips a due time at which the previous leader may have run the job without recording it (record: false)', async () => {
    await start([everyTenSeconds()]);
    await stop();
    await start([everyTenSeconds({ record: false })]);
    await clock.advance(12_000);
    await stop();

    await start([everyTenSeconds()]);

    expect(await history()).toEqual(['00:00:10 another release or schedule led']);
  });

  it('after a change of the cron expression, runs the latest missed time that matches both the old and the new expression', async () => {
    await start([everyTenSeconds()]);
    await stop();
    clock.jump(32_000);

    await start([cron('*/20 * * * * *')]);

    expect(await history()).toEqual([
      '00:00:10 no leader',
      '00:00:20 done #1',
      '00:00:30 another release or schedule led',
    ]);
  });

  it('repeats no run when the clock is set back to a time before the oldest run that is still in the job history', async () => {
    await start([provider(LeaderCron('*/5 * * * *', { name: 'report', utcOffset: 0, historyMax: 2 }))]);
    const pass = async (minutes: number) => {
      for (let step = 0; step < minutes / 5; step++) {
        clock.epochOffsetMs += 299_000;
        await clock.advance(1000);
      }
      await clock.advance(1100);
    };
    await pass(70);

    clock.epochOffsetMs -= 65 * 60_000;
    await clock.advance(1100);
    await pass(70);

    expect([calls.length, new Set(calls).size, calls.at(-1)]).toEqual([15, 15, '01:15:00 #1']);
  });
});
