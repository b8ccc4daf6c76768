import { AsyncLocalStorage } from 'node:async_hooks';
import { describe, expect, it } from '@jest/globals';
import { type INestApplicationContext, Module, type Type } from '@nestjs/common';
import { LazyModuleLoader, NestFactory } from '@nestjs/core';
import { ScheduleModule, SchedulerRegistry } from '@nestjs/schedule';
import { CronTime } from 'cron';
import { until } from '@toystore/harness';
import { afterTest } from '../../test/after-test.js';
import type { Election } from '../group/election/election.js';
import { singleProcess } from '../index.js';
import { LeaderModule } from '../nest/leader.module.js';
import { electionToken } from '../nest/tokens.js';
import { AroundJob } from './nest/around-job.decorator.js';
import { LeaderCron } from './nest/leader-cron.decorator.js';
import { LeaderInterval } from './nest/leader-interval.decorator.js';
import { LeaderJob } from './nest/leader-job.decorator.js';
import { LeaderJobs } from './nest/leader-jobs.js';

const everySecond = '* * * * * *';
const kinds = ['cron', 'unrecorded cron', 'interval', 'recorded interval', 'handler'];

/** One job of each kind. Each notes the user that it sees, and then enters a user of its own. */
function scenario({ disabled = false } = {}) {
  const user = new AsyncLocalStorage<string>();
  const seen = new Map<string, unknown[]>(kinds.map((kind) => [kind, []]));
  const see = (kind: string): void => {
    seen.get(kind)?.push(user.getStore());
    user.enterWith('an earlier run');
  };
  class Jobs {
    @LeaderCron(everySecond, { name: 'cron', disabled }) cron() {
      see('cron');
    }
    @LeaderCron(everySecond, { name: 'unrecorded cron', record: false, disabled }) unrecordedCron() {
      see('unrecorded cron');
    }
    @LeaderInterval(100) interval() {
      see('interval');
    }
    @LeaderInterval(1000, { record: true }) recordedInterval() {
      see('recorded interval');
    }
    @LeaderJob('handler') handler() {
      see('handler');
    }
  }
  /** Waits for two further attempts of each job, and returns the users that all attempts have seen. */
  const usersOf = async (app: INestApplicationContext): Promise<Set<unknown>> => {
    const before = new Map([...seen].map(([kind, users]) => [kind, users.length]));
    for (const id of ['a', 'b'])
      await user.run('bob', () => app.get(LeaderJobs).schedule('handler', { id, at: new Date() }));
    await until('two attempts', () => [...seen].every(([kind, { length }]) => length >= (before.get(kind) ?? 0) + 2));
    return new Set([...seen.values()].flat());
  };
  return { user, seen, Jobs, usersOf };
}

async function start(providers: Type[]): Promise<INestApplicationContext> {
  const imports = [ScheduleModule.forRoot(), LeaderModule.forRoot({ engine: singleProcess(), metrics: false })];
  const root = { module: class AppModule {}, imports, providers };
  const app = await NestFactory.createApplicationContext(root, { logger: false, abortOnError: false });
  afterTest(() => app.close());
  await until('leadership', () => app.get<Election>(electionToken()).state().serving === true);
  return app;
}

function load(app: INestApplicationContext, providers: Type[]): Promise<unknown> {
  @Module({ providers })
  class LazyModule {}
  return app.get(LazyModuleLoader).load(() => LazyModule);
}

describe('each scheduled attempt starts in a context of its own', () => {
  it('if a request has loaded its module', async () => {
    const { user, Jobs, usersOf } = scenario();
    const app = await start([]);

    await user.run('ada', () => load(app, [Jobs]));

    expect(await usersOf(app)).toEqual(new Set([undefined]));
  });

  it.each<[string, (cron: ReturnType<SchedulerRegistry['getCronJob']>) => void]>([
    ['started', (cron) => cron.start()],
    ['rescheduled', (cron) => (cron.start(), cron.setTime(new CronTime(everySecond) as never))],
  ])('if a request has %s its cron job', async (_, change) => {
    const { user, Jobs, usersOf } = scenario({ disabled: true });
    const app = await start([Jobs]);

    user.run('ada', () => app.get(SchedulerRegistry).getCronJobs().forEach(change));

    expect(await usersOf(app)).toEqual(new Set([undefined]));
  });

  it('if a request has caused the election', async () => {
    const { user, Jobs, usersOf } = scenario();
    const app = await start([Jobs]);

    await user.run('ada', () => app.get<Election>(electionToken()).resign());

    expect(await usersOf(app)).toEqual(new Set([undefined]));
  });

  it.each(['at startup', 'lazily'])('which copies that of the startup, if its module was loaded %s', async (when) => {
    const { user, Jobs, usersOf } = scenario();
    const app = await user.run('system', () => start(when === 'lazily' ? [] : [Jobs]));

    if (when === 'lazily') await user.run('ada', () => load(app, [Jobs]));

    expect(await usersOf(app)).toEqual(new Set(['system']));
  });
});

it.each(['cron', 'unrecorded cron'])(
  "fireOnTick() keeps the caller's context, also after a tick (%s)",
  async (name) => {
    const { user, seen, Jobs } = scenario();
    const app = await start([Jobs]);
    const cron = app.get(SchedulerRegistry).getCronJob(name);
    await until('a tick', () => seen.get(name)?.length !== 0);
    await cron.stop();
    await until('its end', async () => (await app.get(LeaderJobs).list()).every(({ current }) => !current));

    await user.run('ada', () => cron.fireOnTick());

    expect(seen.get(name)).toContain('ada');
  },
);

it('a wrapper of a lazily loaded module wraps the later attempts of all jobs', async () => {
  const { user, seen, Jobs, usersOf } = scenario();
  class Context {
    @AroundJob() asSystem(_: unknown, next: () => Promise<void>) {
      return user.run('system', next);
    }
  }
  const app = await start([Jobs]);

  await user.run('ada', () => load(app, [Context]));
  for (const users of seen.values()) users.length = 0;

  expect(await usersOf(app)).toEqual(new Set(['system']));
});
