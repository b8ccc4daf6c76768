import { AsyncLocalStorage } from 'node:async_hooks';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { Injectable, type Type } from '@nestjs/common';
import { SchedulerRegistry } from '@nestjs/schedule';
import type { TestingModule } from '@nestjs/testing';
import { CronTime } from 'cron';
import { OnElected } from '../../nest/decorators/leadership-hooks.decorator.js';
import type { JobEnded } from '../job-views.js';
import type { JobMethod } from './job-method.js';
import { LeaderGroups } from '../../nest/hosting/leader-groups.js';
import { LeaderCron } from './leader-cron.decorator.js';
import { LeaderInterval } from './leader-interval.decorator.js';
import { OnJobEnded } from './on-job-ended.decorator.js';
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
  timeOf,
} from '../../../test/jobs/job-application.js';
import type { JobRun } from '../job-views.js';

describe('a job whose runs are recorded in the history', () => {
  it('has a single history row for a run that fails twice and then succeeds', async () => {
    const flaky: JobMethod = ({ attempt }) => (attempt < 3 ? Promise.reject(new Error('no paper')) : sleep(500));
    await start([everyTenSeconds({ retries: 3, retryDelayMs: 2000 }, flaky)]);

    await clock.advance(11_000);
    const [between] = await finished(jobs.list());
    await clock.advance(5000);

    const at = (ms: number): Date => new Date(Date.UTC(2030, 0, 1) + ms);
    expect(between?.current).toMatchObject({ outcome: 'waiting', error: 'no paper', retryAt: at(12_000) });
    expect(calls).toEqual(['00:00:10 #1', '00:00:10 #2', '00:00:10 #3']);
    expect(await history()).toEqual(['00:00:10 done #3']);
    expect(await finished(jobs.list())).toMatchObject([
      {
        group: 'main',
        name: 'report',
        schedule: '*/10 * * * * *',
        timeZone: 'UTC',
        nextDueAt: at(20_000),
        paused: false,
        current: null,
        lastSuccessAt: at(14_500),
        last: { startedAt: at(14_000), endedAt: at(14_500), instance: 'a', error: null },
      },
    ]);
  });

  it.each([
    ['a long error', new Error(`x${'🧸'.repeat(400)}`), `x${'🧸'.repeat(249)}`],
    ['a string', 'no paper', 'no paper'],
    ['the value undefined', undefined, 'undefined'],
  ])(
    'keeps only historyMax history rows, and stores an error text when its method throws %s',
    async (_, thrown, error) => {
      await start([everyTenSeconds({ historyMax: 1 }, () => Promise.reject(thrown as Error))]);

      await clock.advance(21_000);

      expect(await finished(jobs.history('report'))).toMatchObject([{ outcome: 'failed', error }]);
    },
  );

  it('fails at its timeout, and starts no further attempt until the timed-out method has settled', async () => {
    const signals: AbortSignal[] = [];
    await start([
      everyTenSeconds({ timeoutMs: 1000, retries: 1 }, ({ signal }) => (signals.push(signal), sleep(15_000))),
    ]);

    await clock.advance(30_100);

    expect(await history()).toEqual(['00:00:10 failed #1', '00:00:20 still running', '00:00:30 running #1']);
    expect(signals.map(({ reason }) => (reason as Error | undefined)?.name)).toEqual(['TimeoutError', undefined]);
  });

  it.each([
    [60_000, 'done #1'],
    [0, 'no leader'],
  ])(
    'catches up on the latest run missed without a leader only if it is at most catchUpMs late (catchUpMs %d, outcome "%s")',
    async (catchUpMs, outcome) => {
      await start([everyTenSeconds({ catchUpMs })]);
      await stop();

      clock.jump(22_000);
      await start([everyTenSeconds({ catchUpMs })]);
      await clock.advance(100);

      expect(await history()).toEqual(['00:00:10 no leader', `00:00:20 ${outcome}`]);
    },
  );

  it.each([
    [3_600_000, 359],
    [365 * 86_400_000, null],
  ])('has a single history row for all runs missed during %d ms of downtime', async (absenceMs, count) => {
    await start([everyTenSeconds()]);
    await stop();

    clock.jump(absenceMs);
    await start([everyTenSeconds()]);
    await clock.advance(100);

    const lastDueAt = new Date(Date.UTC(2030, 0, 1) + absenceMs - 10_000);
    expect(await finished(jobs.history('report'))).toMatchObject([{ outcome: 'done' }, { lastDueAt, count }]);
  });

  it.each<[string, JobMethod, string]>([
    ['ends in time', () => sleep(2000), 'done #1'],
    ['throws on its abort signal', ({ signal }) => sleep(2000).then(() => signal.throwIfAborted()), 'done #2'],
    ['hangs', () => new Promise(nothing), 'done #2'],
  ])(
    'is retried after a restart only if the shutdown interrupted its run (case: the method %s)',
    async (_, method, outcome) => {
      await start([everyTenSeconds({ retries: 1 }, method)]);
      await clock.advance(10_500);

      await stop();
      await start([everyTenSeconds({ retries: 1 })]);
      await clock.advance(1500);

      expect((await history())[0]).toBe(`00:00:10 ${outcome}`);
    },
  );

  it('does not run twice when a leader starts during the hour that repeats as daylight saving time ends', async () => {
    const nightly = provider(LeaderCron('30 2 * * *', { name: 'report', timeZone: 'Europe/Berlin' }));
    clock.epochOffsetMs = Date.parse('2030-10-27T00:29:58Z');
    await start([nightly]);
    await clock.advance(3000);
    await stop();

    clock.jump(3_596_000);
    await start([nightly]);
    await clock.advance(5000);

    expect(await history()).toEqual(['00:30:00 done #1']);
  });

  it('keeps its due times across a restart of the leader when it is declared with @LeaderInterval and record: true', async () => {
    const providers = [provider(LeaderInterval(4000, { name: 'report', record: true })), provider(LeaderInterval(1e6))];
    await start(providers);
    await clock.advance(6000);

    await stop();
    await start(providers);
    await clock.advance(3000);

    expect(await history()).toEqual(['00:00:04 done #1', '00:00:08 done #1']);
    expect(await finished(jobs.list())).toMatchObject([{ schedule: 'every 4000 ms' }]);
  });

  it('respects start, setTime, addCallback and deleteCronJob through the SchedulerRegistry', async () => {
    await start([everyTenSeconds({ disabled: true })]);
    const registry = (app as TestingModule).get(SchedulerRegistry);
    const cron = registry.getCronJob('report');
    cron.addCallback(() => void calls.push('callback'));

    await clock.advance(11_000);
    cron.start();
    // The types of @nestjs/schedule may come from its own copy of `cron`.
    cron.setTime(new CronTime('*/7 * * * * *', 'UTC+2') as unknown as typeof cron.cronTime);
    await clock.advance(4000);
    registry.deleteCronJob('report');
    await clock.advance(7000);

    expect(await history()).toEqual(['00:00:10 stopped', '00:00:14 done #1']);
    expect(await finished(jobs.list())).toMatchObject([{ isOnLeader: false, stopped: false }]);
    expect([calls, timeOf(cron.lastDate() as Date)]).toEqual([['callback', '00:00:14 #1'], '00:00:14']);
  });

  it('records the outcome of a run during which the job is deleted, and catches up when it is added again', async () => {
    await start([everyTenSeconds({}, () => sleep(4000))]);
    const registry = (app as TestingModule).get(SchedulerRegistry);
    const cron = registry.getCronJob('report');
    await clock.advance(11_000);

    registry.deleteCronJob('report');
    await clock.advance(10_000);
    const whileDeleted = await history();
    registry.addCronJob('report', cron);
    cron.start();
    await clock.advance(6000);

    expect(whileDeleted).toEqual(['00:00:10 done #1']);
    expect(await history()).toEqual(['00:00:10 done #1', '00:00:20 done #1']);
  });

  it('is not called if it is deleted between the commit of its start and the call', async () => {
    const deleteReport = (): void => {
      app?.get(SchedulerRegistry).deleteCronJob('report');
      app?.get(LeaderGroups).find()?.jobs.review();
    };
    await start([everyTenSeconds({ name: 'first' }, deleteReport), everyTenSeconds()]);

    await clock.advance(11_000);

    expect([calls, await history()]).toEqual([['00:00:10 #1'], ['00:00:10 waiting #0']]);
  });

  it("is dropped from the job list 30 days after it was removed from the application's code", async () => {
    await start([everyTenSeconds()]);
    await stop();
    await start([]);

    await expect(finished(jobs.run('report'))).rejects.toMatchObject({ code: 'UNKNOWN_JOB' });
    expect(await finished(jobs.list())).toMatchObject([{ name: 'report', nextDueAt: null }]);
    clock.epochOffsetMs += 30 * 86_400_000;
    await clock.advance(2000);

    expect(await finished(jobs.list())).toEqual([]);
  });

  it.each([
    ['has retries, which needs record: true', [everyTenSeconds({ record: false, retries: 1 })]],
    ['has timeoutMs, which needs record: true', [provider(LeaderInterval(1000, { timeoutMs: 1 }))]],
    ['has retryDelayMs but no retries', [everyTenSeconds({ retryDelayMs: 1 })]],
    ['would never retry', [provider(LeaderInterval(1000, { record: true, retries: 1 }))]],
    ['catchUpMs to be an integer from 0 to 31622400000, got -1', [everyTenSeconds({ catchUpMs: -1 })]],
    ['retries to be an integer from 0 to 1000, got NaN', [everyTenSeconds({ retries: Number.NaN })]],
    ['needs a name of 1–200 characters', [everyTenSeconds({ name: '' })]],
    ['like another recorded job', [everyTenSeconds(), everyTenSeconds()]],
  ])(
    'fails application startup if its options are invalid, with an error that contains "%s"',
    async (problem, providers) => {
      await expect(start(providers)).rejects.toThrow(problem);
    },
  );
});

