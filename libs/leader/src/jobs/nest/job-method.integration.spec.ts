import { Console } from 'node:console';
import { PassThrough } from 'node:stream';
import { inspect } from 'node:util';
import { describe, expect, it } from '@jest/globals';
import type { Type } from '@nestjs/common';
import {
  clock,
  everyTenSeconds,
  finished,
  history,
  jobs,
  provider,
  sleep,
  start,
  stop,
} from '../../../test/jobs/job-application.js';
import type { Fence } from '../../group/election/election.js';
import type { JobEnded, JobRun } from '../job-views.js';
import { NonRetryableError } from '../non-retryable-error.js';
import type { JobDecorator, JobMethod } from './job-method.js';
import { LeaderCron, type LeaderCronOptions } from './leader-cron.decorator.js';
import { LeaderInterval } from './leader-interval.decorator.js';
import { LeaderJob } from './leader-job.decorator.js';
import { OnJobEnded } from './on-job-ended.decorator.js';

const daily = '0 3 * * *';
const upgradeStep = /Reports\.write declares more than one parameter.*use run\.fence and run\.signal/;

describe("a job's method", () => {
  it('receives only its run, with the signal and the fencing token', async () => {
    const received: unknown[][] = [];
    class Reports {
      @LeaderInterval(1000)
      write(...given: unknown[]): void {
        received.push(given);
      }
    }
    await start([Reports]);

    await clock.advance(1500);

    const fence = expect.objectContaining({ group: 'main', term: 1 });
    expect(received).toEqual([[{ dueAt: expect.any(Date), attempt: 1, fence, signal: expect.any(AbortSignal) }]]);
  });

  it('does not compile with the parameters of earlier releases, and does not start with several', async () => {
    class Reports {
      // @ts-expect-error The only argument is not a fencing token.
      @LeaderCron(daily)
      fenced(_fence: Fence): void {}

      // @ts-expect-error There is no second argument.
      @LeaderInterval(1000)
      watch(_fence: unknown, _signal: AbortSignal): void {}

      // @ts-expect-error There is no third argument.
      @LeaderJob('write')
      write(_fence: Fence, _signal: AbortSignal, _run: JobRun<string>): void {}
    }

    await expect(start([Reports])).rejects.toThrow(upgradeStep);
  });

  const wrappers: Record<string, (method: JobMethod) => unknown> = {
    'no wrapper': (method) => method,
    'a wrapper without parameters':
      (method) =>
      (...given: [JobRun]) =>
        method(...given),
    'a wrapper with two parameters': (method) => (run: JobRun, _other: unknown) => method(run),
  };
  describe.each(
    Object.keys(wrappers).flatMap((wrapper) => ['above', 'below'].map((place) => [wrapper, place] as const)),
  )('with %s %s its decorator', (wrapper, place) => {
    /** Decorates the method as TypeScript does without `emitDecoratorMetadata`. */
    function declaring(method: (...given: never[]) => unknown): Type {
      class Reports {}
      const wrap: MethodDecorator = (_prototype, _name, descriptor: PropertyDescriptor) =>
        void (descriptor.value = wrappers[wrapper]?.(descriptor.value as JobMethod));
      const decorators = [wrap, LeaderCron(daily) as MethodDecorator];
      const descriptor = { value: method, configurable: true };
      Object.defineProperty(Reports.prototype, 'write', descriptor);
      Reflect.decorate(place === 'above' ? decorators : decorators.reverse(), Reports.prototype, 'write', descriptor);
      Object.defineProperty(Reports.prototype, 'write', descriptor);
      return Reports;
    }

    it.each<[string, (...given: never[]) => unknown]>([
      ['two parameters', (_fence, _signal) => undefined],
      ['a second parameter with a default', (_fence, _signal = undefined as never) => undefined],
      ['a rest parameter after the first', (_fence, ..._rest) => undefined],
    ])('is rejected with %s', async (_, method) => {
      await expect(start([declaring(method)])).rejects.toThrow(upgradeStep);
    });

    it.each<[string, (...given: never[]) => unknown]>([
      ['a destructured parameter', ({ dueAt, attempt }: JobRun) => [dueAt, attempt]],
      ['a default that has a comma', (run: unknown = Math.max(1, 2)) => run],
      ['only a rest parameter', (...given) => given],
    ])('starts with %s', async (_, method) => {
      await expect(start([declaring(method)])).resolves.toBeUndefined();
    });
  });

  it("is rejected if only TypeScript's metadata shows its second parameter", async () => {
    class Reports {
      @LeaderCron(daily)
      write({ attempt }: JobRun, limit = 10): number {
        return attempt * limit;
      }
    }

    await expect(start([Reports])).rejects.toThrow(upgradeStep);
  });

  function deepCopy(value: unknown): unknown {
    if (typeof value !== 'object') return value;
    const copy: Record<string, unknown> = {};
    for (const key in value) copy[key] = deepCopy(Reflect.get(value, key));
    return copy;
  }

  it.each<[string, string, JobMethod]>([
    ['spreads its run', 'done', (run) => ({ ...run })],
    ['copies its run deeply', 'done', deepCopy],
    ['clones its run', 'done', (run) => structuredClone(run)],
    ['serializes its run', 'done', (run) => JSON.stringify(run)],
    ['logs its run', 'done', (run) => new Console(new PassThrough()).log('%o', run, { ...run })],
    ['inspects its run with getters', 'done', (run) => inspect(run, { getters: true, depth: null })],
    ['checks the signal', 'interrupted', (run) => run.signal.aborted],
    ['checks the signal of a copy', 'interrupted', (run) => ({ ...run }).signal.aborted],
  ])('that %s and outlasts its leadership is %s', async (_, outcome, method) => {
    await start([everyTenSeconds({}, (run) => (method(run), sleep(3000)))]);
    await clock.advance(11_000);

    await stop();
    await start([everyTenSeconds()]);

    expect(await history()).toEqual([`00:00:10 ${outcome} #1`]);
  });
});

