import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { Injectable, Scope, type Type } from '@nestjs/common';
import { SchedulerRegistry } from '@nestjs/schedule';
import { Test, type TestingModule } from '@nestjs/testing';
import type { Election } from '../../group/election/election.js';
import { electionToken } from '../../nest/tokens.js';
import { LeaderTestingModule } from '../../testing/leader-testing.module.js';
import type { JobAttempt, JobEnded } from '../job-views.js';
import { NonRetryableError } from '../non-retryable-error.js';
import { AroundJob } from './around-job.decorator.js';
import type { JobDecorator, JobMethod } from './job-method.js';
import { LeaderCron } from './leader-cron.decorator.js';
import { LeaderInterval } from './leader-interval.decorator.js';
import { LeaderJob } from './leader-job.decorator.js';
import { LeaderJobs } from './leader-jobs.js';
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
  warnings,
} from '../../../test/jobs/job-application.js';

type Next = () => Promise<void>;
type Wrap = (next: Next, job: JobAttempt) => unknown;

let storage: AsyncLocalStorage<string>;
let ended: (JobEnded & { context: string | undefined })[];
beforeEach(() => {
  storage = new AsyncLocalStorage();
  ended = [];
});

const election = (): Election => (app as TestingModule).get(electionToken());
const failAfter = (ms: number) => () => sleep(ms).then(() => Promise.reject(new Error('no paper')));
const fail = () => {
  throw new Error('no tenant');
};

function wrappers(outer: Wrap, inner: Wrap = (next) => next(), group?: string): Type {
  class Context {
    @AroundJob(group)
    outer(job: JobAttempt, next: Next) {
      return outer(next, job);
    }

    @AroundJob(group)
    inner(job: JobAttempt, next: Next) {
      return inner(next, job);
    }

    @OnJobEnded()
    report(event: JobEnded) {
      ended.push({ ...event, context: storage.getStore() });
    }
  }
  return Context;
}

describe('an @AroundJob wrapper', () => {
  const named = wrappers(
    (next, { name }) => storage.run(name, next),
    (next) => storage.run(`${storage.getStore()} inside`, next),
  );
  const report = { name: 'report' };
  const fire = () => (app as TestingModule).get(SchedulerRegistry).getCronJob('report').fireOnTick();

  it.each<[string, JobDecorator, () => unknown]>([
    ['a cron job', LeaderCron('*/10 * * * * *', report), nothing],
    ['an interval', LeaderInterval(10_000, report), nothing],
    ['a recorded interval', LeaderInterval(10_000, { ...report, record: true }), nothing],
    ['a schedule', LeaderJob('report'), () => jobs.schedule('report', { id: 'a', at: new Date(clock.epochMs()) })],
    ['a requested run', LeaderCron('0 0 1 6 *', report), () => jobs.run('report')],
    ['fireOnTick()', LeaderCron('0 0 1 6 *', report), fire],
    ['fireOnTick() of an unrecorded job', LeaderCron('0 0 1 6 *', { ...report, record: false }), fire],
  ])('wraps %s, with the first method of its class outermost', async (_, decorator, trigger) => {
    const seen: unknown[] = [];
    await start([named, provider(decorator, () => seen.push(storage.getStore()))]);

    await finished(Promise.resolve(trigger()));
    await clock.advance(12_000);

    expect(seen).toEqual(['report inside']);
  });

  it('wraps an unrecorded cron job and a requested run under LeaderTestingModule', async () => {
    const seen = new Set<unknown>();
    const { promise: tick, resolve: ticked } = Promise.withResolvers<void>();
    const providers = [
      named,
      provider(LeaderCron('0 0 1 6 *', report), () => seen.add(storage.getStore())),
      provider(
        LeaderCron('* * * * * *', { name: 'tick', record: false }),
        () => (seen.add(storage.getStore()), ticked()),
      ),
    ];
    const module = await Test.createTestingModule({ imports: [LeaderTestingModule.forGroups()], providers }).compile();
    await module.init();

    await LeaderTestingModule.outcomeOf(module, 'report', await module.get(LeaderJobs).run('report'));
    await tick;
    await module.close();

    expect(seen).toEqual(new Set(['report inside', 'tick inside']));
  });

  it('receives each attempt with its schedule, and no abort signal', async () => {
    const given: JobAttempt[] = [];
    const job = provider(LeaderJob('report', { retries: 1, retryDelayMs: 10 }), fail);
    await start([wrappers((next, attempt) => (given.push(attempt), next())), job]);
    const at = new Date(clock.epochMs() + 1000);

    await finished(jobs.schedule('report', { id: 'ada', at, data: { tenant: 'acme' } }));
    await clock.advance(5000);

    const run = { group: 'main', name: 'report', dueAt: at, id: 'ada', data: { tenant: 'acme' } };
    expect(given).toEqual([1, 2].map((attempt) => ({ ...run, attempt })));
  });

  it.each([
    [undefined, ['one', 'two']],
    ['two', ['two']],
  ])('with the group %s applies to the groups %j', async (group, expected) => {
    const seen: string[] = [];
    const wrapper = wrappers((next, job) => (seen.push(job.group), next()), undefined, group);
    const names = ['one', 'two'];
    await start([wrapper, ...names.map((name) => provider(LeaderCron(name, '*/10 * * * * *')))], { names });

    await clock.advance(12_000);

    expect(seen.sort()).toEqual(expected);
  });

  it('stops the startup if its group does not exist', async () => {
    await expect(start([wrappers((next) => next(), undefined, 'mian')])).rejects.toThrow(
      '@AroundJob on Context.outer specifies group mian',
    );
  });

  it.each(['provider', 'dependency'])('fails the startup if its %s is request-scoped', async (scoped) => {
    class Tenant {}
    const context = wrappers((next) => next());
    Reflect.defineMetadata('design:paramtypes', [Tenant], context);
    Injectable({ scope: Scope.REQUEST })(scoped === 'provider' ? context : Tenant);

    await expect(start([context, Tenant])).rejects.toThrow(/@AroundJob on Context.outer is never called.*singleton/);
  });
});

