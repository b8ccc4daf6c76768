import { beforeEach, describe, expect, it } from '@jest/globals';
import type { JobRun } from '../job-views.js';
import type { JobDecorator, JobMethod } from './job-method.js';
import { LeaderInterval } from './leader-interval.decorator.js';
import { LeaderJob, type LeaderJobOptions } from './leader-job.decorator.js';
import type { ScheduleOptions } from './schedule-options.js';
import {
  calls,
  clock,
  everyTenSeconds,
  finished,
  history,
  jobs,
  provider,
  sleep,
  start,
  stop,
  warnings,
} from '../../../test/jobs/job-application.js';

const at = (ms: number): Date => new Date(Date.UTC(2030, 0, 1) + ms);
const tenSeconds = { cron: '*/10 * * * * *', timeZone: 'UTC' };
const handler = (options?: LeaderJobOptions, method?: JobMethod) =>
  provider(LeaderJob('report', options) as JobDecorator, method);
const schedule = (options: ScheduleOptions) => finished(jobs.schedule('report', options));
const ids = async () => (await finished(jobs.list())).map(({ id }) => id);

describe('a job schedule that is created at run time', () => {
  it('passes its id and a fresh copy of its data to each run, also after a restart', async () => {
    const seen: unknown[] = [];
    class Digests {
      @LeaderJob('report')
      send({ id, data }: JobRun<{ userId: number }>) {
        seen.push([id, data.userId++]);
      }
    }
    await start([Digests]);
    await schedule({ id: 'user-7', ...tenSeconds, data: { userId: 7 } });
    await clock.advance(20_500);

    await stop();
    await start([Digests]);
    await clock.advance(10_000);

    expect(seen).toEqual([1, 2, 3].map(() => ['user-7', 7]));
    expect(await finished(jobs.list())).toMatchObject([
      {
        name: 'report',
        id: null,
        schedule: 'handler',
        last: { id: 'user-7', outcome: 'done' },
        lastSuccessAt: at(30_000),
      },
      { name: 'report', id: 'user-7', data: { userId: 7 }, timeZone: 'UTC', nextDueAt: at(40_000) },
    ]);
  });

  it('is replaced by a new schedule with the same id, and keeps its history when it is removed', async () => {
    await start([handler()]);
    await schedule({ id: 'a', ...tenSeconds });
    await clock.advance(11_000);

    await schedule({ id: 'a', cron: '*/15 * * * * *' });
    await clock.advance(10_000);
    const removed = [await finished(jobs.unschedule('report', 'a')), await finished(jobs.unschedule('report', 'a'))];
    await clock.advance(20_000);

    expect(await history('a')).toEqual(['00:00:10 done #1', '00:00:15 done #1']);
    expect([removed, await ids()]).toEqual([[true, false], [null]]);
    await expect(finished(jobs.run('report', { id: 'a' }))).rejects.toThrow('no schedule "a"');
  });

  it('waits for a free concurrency slot in first-come order, however long that takes', async () => {
    let [running, most] = [0, 0];
    const slow = async () => {
      most = Math.max(most, ++running);
      await sleep(20_000);
      running--;
    };
    await start([handler({ concurrency: 2 }, slow)]);
    for (const [offset, id] of [...'abcde'].entries()) await schedule({ id, at: at(5000 + offset) });

    await clock.advance(66_000);

    expect([most, calls.map((call) => call[0]).join('')]).toEqual([2, 'abcde']);
    expect(await history()).toEqual([...'abcde'].map(() => '00:00:05 done #1'));
  });

  it('is paused when its whole handler is paused, and can also be paused individually by its id', async () => {
    await start([handler()]);
    for (const id of ['a', 'b']) await schedule({ id, ...tenSeconds });

    await finished(jobs.pause('report'));
    await stop();
    clock.jump(12_000);
    await start([handler()]);
    await finished(Promise.all([jobs.resume('report'), jobs.pause('report', { id: 'b' })]));
    await clock.advance(9000);

    expect([await history('a'), await history('b')]).toEqual([
      ['00:00:10 paused', '00:00:20 done #1'],
      ['00:00:10 paused', '00:00:20 paused'],
    ]);
  });

  it('stays stored after its handler is deleted from the code, until jobs.remove() is called for that job', async () => {
    await start([handler()]);
    await schedule({ id: 'a', ...tenSeconds });
    await expect(finished(jobs.remove('report'))).rejects.toMatchObject({ reason: 'declared' });
    await stop();
    await start([]);

    clock.epochOffsetMs += 40 * 86_400_000;
    await clock.advance(4000);
    const before = await finished(jobs.list());
    await finished(jobs.remove('report'));
    await clock.advance(100);

    expect(before).toMatchObject([{ isOnLeader: false }, { id: 'a', isOnLeader: false, nextDueAt: null }]);
    expect(warnings).toEqual([
      expect.stringMatching(/do not run.*: report\. Use separate groups for applications with different jobs/),
    ]);
    expect(await ids()).toEqual([]);
  });
});