const tenSeconds = '*/10 * * * * *';

/** Like a tracing or transaction decorator that does not copy metadata to its wrapper. */
const Wrapped: MethodDecorator = (_prototype, _name, descriptor: PropertyDescriptor) => {
  const method = descriptor.value as (...args: unknown[]) => unknown;
  descriptor.value = function (this: unknown, ...args: unknown[]) {
    return method.apply(this, args);
  };
};

describe('a job method that returns early when its AbortSignal fires at shutdown', () => {
  async function work(signal: AbortSignal): Promise<void> {
    for (let step = 0; step < 10 && !signal.aborted; step++) await sleep(300);
  }
  class Plain {
    @LeaderCron(tenSeconds, { name: 'report', retries: 1 })
    write({ signal }: JobRun) {
      return work(signal);
    }
  }
  class BelowAWrapper {
    @LeaderCron(tenSeconds, { name: 'report', retries: 1 })
    @Wrapped
    write({ signal }: JobRun) {
      return work(signal);
    }
  }

  it.each([Plain, BelowAWrapper])('counts as interrupted and is retried after the restart: %p', async (reports) => {
    await start([reports]);
    await clock.advance(11_000);

    await stop();
    await start([reports]);
    await clock.advance(5000);

    expect(await history()).toEqual(['00:00:10 done #2']);
  });
});

