import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { SchedulerRegistry } from '@nestjs/schedule';
import { GroupJobs } from '../group-jobs.js';
import { SystemClock } from '../../primitives/clock.js';
import type { LeaderCronOptions } from './leader-cron.decorator.js';
import { ScheduledJobs } from './scheduled-jobs.js';
import type { SchedulerRegistry as FoundRegistry } from './scheduler-registry.js';
import type { JobMethod } from './job-method.js';

const fence = { group: 'jobs', term: 3 };
const log: string[] = [];
const note =
  (level: string) =>
  (text: string): void =>
    void log.push(`${level}: ${text}`);

beforeEach(() => {
  jest.useFakeTimers({ now: Date.UTC(2030, 0, 31, 1, 59, 30) });
  log.length = 0;
});

afterEach(() => {
  jest.useRealTimers();
});

function jobsOf(
  expression: string,
  run: JobMethod,
  options: LeaderCronOptions = {},
  registry?: SchedulerRegistry,
): ScheduledJobs {
  const method = {
    name: 'Jobs.report',
    registeredAs: undefined,
    expression,
    options: { ...options, record: false },
    run,
  };
  const logger = { log: note('log'), warn: note('warn'), error: note('error') };
  const jobs = new GroupJobs(() => undefined, 'jobs', { isLeader: () => true });
  // The types of @nestjs/schedule may come from its own copy of `cron`.
  const found = registry as unknown as FoundRegistry | undefined;
  return new ScheduledJobs({ intervals: [], crons: [method] }, { clock: new SystemClock(), jobs }, found, logger);
}

const minutes = (count: number): Promise<void> => jest.advanceTimersByTimeAsync(count * 60_000);

describe('the scheduler for cron jobs whose runs are not recorded in the replicated log', () => {
  it.each([
    ['30 2,3 * * *', '00:00', ['00:30', '02:30']],
    ['30 2,3 * * *', '01:10', ['02:30']],
    ['30 2 * * *', '01:10', []],
    ['30 * * * *', '00:00', ['00:30', '01:30', '02:30']],
  ])(
    'runs an hourly job, but not a fixed-time job, again in the hour that repeats when daylight saving time ends ("%s", leader elected at %s UTC)',
    async (cron, elected, expected) => {
      jest.setSystemTime(new Date(`2025-10-26T${elected}Z`));
      const runs: string[] = [];
      const jobs = jobsOf(cron, () => runs.push(new Date().toISOString().slice(11, 16)), { timeZone: 'Europe/Berlin' });

      jobs.begin(fence, new AbortController().signal);
      await jest.advanceTimersByTimeAsync(Date.parse('2025-10-26T03:00Z') - Date.now());

      expect(runs).toEqual(expected);
    },
  );

  it('runs a cron method at its due times, only while serving as leader, with the fencing token of the term', async () => {
    const runs: string[] = [];
    const jobs = jobsOf('*/10 * * * *', (given) =>
      runs.push(`${new Date().toISOString().slice(11, 16)} ${given.fence.term}`),
    );

    await minutes(11);
    const leadership = new AbortController();
    jobs.begin(fence, leadership.signal);
    await minutes(20);
    leadership.abort();
    await minutes(60);

    expect(runs).toEqual(['02:20 3', '02:30 3']);
  });

  it('keeps a job stopped or started across leadership changes, as the application has set it', async () => {
    let runs = 0;
    const registry = new SchedulerRegistry();
    const jobs = jobsOf('* * * * *', () => (runs += 1), {}, registry);
    const runsInOneTerm = async (): Promise<number> => {
      const leadership = new AbortController();
      runs = 0;
      jobs.begin(fence, leadership.signal);
      await minutes(1);
      leadership.abort();
      await minutes(1);
      return runs;
    };

    void registry.getCronJob('Jobs.report').stop();
    const stopped = [await runsInOneTerm(), await runsInOneTerm()];
    registry.getCronJob('Jobs.report').start();
    const timersOfAFollower = jest.getTimerCount();

    expect([stopped, timersOfAFollower, await runsInOneTerm(), await runsInOneTerm()]).toEqual([[0, 0], 0, 1, 1]);
  });

  it('uses the specified time zone', async () => {
    const runs: string[] = [];
    const jobs = jobsOf('0 11 * * *', () => runs.push(new Date().toISOString()), { timeZone: 'Asia/Tokyo' });

    jobs.begin(fence, new AbortController().signal);
    await minutes(24 * 60);

    expect(runs).toEqual(['2030-01-31T02:00:00.000Z']);
  });

  it('skips and logs a due time at which the previous run is still in progress', async () => {
    let runs = 0;
    const jobs = jobsOf('* * * * *', () => {
      runs += 1;
      return new Promise((resolve) => setTimeout(resolve, 150_000));
    });

    jobs.begin(fence, new AbortController().signal);
    await minutes(4);

    expect(runs).toBe(2);
    expect(log).toEqual(
      Array.from({ length: 2 }, () => 'warn: Jobs.report is due but still running: this run is skipped'),
    );
  });

  it('logs what a run throws, and continues', async () => {
    const jobs = jobsOf('* * * * *', () => Promise.reject(new Error('the printer is out')));

    jobs.begin(fence, new AbortController().signal);
    await minutes(2);

    expect(log).toEqual(
      Array.from(
        { length: 2 },
        () => 'error: Jobs.report failed on attempt 1 and will not be retried: the printer is out',
      ),
    );
  });

  it('aborts the signal of a running job when leadership ends, and waits for the job to finish', async () => {
    const events: string[] = [];
    const leadership = new AbortController();
    const jobs = jobsOf('* * * * *', async ({ signal }) => {
      await new Promise((resolve) => signal.addEventListener('abort', resolve));
      events.push('told');
      await new Promise((resolve) => setTimeout(resolve, 100));
      events.push('run ended');
      signal.throwIfAborted();
    });
    jobs.begin(fence, leadership.signal);
    await minutes(1);

    leadership.abort();
    const ended = jobs.ended(5000).then(() => events.push('waited'));
    await jest.advanceTimersByTimeAsync(1000);
    await ended;

    expect(events).toEqual(['told', 'run ended', 'waited']);
    expect(log).toEqual(['log: Jobs.report stopped its run because leadership ended']);
  });

  it('does not wait forever for a run that ignores its signal, and logs its name', async () => {
    const leadership = new AbortController();
    const jobs = jobsOf('* * * * *', () => new Promise(() => undefined));
    jobs.begin(fence, leadership.signal);
    await minutes(1);

    leadership.abort();
    const ended = jobs.ended(5000);
    await jest.advanceTimersByTimeAsync(5000);
    await ended;

    expect(log).toEqual([expect.stringMatching(/^warn: Jobs.report still runs 5000 ms after leadership ended/)]);
  });

  it('does not deadlock when a running job itself ends leadership and waits for all jobs to finish', async () => {
    const events: string[] = [];
    const leadership = new AbortController();
    const jobs = jobsOf('* * * * *', async () => {
      leadership.abort();
      await jobs.ended(5000);
      events.push('went on');
    });
    jobs.begin(fence, leadership.signal);

    await jest.advanceTimersByTimeAsync(31_000);

    expect([events, log]).toEqual([['went on'], []]);
  });
});