describe('a one-off job run', () => {
  it.each<[LeaderJobOptions, string]>([
    [{}, 'done #1'],
    [{ catchUpMs: 60_000 }, 'no leader'],
  ])(
    'still runs after a day of downtime unless catchUpMs limits how late it may start (options: %p, recorded outcome: "%s")',
    async (options, outcome) => {
      await start([handler(options)]);
      await schedule({ id: 'a', at: at(5000) });
      await stop();
      clock.jump(86_400_000);

      await start([handler(options)]);
      await clock.advance(100);

      expect(await history('a')).toEqual([`00:00:05 ${outcome}`]);
    },
  );

  it('runs immediately if its time has passed, and only once however often it is scheduled', async () => {
    await start([handler()]);
    await clock.advance(9000);

    for (let count = 0; count < 2; count++) {
      await schedule({ id: 'a', at: at(5000) });
      await clock.advance(100);
    }
    await finished(jobs.unschedule('report', 'a'));
    await schedule({ id: 'a', at: at(5000) });
    await clock.advance(100);

    expect(calls).toEqual(['a 00:00:05 #1']);
  });

  it('can schedule the next run from within its own handler', async () => {
    const again: JobMethod = async ({ dueAt }) => {
      if (calls.length < 3) await jobs.schedule('report', { id: 'a', at: new Date(dueAt.getTime() + 1000) });
      await sleep(2000);
    };
    await start([handler({}, again)]);

    await schedule({ id: 'a', at: at(1000) });
    await clock.advance(10_000);

    expect(await history('a')).toEqual(['00:00:01 done #1', '00:00:02 done #1', '00:00:03 done #1']);
  });

  it('no longer counts towards the limit on stored schedules (schedulesMax) once it has run, and only the newest finished runs stay listed', async () => {
    await start([handler()], { settings: { schedulesMax: 2 } });

    for (const id of 'abcd') {
      await schedule({ id, at: at(1) });
      await clock.advance(100);
    }
    for (const id of 'ef') await schedule({ id, ...tenSeconds });

    await expect(schedule({ id: 'g', ...tenSeconds })).rejects.toMatchObject({ reason: 'tooManySchedules' });
    await schedule({ id: 'f', cron: '0 3 * * *' });
    expect(await ids()).toEqual([null, 'c', 'd', 'e', 'f']);
  });
});