describe.each(['outer', 'inner'])('the %s wrapper cannot skip, repeat or hide an attempt', (place) => {
  const at = (wrap: Wrap): Type => (place === 'outer' ? wrappers(wrap) : wrappers((next) => next(), wrap));
  const withoutNext = `@AroundJob on Context.${place} returned without calling next()`;

  it.each<[string, Wrap, JobMethod, number, string]>([
    ['throws before next', fail, nothing, 0, 'no tenant'],
    ['throws after next', (next) => next().then(fail), nothing, 1, 'no tenant'],
    ['replaces the error', (next) => next().catch(fail), failAfter(100), 1, 'no tenant'],
    ['never calls next', nothing, nothing, 0, withoutNext],
    ['calls next in a later timer', (next) => void sleep(100).then(() => void next()), nothing, 0, withoutNext],
    ['calls next in a later microtask', (next) => queueMicrotask(() => void next()), nothing, 0, withoutNext],
    ['calls next twice', (next) => next().then(next), nothing, 1, 'called next() twice'],
    ['calls next twice concurrently', (next) => Promise.all([next(), next()]), () => sleep(100), 1, 'twice'],
    ['retries a failure', (next) => next().catch(next), failAfter(100), 1, 'twice'],
    ['catches the error', (next) => next().catch(nothing), failAfter(100), 1, 'no paper'],
    ['drops the promise', (next) => void next(), failAfter(100), 1, 'no paper'],
  ])('so the attempt fails if it %s', async (_, wrap, method, callCount, error) => {
    await start([at(wrap), everyTenSeconds({}, method)]);

    await clock.advance(12_000);

    expect(await finished(jobs.history('report'))).toMatchObject([
      { outcome: 'failed', error: expect.stringContaining(error) },
    ]);
    expect([calls.length, ended.length]).toEqual([callCount, 1]);
  });

  it('so a next() from within the method, or after the attempt, rejects', async () => {
    let saved: Next = () => Promise.resolve();
    const results: Promise<void>[] = [];
    await start([at((next) => (saved = next)()), everyTenSeconds({}, () => void results.push(saved()))]);
    await clock.advance(12_000);

    results.push(saved());

    await expect(results[0]).rejects.toThrow('called next() twice');
    await expect(results[1]).rejects.toThrow('called next() after it had returned');
    expect([calls.length, await history()]).toEqual([1, ['00:00:10 done #1']]);
  });

  it.each<[string, Wrap, string]>([
    ['returns', (next) => void next(), 'done'],
    ['throws', (next) => (void next(), fail()), 'failed'],
  ])('so the attempt lasts until the method has ended if it %s early', async (_, wrap, outcome) => {
    await start([at(wrap), everyTenSeconds({}, () => sleep(5000))]);

    await clock.advance(14_000);
    const endedEarly = ended.length;
    await clock.advance(2000);

    expect([endedEarly, await history()]).toEqual([0, [`00:00:10 ${outcome} #1`]]);
  });

  it('so a NonRetryableError that it catches still prevents the retry', async () => {
    const method = () => Promise.reject(new NonRetryableError('no such report'));
    await start([at((next) => next().catch(nothing)), everyTenSeconds({ retries: 3, retryDelayMs: 10 }, method)]);

    await clock.advance(15_000);

    expect(await history()).toEqual(['00:00:10 failed #1']);
  });
});