describe('the end of an attempt', () => {
  const fail = (): Promise<void> => sleep(500).then(() => Promise.reject(new Error('no paper')));

  async function observe(job: Type): Promise<{ forecasts: boolean[]; logged: string[] }> {
    const forecasts: boolean[] = [];
    const logged: string[] = [];
    class Listener {
      @OnJobEnded()
      note({ willRetry }: JobEnded): void {
        forecasts.push(willRetry);
      }
    }
    await start([Listener, job], { onError: (text) => void logged.push(text) });
    return { forecasts, logged };
  }

  it.each<[string, LeaderCronOptions, JobMethod, boolean[], (() => Promise<unknown>) | undefined]>([
    ['a success', { retries: 1 }, () => undefined, [false], undefined],
    ['a failure without retries', {}, fail, [false], undefined],
    ['each retry', { retries: 2 }, fail, [true, true, false], undefined],
    ['a timeout', { retries: 1, timeoutMs: 100 }, () => sleep(500), [true, false], undefined],
    ['a NonRetryableError', { retries: 1 }, () => Promise.reject(new NonRetryableError('no')), [false], undefined],
    ['a delay that reaches the next due time', { retries: 5, retryDelayMs: 6000 }, fail, [true, false], undefined],
    ['a cancellation', { retries: 1 }, fail, [false], () => jobs.cancel('report')],
    ['a pause that drops runs', { retries: 1 }, fail, [false], () => jobs.pause('report', { hold: false })],
  ])('says whether a retry follows %s', async (_, options, method, expected, request) => {
    const { forecasts } = await observe(everyTenSeconds(options, method));
    await clock.advance(10_100 - clock.now());

    if (request !== undefined) await finished(request());
    await clock.advance(9000);

    expect(forecasts).toEqual(expected);
    expect((await history())[0]).toMatch(new RegExp(`#${expected.length}$`));
  });

  it('says that a retry follows an interruption', async () => {
    const { forecasts } = await observe(
      everyTenSeconds({ retries: 1 }, ({ signal }) => sleep(2000).then(() => signal.aborted)),
    );
    await clock.advance(11_000);

    await stop();

    expect(forecasts).toEqual([true]);
  });

  it("logs a failure with the job's name, the attempt, and whether a retry follows", async () => {
    const { logged } = await observe(provider(LeaderJob('report', { retries: 1 }) as JobDecorator, fail));

    await finished(jobs.schedule('report', { id: 'a', at: new Date(clock.epochMs()) }));
    await clock.advance(5000);

    expect(logged).toEqual([
      'Reports.write (job "report", id "a") failed on attempt 1 and will be retried: no paper',
      'Reports.write (job "report", id "a") failed on attempt 2 and will not be retried: no paper',
    ]);
  });
});