describe('replacing a job schedule', () => {
  const nextWeek = at(7 * 86_400_000);
  let seen: unknown[];
  beforeEach(() => void (seen = []));
  const failing: JobMethod = ({ data }) => {
    seen.push(data);
    throw new Error('declined');
  };

  it.each<[string, object]>([
    ['a one-off run', { at: at(10_000) }],
    ['a recurring run', tenSeconds],
  ])('cancels %s that is waiting for a concurrency slot', async (_, timing) => {
    await start([handler({ concurrency: 1 }, () => sleep(15_000))]);
    await schedule({ id: 'slow', at: at(1) });
    await schedule({ id: 'a', ...timing } as ScheduleOptions);
    await clock.advance(11_000);

    await schedule({ id: 'a', at: nextWeek });
    await clock.advance(20_000);

    expect([calls, await history('a')]).toEqual([['slow 00:00:00 #1'], ['00:00:10 cancelled']]);
  });

  it('cancels the pending retries of a one-off run if the call comes from outside that run', async () => {
    await start([handler({ retries: 2, retryDelayMs: 5000 }, failing)]);
    await schedule({ id: 'a', at: at(1), data: 'today' });
    await clock.advance(1000);

    await schedule({ id: 'a', at: nextWeek, data: 'next week' });
    await clock.advance(20_000);

    expect([seen, await history('a')]).toEqual([['today'], ['00:00:00 failed #1']]);
  });

  it.each<[string, object, boolean]>([
    ['recurring', { cron: '10 0 * * * *', timeZone: 'UTC' }, false],
    ['manual', { at: nextWeek }, true],
  ])(
    'does not change the data passed to retries of a %s run that already started, even after a restart',
    async (_, timing, isManual) => {
      const providers = [handler({ retries: 2, retryDelayMs: 5000 }, failing)];
      await start(providers);
      await schedule({ id: 'a', ...timing, data: 'old' } as ScheduleOptions);
      await clock.advance(10_500);
      if (isManual) await finished(jobs.run('report', { id: 'a' }));
      await clock.advance(500);

      await schedule({ id: 'a', ...timing, data: 'new' } as ScheduleOptions);
      await stop();
      await start(providers);
      await clock.advance(20_000);

      expect(seen).toEqual(['old', 'old', 'old']);
    },
  );

  it.each<[string, object]>([
    ['one-off', { at: at(2000) }],
    ['recurring', { cron: '2 0 * * * *', timeZone: 'UTC' }],
  ])(
    "from within its own run does not cancel that run's retries, even if the new %s schedule is due before them",
    async (_, timing) => {
      const step: JobMethod = async (run) => {
        if (run.data === 'second') return;
        await jobs.schedule('report', { id: 'a', ...timing, data: 'second' } as ScheduleOptions);
        failing(run);
      };
      await start([handler({ retries: 2, retryDelayMs: 5000 }, step)]);

      await schedule({ id: 'a', at: at(1000), data: 'first' });
      await clock.advance(20_000);

      expect(seen).toEqual(['first', 'first', 'first']);
      expect(await history('a')).toEqual(['00:00:01 failed #3', '00:00:02 done #1']);
    },
  );

  it("by unschedule() and then schedule() does not retry the old schedule's failed run", async () => {
    await start([handler({ retries: 2 }, (...run) => sleep(2000).then(() => failing(...run)))]);
    await schedule({ id: 'a', at: at(1), data: 'today' });
    await clock.advance(500);

    await finished(jobs.unschedule('report', 'a'));
    await schedule({ id: 'a', at: nextWeek, data: 'next week' });
    await clock.advance(10_000);

    expect(seen).toEqual(['today']);
  });
});