describe('an @OnJobEnded hook', () => {
  let ended: JobEnded[];
  class Listener {
    @OnJobEnded()
    fail() {
      throw new Error('The listener is broken.');
    }

    @OnJobEnded()
    report(event: JobEnded) {
      ended.push(event);
    }
  }
  beforeEach(() => void (ended = []));

  it.each([true, false])('is called for each attempt, with the original error (record: %p)', async (record) => {
    const error = new Error('no report', { cause: new Error('no paper') });
    await start([
      Listener,
      everyTenSeconds({ record }, () => (calls.length === 1 ? Promise.reject(error) : undefined)),
    ]);

    await clock.advance(10_500);
    const cron = (app as TestingModule).get(SchedulerRegistry).getCronJob('report');
    // A job with `record: false` uses a real timer instead of the manual clock, so trigger it directly.
    while (calls.length < 2) await finished(Promise.resolve(cron.fireOnTick()).then(() => sleep(1)));

    const event = { group: 'main', name: 'report', attempt: 1, dueAt: expect.any(Date), willRetry: false };
    expect(ended.slice(0, 2)).toEqual([
      { ...event, outcome: 'failed', error },
      { ...event, outcome: 'done', error: undefined },
    ]);
    expect(ended[0]?.error).toBe(error);
  });

  it('is called for a timeout as soon as it occurs, and only once', async () => {
    await start([Listener, everyTenSeconds({ timeoutMs: 1000 }, () => sleep(5000))]);

    await clock.advance(11_500);
    const atTimeout = ended.length;
    await clock.advance(5000);

    expect([atTimeout, ended]).toMatchObject([1, [{ outcome: 'failed', error: { name: 'TimeoutError' } }]]);
  });
});

