import { afterEach, describe, expect, it, jest } from '@jest/globals';
import type { DynamicModule, Provider } from '@nestjs/common';
import { ScheduleModule } from '@nestjs/schedule';
import { Test } from '@nestjs/testing';
import { until } from '@toystore/harness';
import { afterTest } from '../../../test/after-test.js';
import {
  LeaderCron,
  LeaderHealthIndicator,
  LeaderInterval,
  LeaderJob,
  LeaderJobs,
  LeaderModule,
  OnElected,
  ReplicatedStateMachine,
  singleProcess,
} from '../../index.js';
import { LeaderTestingModule } from '../../testing/leader-testing.module.js';
import type { SoleGroupOptions } from '../leader-module-options.js';

class Work {
  readonly calls: string[] = [];

  @OnElected()
  elected(): void {
    this.calls.push('elected');
  }

  @LeaderCron('0 3 * * *', { name: 'nightly', timeZone: 'UTC' })
  nightly(): void {
    this.calls.push('nightly');
  }

  @LeaderInterval(20 * 3_600_000, { record: false })
  interval(): void {
    this.calls.push('interval');
  }

  @LeaderJob('mail')
  mail(): void {
    this.calls.push('mail');
  }
}

async function start(options: SoleGroupOptions = {}, imports: DynamicModule[] = [], providers: Provider[] = [Work]) {
  const warnings: string[] = [];
  const warn = (text: string): void => void warnings.push(text);
  const logger = { log: () => undefined, warn, error: warn };
  const leader = LeaderModule.forRoot({ engine: singleProcess(), metrics: false, logger, ...options });
  const module = await Test.createTestingModule({ imports: [leader, ...imports], providers }).compile();
  const app = module.createNestApplication({ logger: false, forceCloseConnections: true });
  await app.listen(0, '127.0.0.1');
  afterTest(() => app.close());
  return { app, warnings, jobs: app.get(LeaderJobs), calls: app.get(Work).calls };
}

afterEach(() => void jest.useRealTimers());

describe('singleProcess()', () => {
  it('runs hooks and jobs whatever members are configured, and warns once about schedules', async () => {
    const { jobs, calls, warnings } = await start({
      members: 'a=http://a.invalid,b=http://b.invalid',
      dataDir: '/dev/null/log',
    });

    for (const id of ['a', 'b']) await jobs.schedule('mail', { id, at: new Date() });

    await until('both runs', () => calls.filter((call) => call === 'mail').length === 2);
    expect(calls[0]).toBe('elected');
    expect(warnings.filter((line) => !line.includes('event loop'))).toEqual([
      expect.stringContaining('a restart forgets them'),
    ]);
  });

  it('serves no route', async () => {
    const { app } = await start();
    const url = await app.getUrl();
    const routes = [
      'GET leader/status',
      'GET leader/log?after=0',
      'POST leader/transfers',
      'POST leader/job-requests',
      'POST raft/main/messages',
    ];

    for (const [method, path] of routes.map((route) => route.split(' ')))
      expect([path, (await fetch(`${url}/${path}`, { method })).status]).toEqual([path, 404]);
  });

  it('rejects a state machine', async () => {
    @ReplicatedStateMachine()
    class Counter {
      apply(): void {}
      snapshot(): void {}
      restore(): void {}
    }

    await expect(start({}, [], [Counter])).rejects.toThrow('singleProcess() cannot have a state machine');
  });
});

describe('a switch of ScheduleModule', () => {
  it.each(['cronJobs', 'intervals'])('%s: false causes a warning, unless the process does not lead', async (option) => {
    const ignoring = await start({}, [ScheduleModule.forRoot({ [option]: false })]);
    const obeying = await start({ lead: false }, [ScheduleModule.forRoot({ [option]: false })]);

    expect(ignoring.warnings).toEqual([expect.stringMatching(`${option}: false.*lead: false`)]);
    expect(obeying.warnings).toEqual([]);
  });
});

describe.each([
  ['LeaderTestingModule', () => LeaderTestingModule.forGroups()],
  ['singleProcess()', () => LeaderModule.forRoot({ engine: singleProcess(), metrics: false })],
])('%s with fake timers', (_, leader) => {
  const compile = () => Test.createTestingModule({ imports: [leader()], providers: [Work] }).compile();
  const now = new Date('2030-01-01T04:00Z');

  it('runs the jobs that become due while the timers advance, and closes', async () => {
    jest.useFakeTimers({ now });
    const module = await (await compile()).init();

    await jest.advanceTimersByTimeAsync(23 * 3_600_000);
    expect(module.get(Work).calls).toEqual(['elected', 'interval', 'nightly']);
    expect(module.get(LeaderHealthIndicator).check()).toMatchObject([{ ready: true, hasQuorum: true }]);
    await module.close();

    expect(jest.getTimerCount()).toBe(0);
  });

  it.each(['before', 'after'])(
    'serves a call and closes if they are installed %s the start, and never advance',
    async (when) => {
      const module = await compile();
      if (when === 'before') jest.useFakeTimers();
      await module.init();
      if (when === 'after') jest.useFakeTimers();

      await expect(module.get(LeaderJobs).run('nightly')).resolves.toMatchObject({ replayed: false });
      await expect(module.close()).resolves.toBeUndefined();
    },
  );
});

describe('singleProcess() in a process that may not lead', () => {
  it.each([{ lead: false }, { observer: true }])('runs nothing with %j', async (options) => {
    jest.useFakeTimers({ now: new Date('2030-01-01T02:59Z') });
    const imports = [LeaderModule.forRoot({ engine: singleProcess(), metrics: false, ...options })];
    const module = await (await Test.createTestingModule({ imports, providers: [Work] }).compile()).init();

    await jest.advanceTimersByTimeAsync(120_000);
    await module.close();

    expect(module.get(Work).calls).toEqual([]);
  });
});