describe('a job run that waits for a concurrency slot', () => {
  const hanging: JobMethod = ({ id }) => (id === 'healthy' ? undefined : sleep(30_000));

  it('is recorded as missed once it is more than catchUpMs late', async () => {
    await start([handler({ concurrency: 1, catchUpMs: 3000 }, () => sleep(8000))]);
    for (const [offset, id] of [...'ab'].entries()) await schedule({ id, at: at(1000 + offset) });

    await clock.advance(5000);

    expect(await history('b')).toEqual(['00:00:01 too late']);
  });

  it('is logged once if it waits for a long time', async () => {
    await start([handler({ concurrency: 1 }, hanging)]);
    for (const id of ['slow', 'healthy']) await schedule({ id, at: at(1) });

    await clock.advance(29_000);

    expect(warnings).toEqual([expect.stringMatching(/1 run\(s\) of job "report" wait for a slot.*id "slow"/)]);
  });

  it("starts when the run that occupies the slot times out, even though that run's handler has not returned", async () => {
    await start([handler({ concurrency: 1, timeoutMs: 500, retries: 1 }, hanging)]);
    for (const id of ['hung', 'healthy']) await schedule({ id, at: at(1) });

    await clock.advance(15_000);

    expect(calls).toEqual(['hung 00:00:00 #1', 'healthy 00:00:00 #1']);
    expect(warnings).toEqual([expect.stringMatching(/wait for their own previous call.*id "hung"/)]);
  });

  it('keeps waiting if too many timed-out handler calls are still running, because at most 100 such calls give up their slots', async () => {
    await start([handler({ concurrency: 20, timeoutMs: 100 }, hanging)]);
    const all = Array.from({ length: 130 }, (_, id) => jobs.schedule('report', { id: `${id}`, at: at(1) }));
    await finished(Promise.all(all));

    await clock.advance(5000);
    const started = calls.length;
    await clock.advance(27_000);

    expect([started, calls.length]).toEqual([120, 130]);
    expect(warnings).toEqual([expect.stringMatching(/^.*10 run\(s\).* only 100 such calls free their slots/)]);
  });
});

describe('pausing a job', () => {
  it.each([undefined, 'a'])(
    'by default defers a pending retry and a due one-off run until resume(), instead of discarding them (paused schedule id: %p)',
    async (id) => {
      const failsFirst: JobMethod = ({ attempt, dueAt }) => {
        if (attempt === 1 && dueAt < at(2000)) throw new Error('declined');
      };
      const providers = [handler({ retries: 1, retryDelayMs: 3000, catchUpMs: 2000 }, failsFirst)];
      await start(providers);
      await schedule({ id: 'a', at: at(1000) });
      await schedule({ id: 'b', at: at(5000) });
      await clock.advance(2000);

      await finished(Promise.all([id, id && 'b'].map((each) => jobs.pause('report', { id: each }))));
      await clock.advance(10_000);
      await stop();
      await start(providers);
      const whilePaused = [...calls];
      await finished(Promise.all([id, id && 'b'].map((each) => jobs.resume('report', { id: each }))));
      await clock.advance(1000);

      expect(whilePaused).toEqual(['a 00:00:01 #1']);
      expect([await history(), warnings]).toEqual([['00:00:01 done #2', '00:00:05 done #1'], []]);
    },
  );

  it("by default defers a cron job's pending retry, but still skips cron runs that become due during the pause", async () => {
    const failsFirst: JobMethod = ({ attempt }) => (attempt === 1 ? Promise.reject(new Error('no')) : undefined);
    await start([everyTenSeconds({ retries: 1, retryDelayMs: 3000 }, failsFirst)]);
    await clock.advance(11_000);

    await finished(jobs.pause('report'));
    await clock.advance(11_000);
    await finished(jobs.resume('report'));
    await clock.advance(1000);

    expect(await history()).toEqual(['00:00:10 done #2', '00:00:20 paused']);
  });

  it('with hold: false discards its waiting runs, logs one warning about them, and allows them to be scheduled again', async () => {
    await start([handler({ concurrency: 1 }, () => sleep(1000))]);
    const scheduleAll = () =>
      finished(Promise.all([...'abcd'].map((id) => jobs.schedule('report', { id, at: at(1) }))));
    await scheduleAll();
    await clock.advance(100);
    await finished(jobs.pause('report', { hold: false }));
    await clock.advance(3000);
    await finished(jobs.resume('report'));

    await scheduleAll();
    await clock.advance(10_000);

    expect(calls.map((call) => call[0]).join('')).toBe('abcd');
    expect(warnings).toEqual([expect.stringContaining('the pause of job "report" dropped 3 waiting')]);
  });
});