describe('job decorators', () => {
  const names = async () => (await finished(jobs.list())).map(({ name, schedule }) => `${name}: ${schedule}`);

  it('schedule a method once for each decorator', async () => {
    class Reports {
      @LeaderCron('0 3 * * *')
      @LeaderCron('0 15 * * *')
      write() {}
    }
    await start([Reports]);

    expect(await names()).toEqual(['Reports.write: 0 3 * * *', 'Reports.write 2: 0 15 * * *']);
  });

  it('still work when another decorator above them wraps the method, as does @OnElected', async () => {
    class Reports {
      @Wrapped
      @OnElected()
      elected() {
        calls.push('elected');
      }

      @Wrapped
      @LeaderCron(tenSeconds)
      write() {
        calls.push('write');
      }
    }
    await start([Reports]);
    await clock.advance(10_500);

    expect(calls).toEqual(['elected', 'write']);
  });

  it('are inherited, except by a method that overrides the decorated one', async () => {
    class Base {
      @LeaderCron('0 3 * * *') kept() {}
      @LeaderCron('0 4 * * *') replaced() {}
    }
    class Reports extends Base {
      override replaced() {}
    }
    await start([Reports]);

    expect(await names()).toEqual(['Reports.kept: 0 3 * * *']);
  });

  it('fail application startup when two modules list the same provider, because its job would run twice', async () => {
    const providers = [provider(LeaderCron('0 3 * * *'))];
    const modules = [class MailModule {}, class BillingModule {}].map((module) => ({ module, providers }));

    await expect(start([], { modules })).rejects.toThrow(
      'Reports.write would run 2 times, because MailModule and BillingModule each list Reports',
    );
  });

  it('fail application startup for a cron date that does not exist, unless the job is disabled', async () => {
    await expect(start([provider(LeaderCron('0 0 31 2 *'))])).rejects.toThrow(/Reports\.write .* does not exist/);

    await start([provider(LeaderCron('0 0 31 2 *', { disabled: true }))]);
    await finished(jobs.run('Reports.write'));

    expect(calls).toHaveLength(1);
  });
});

it.each([
  ['stop', false, '00:00:10 stopped'],
  ['start', true, '00:00:10 done #1'],
] as const)(
  'a job respects a call to %s() through the SchedulerRegistry that is made before the process becomes leader',
  async (call, disabled, row) => {
    @Injectable()
    class Settings {
      constructor(private readonly registry: SchedulerRegistry) {}

      onApplicationBootstrap() {
        void this.registry.getCronJob('report')[call]();
      }
    }
    await start([everyTenSeconds({ disabled }), Settings]);

    await clock.advance(10_500);

    expect(await history()).toEqual([row]);
  },
);