describe('the context of a wrapper', () => {
  const enters: [string, Wrap][] = [
    ['run', (next) => storage.run('job', next)],
    ['enterWith', (next) => (storage.enterWith('job'), next())],
  ];
  const hang = () => sleep(5000);

  describe.each(enters)('that is entered with %s', (_, enter) => {
    it.each<[string, Wrap | undefined, JobMethod]>([
      ['the method throws', undefined, failAfter(100)],
      ['the method throws synchronously', undefined, fail],
      ['the method times out', undefined, hang],
      ['an inner wrapper throws', fail, nothing],
      ['an inner wrapper times out', (next) => hang().then(next), nothing],
    ])('contains the log line, but not @OnJobEnded, if %s', async (_, inner, method) => {
      const logged: unknown[] = [];
      const onError = () => logged.push(storage.getStore());
      await start([wrappers(enter, inner), everyTenSeconds({ timeoutMs: 1000 }, method)], { onError });

      await clock.advance(18_000);

      expect(logged).toEqual(['job']);
      expect(ended).toMatchObject([{ outcome: 'failed', context: undefined }]);
    });

    it('does not reach the caller of fireOnTick()', async () => {
      await start([wrappers(enter), everyTenSeconds()]);
      const cron = (app as TestingModule).get(SchedulerRegistry).getCronJob('report');

      const after = storage.run('ada', () => (void cron.fireOnTick(), storage.getStore()));
      await clock.advance(100);

      expect([after, ended.map(({ context }) => context)]).toEqual(['ada', ['ada']]);
    });
  });

  it('may come from elsewhere, and a job that resigns still does not wait for itself', async () => {
    const elsewhere = new AsyncResource('Queue');
    const resign = () => election().resign();
    await start([wrappers((next) => elsewhere.runInAsyncScope(next)), provider(LeaderInterval(10_000), resign)]);

    await clock.advance(11_000);

    expect([ended.map(({ outcome }) => outcome), warnings]).toEqual([['done'], []]);
  });
});

describe.each<[string, (wait: () => Promise<void>, method: JobMethod) => [Wrap, JobMethod]]>([
  ['before', (wait, method) => [(next) => wait().then(next), (...given) => wait().then(() => method(...given))]],
  ['after', (wait, method) => [(next) => next().then(wait), async (...given) => (await method(...given), wait())]],
])('a wrapper that waits %s next() has the same effect as a wait in the method', (_, arrange) => {
  const methods: [string, JobMethod][] = [
    ['ignores its signal', nothing],
    ['reads its signal', ({ signal }) => void calls.push(`aborted: ${signal.aborted}`)],
    ['throws on an abort', ({ signal }) => signal.throwIfAborted()],
    ['fails', fail],
  ];
  const resign = () => finished(election().resign());
  const events: [string, object, () => unknown][] = [
    ['a timeout', { timeoutMs: 1000 }, nothing],
    ['a cancellation', {}, () => finished(jobs.cancel('report'))],
    ['a resignation', {}, resign],
    ['a resignation within graceMs', { graceMs: 8000 }, resign],
    ['a shutdown', {}, stop],
    ['a shutdown beyond graceMs', { graceMs: 2500 }, stop],
  ];

  describe.each(events)('during %s', (_, options, happen) => {
    async function observe(wrap: Wrap, method: JobMethod) {
      const job = LeaderCron('0 0 1 6 *', { name: 'report', retries: 1, retryDelayMs: 0, ...options });
      const providers = [wrappers(wrap), provider(job, method)];
      await start(providers);
      await finished(jobs.run('report'));
      await clock.advance(500);
      const happenedAt = clock.now();
      await happen();
      const tookSeconds = Math.round((clock.now() - happenedAt) / 1000);
      if (app === undefined) await start(providers);
      await clock.advance(15_000);
      await stop();
      const outcomes = ended.splice(0).map(({ outcome, attempt, error }) => [outcome, attempt, String(error)]);
      return { tookSeconds, outcomes, calls: calls.splice(0).map((call) => call.replace(/^.* #/, '#')) };
    }

    it.each(methods)('if the method %s', async (_, method) => {
      const [wrap, waitingMethod] = arrange(() => sleep(3200), method);

      const wrapped = await observe(wrap, method);
      const inline = await observe((next) => next(), waitingMethod);

      expect(wrapped.calls[0]).toBe('#1');
      expect(wrapped).toEqual(inline);
    });
  });
});