describe('an invalid job schedule', () => {
  it.each<[string, object]>([
    ['is not valid', { cron: '61 * * * *' }],
    ['does not exist', { cron: '0 0 31 2 *' }],
    ['at most 200 characters', { cron: `${'1,'.repeat(100)}1 * * * *` }],
    ['IANA name', { ...tenSeconds, timeZone: 'Mars/Olympus' }],
    ['IANA name', { ...tenSeconds, timeZone: 'UTC+99' }],
    ["'timezone' is not an option", { ...tenSeconds, timezone: 'UTC' }],
    ['either cron', { ...tenSeconds, at: at(1) }],
    ['remove it', { at: at(1), timeZone: 'UTC' }],
    ['either cron', {}],
    ['valid Date', { at: new Date(Number.NaN) }],
    ["a Date, got '2030-01-01'", { at: '2030-01-01' }],
    ['An id must', { ...tenSeconds, id: '' }],
    ['An id must', { ...tenSeconds, id: 7 }],
    ['An id must', { ...tenSeconds, id: 'a\nb' }],
    ['An id must', { ...tenSeconds, id: 'x'.repeat(201) }],
    ['the limit is 4096', { ...tenSeconds, data: 'ü'.repeat(2048) }],
    ['cannot be converted', { ...tenSeconds, data: 1n }],
  ])('is rejected without being stored, with an error that contains "%s"', async (problem, options) => {
    await start([handler()]);

    await expect(schedule({ id: 'a', ...options } as ScheduleOptions)).rejects.toMatchObject({
      code: 'INVALID_JOB_REQUEST',
      message: expect.stringContaining(problem),
    });
    expect(await ids()).toEqual([null]);
  });

  it.each([
    ['not declared', []],
    ['a decorated job', [everyTenSeconds()]],
  ])(
    'is rejected if it names a handler that is not declared with @LeaderJob (the handler is %s)',
    async (_, providers) => {
      await start(providers);

      await expect(schedule({ id: 'a', ...tenSeconds })).rejects.toThrow('Declare it with @LeaderJob("report")');
      expect(await ids()).not.toContain('a');
    },
  );
});

describe('LeaderJobs.run', () => {
  it('passes a past dueAt to the job method, and rejects a dueAt in the future', async () => {
    await start([everyTenSeconds()]);
    await clock.advance(9000);

    await finished(jobs.run('report', { dueAt: at(2000) }));

    expect(calls).toEqual(['00:00:02 #1']);
    await expect(jobs.run('report', { dueAt: at(3_600_000) })).rejects.toThrow('in the future');
  });

  it('rejects a call without a schedule id if the job is a handler for run-time schedules', async () => {
    await start([handler()]);

    await expect(finished(jobs.run('report'))).rejects.toMatchObject({ reason: 'needsId' });
  });
});

describe('the per-job overrides in the module option jobs.overrides', () => {
  it('replace the cron expression, the time zone and the disabled flag of a job', async () => {
    const other = provider(LeaderInterval(1000));
    const report = { cron: '5 0 9 * * *', timeZone: 'Asia/Tokyo', disabled: false };
    const overrides = { report, 'Reports.write': { disabled: true }, reprot: {} };
    await start([everyTenSeconds({ disabled: true }), other], { settings: { overrides } });

    await clock.advance(20_000);

    expect(calls).toEqual(['00:00:05 #1']);
    expect(warnings).toEqual([expect.stringContaining('jobs.overrides names "reprot"')]);
  });

  it('make a job that they disable appear as stopped', async () => {
    await start([everyTenSeconds()], { settings: { overrides: { report: { disabled: true } } } });

    expect(await finished(jobs.list())).toMatchObject([{ stopped: true }]);
  });

  it.each<[string, object]>([
    ['Reports.write, with jobs.overrides, cannot be scheduled', { cron: 'never' }],
    ["must be a boolean, got 'false'", { disabled: 'false' }],
    ['only cron, timeZone and disabled', { retries: 1 }],
  ])('fail application startup if they are invalid, with an error that contains "%s"', async (problem, report) => {
    await expect(start([everyTenSeconds()], { settings: { overrides: { report } } })).rejects.toThrow(problem);
  });
});