describe('LeaderJobs', () => {
  it('runs a job once per idempotency key, even with concurrent requests and after a restart', async () => {
    await start([everyTenSeconds()]);
    const request = () => jobs.run('report', { key: 'ticket-4711' });

    const [first, second] = await finished(Promise.all([request(), request()]));
    await stop();
    await start([everyTenSeconds()]);
    const third = await finished(request());

    const replay = { key: 'ticket-4711', dueAt: first.dueAt, replayed: true };
    expect([first.replayed, second, third]).toMatchObject([false, replay, { ...replay, outcome: 'done' }]);
    expect(calls).toHaveLength(1);
  });

  it('returns the outcome "missed" when run() repeats the idempotency key of a queued run that a pause has dropped', async () => {
    await start([everyTenSeconds({}, () => sleep(1000))]);
    await finished(jobs.run('report'));
    const queued = await finished(jobs.run('report', { key: 'k' }));
    await finished(jobs.pause('report', { hold: false }));
    await finished(jobs.resume('report'));

    expect([queued, await finished(jobs.run('report', { key: 'k' }))]).toMatchObject([
      { replayed: false, outcome: 'waiting', reason: null },
      { replayed: true, outcome: 'missed', reason: 'paused' },
    ]);
  });

  it('queues up to 16 manual runs of a job, and rejects further runs', async () => {
    await start([everyTenSeconds({}, () => sleep(100))]);

    const requested = await finished(Promise.allSettled(Array.from({ length: 17 }, () => jobs.run('report'))));
    const atOnce = calls.length;
    await clock.advance(2000);

    expect(requested.at(-1)).toMatchObject({ reason: { code: 'JOB_REFUSED', reason: 'tooManyWaiting' } });
    expect([atOnce, calls.length]).toEqual([1, 16]);
  });

  it('keeps a job paused across a restart, and does not catch up on the runs missed during the pause', async () => {
    await start([everyTenSeconds()]);
    await finished(jobs.pause('report'));
    await stop();
    clock.jump(12_000);
    await start([everyTenSeconds()]);

    await expect(finished(jobs.run('report'))).rejects.toMatchObject({ reason: 'paused' });
    await finished(jobs.resume('report'));
    await clock.advance(9000);

    expect(await history()).toEqual(['00:00:10 paused', '00:00:20 done #1']);
  });

  it('accepts run() from an @OnElected method, and does not pass the caller’s async context to the job', async () => {
    const user = new AsyncLocalStorage<string>();
    const seen: unknown[] = [];
    class Eager {
      @OnElected()
      async elected(): Promise<void> {
        await jobs.run('report');
      }
    }

    await start([Eager, everyTenSeconds({}, () => seen.push(user.getStore()))]);
    await user.run('ada', () => finished(jobs.run('report')));
    await clock.advance(100);

    expect(seen).toEqual([undefined, undefined]);
  });

  it('rejects invalid arguments, and requires a group name only if two groups have a job with that name', async () => {
    const inGroup = (group: string): Type => provider(LeaderCron(group, '0 3 * * *'));
    await start([inGroup('one'), inGroup('two'), inGroup('two')], { names: ['one', 'two'] });

    await finished(Promise.all([jobs.pause('Reports.write', { group: 'one' }), jobs.pause('Reports.write 2')]));

    expect((await finished(jobs.list())).map(({ paused }) => paused)).toEqual([true, false, true]);
    await expect(jobs.pause('Reports.write')).rejects.toThrow('Groups one, two each have a job');
    await expect(jobs.list({ group: 'three' })).rejects.toThrow("no group 'three'");
    await expect(jobs.run('Reports.write 2', { key: 'a b' })).rejects.toThrow('visible ASCII');
    await expect(jobs.history('Reports.write 2', { limit: 0 })).rejects.toThrow('positive integer');
    await expect(finished(jobs.history('__proto__'))).rejects.toMatchObject({ code: 'UNKNOWN_JOB' });
  });
});
