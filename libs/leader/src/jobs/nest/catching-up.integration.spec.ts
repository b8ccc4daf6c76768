import { describe, expect, it } from '@jest/globals';
import type { Type } from '@nestjs/common';
import { calls, clock, finished, jobs, provider, start, stop } from '../../../test/jobs/job-application.js';
import type { JobDecorator } from './job-method.js';
import { LeaderCron, type LeaderCronOptions } from './leader-cron.decorator.js';
import { LeaderInterval, type LeaderIntervalOptions } from './leader-interval.decorator.js';
import { LeaderJob } from './leader-job.decorator.js';

const hourMs = 3_600_000;
const hourly = '0 * * * *';
const cron = (options: LeaderCronOptions): Type =>
  provider(LeaderCron(hourly, { name: 'report', utcOffset: 0, ...options }));
const interval = (ms: number, options: LeaderIntervalOptions = {}): Type =>
  provider(LeaderInterval(ms, { name: 'report', ...options }));
const listed = async (): Promise<string[]> =>
  (await finished(jobs.list())).map(({ name, schedule }) => `${name}: ${schedule}`);

/** Keeps the application down for three and a half hours. */
async function outage(job: Type, setup?: Parameters<typeof start>[1]): Promise<void> {
  await stop();
  clock.epochOffsetMs += 3.5 * hourMs;
  await start([job], setup);
  await clock.advance(5000);
}

describe('after an outage', () => {
  it.each<[string, Type, string[]]>([
    ['a job with retries runs its latest due time', cron({ retries: 1 }), ['03:00:00 #1']],
    ['a job without retries runs nothing', cron({}), []],
    ['a job with 0 retries runs nothing', cron({ retries: 0 }), []],
    ['an explicit catchUpMs limits a job with retries', cron({ retries: 1, catchUpMs: 60_000 }), []],
    ['a catchUpMs of 0 limits a job with retries', cron({ retries: 1, catchUpMs: 0 }), []],
    ['a long interval runs its latest due time', interval(hourMs), ['03:00:00 #1']],
    ['a long interval with record: true does too', interval(hourMs, { record: true }), ['03:00:00 #1']],
    ['an explicit catchUpMs limits a long interval', interval(hourMs, { catchUpMs: 60_000 }), []],
    ['a long interval with record: false runs nothing', interval(hourMs, { record: false }), []],
    ['a shorter recorded interval runs nothing', interval(hourMs - 1, { record: true }), []],
  ])('%s', async (_, job, expected) => {
    await start([job]);

    await outage(job);

    expect(calls).toEqual(expected);
  });

  it.each([
    [{ retries: 1 }, ['a 03:00:00 #1']],
    [{ retries: 1, catchUpMs: 60_000 }, []],
    [{}, []],
  ])('a stored schedule whose handler now has the options %j makes the calls %j', async (options, expected) => {
    await start([provider(LeaderJob('report') as JobDecorator)]);
    await finished(jobs.schedule('report', { id: 'a', cron: hourly, timeZone: 'UTC' }));

    await outage(provider(LeaderJob('report', options) as JobDecorator));

    expect(calls).toEqual(expected);
  });

  describe.each([
    ['job with retries', cron({ retries: 1 })],
    ['long interval', interval(hourMs)],
  ])('a %s catches up nothing', (_, job) => {
    it('if it is new', async () => {
      await start([cron({ name: 'other' })]);

      await outage(job);

      expect(calls).toEqual([]);
    });

    it.each(['before the outage', 'by pauseJobs'])('if it was paused %s, and is resumed', async (how) => {
      await start([job]);
      if (how !== 'by pauseJobs') await finished(jobs.pause('report'));
      await outage(job, { group: { pauseJobs: how === 'by pauseJobs' } });

      await finished(jobs.resume('report'));
      await clock.advance(5000);

      expect(calls).toEqual([]);
    });
  });
});

describe('an interval without the option record', () => {
  it.each<[number, LeaderIntervalOptions, string[]]>([
    [hourMs, {}, ['report: every 3600000 ms']],
    [hourMs, { timeoutMs: 1000 }, ['report: every 3600000 ms']],
    [hourMs - 1, {}, []],
    [hourMs + 0.5, {}, []],
    [400 * 24 * hourMs, {}, []],
    [hourMs, { name: 'x'.repeat(201) }, []],
  ])('of %d ms with the options %j starts, and the records are %j', async (ms, options, expected) => {
    await start([interval(ms, options)]);

    expect(await listed()).toEqual(expected);
  });

  it.each([undefined, 'report'])('leaves the name %p to a job that has it too', async (name) => {
    const options = name === undefined ? {} : { name };
    await start([provider(LeaderInterval(hourMs, options)), provider(LeaderCron(hourly, options))]);

    const shared = name ?? 'Reports.write';
    expect(await listed()).toEqual([`${shared}: ${hourly}`, `${shared} 2: every 3600000 ms`]);
  });
});
