import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type INestApplicationContext, Injectable, Module, Scope } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { OnEvent } from '@nestjs/event-emitter';
import { Cron, CronExpression, ScheduleModule, SchedulerRegistry } from '@nestjs/schedule';
import { until } from '@toystore/harness';
import type { Fence } from '../../group/election/election.js';
import { LeaderOnly } from '../../nest/decorators/leader-only.guard.js';
import { OnElected } from '../../nest/decorators/leadership-hooks.decorator.js';
import { LeaderModule } from '../../nest/leader.module.js';
import type { LeaderModuleOptions } from '../../nest/leader-module-options.js';
import { MemoryLogStore } from '../../log-store/memory-log-store.js';
import { LeaderCron } from './leader-cron.decorator.js';
import { LeaderInterval } from './leader-interval.decorator.js';
import type { JobRun } from '../job-views.js';

const ran = new Map<string, number>();
const count = (name: string): void => void ran.set(name, (ran.get(name) ?? 0) + 1);
const warnings: string[] = [];

/** Returns the options of a single-member group, whose member becomes the leader immediately. */
function alone(): LeaderModuleOptions {
  return {
    metrics: false,
    logger: { log: () => undefined, warn: (text: string) => warnings.push(text), error: () => undefined },
    groups: [
      {
        name: 'jobs',
        nodeId: 'a',
        members: [{ id: 'a', url: 'http://127.0.0.1:1', priority: 1 }],
        dataDir: 'memory',
        auth: 'none',
        logStore: new MemoryLogStore({ name: 'jobs' }),
      },
    ],
  };
}

@Injectable()
class Jobs {
  fence: Fence | undefined;

  @LeaderCron('jobs', CronExpression.EVERY_DAY_AT_3AM, { name: 'report', timeZone: 'Europe/Berlin' })
  nightlyReport({ fence }: JobRun): void {
    this.fence = fence;
    count('report');
  }

  @LeaderCron('0 4 * * *')
  unnamed(): void {}

  @LeaderInterval(5, { name: 'sweep' })
  sweep(): void {
    count('sweep');
  }

  @LeaderInterval('jobs', 5)
  tidy(): void {
    count('tidy');
  }
}

@Injectable({ scope: Scope.REQUEST })
class Basket {}

@Injectable()
class PerRequest {
  constructor(readonly basket: Basket) {}

  @LeaderInterval('jobs', 1)
  tick(): void {
    count('request-scoped');
  }

  @OnElected()
  elected(): void {
    count('request-scoped');
  }
}

const runsOf = (name: string): number => ran.get(name) ?? 0;

describe('@LeaderCron and @LeaderInterval jobs in a minimal application without HTTP', () => {
  let app: INestApplicationContext;
  let registry: SchedulerRegistry;

  beforeAll(async () => {
    @Module({
      imports: [ScheduleModule.forRoot(), LeaderModule.forRoot(alone())],
      providers: [Jobs, Basket, PerRequest],
    })
    class Worker {}
    app = await NestFactory.createApplicationContext(Worker, { logger: false });
    registry = app.get(SchedulerRegistry);
    await until('intervals to run', () => runsOf('sweep') > 1 && runsOf('tidy') > 1);
  });

  afterAll(() => app.close());

  it('are in the SchedulerRegistry, under the names that they were given', () => {
    expect([...registry.getCronJobs().keys()]).toEqual(['report', 'Jobs.unnamed']);
    expect(registry.getIntervals()).toEqual(['sweep', 'Jobs.tidy']);
    expect(registry.getCronJob('report').nextDate().setZone('Europe/Berlin').hour).toBe(3);
  });

  it('run when triggered through the SchedulerRegistry, and receive the fencing token of the current term', async () => {
    await registry.getCronJob('report').fireOnTick();

    expect(runsOf('report')).toBe(1);
    expect(app.get(Jobs).fence).toEqual({ group: 'jobs', term: expect.any(Number) });
  });

  it.each([
    ['deleted', 'sweep', () => registry.deleteInterval('sweep')],
    ['cleared', 'tidy', () => clearInterval(registry.getInterval('Jobs.tidy') as NodeJS.Timeout)],
  ])('stop running when they are %s in the SchedulerRegistry', async (_, name, end) => {
    end();
    const before = runsOf(name);

    await new Promise((resolve) => setTimeout(resolve, 50));

    expect(runsOf(name)).toBe(before);
  });

  it('are never run on a request-scoped provider, and this is logged', () => {
    expect(runsOf('request-scoped')).toBe(0);
    expect(warnings).toEqual([
      expect.stringMatching(/^@LeaderInterval on PerRequest.tick is never called, because .* non static provider/),
      expect.stringMatching(/^@OnElected on PerRequest.elected is never called/),
    ]);
  });
});

it('an application with invalid job decorators, such as a bad cron expression, does not start, and the error explains the fix', async () => {
  @Injectable()
  class Impossible {
    @LeaderCron('jobs', 'at three') words(): void {}
    @LeaderCron('0 3 * * *', { timeZone: 'Europe/Atlantis' }) nowhere(): void {}
    @LeaderOnly('jobs') @Cron('0 3 * * *') guardedCron(): void {}
    @LeaderOnly('jobs') @OnEvent('sold') guardedHandler(): void {}
  }
  @Module({ imports: [LeaderModule.forRoot(alone())], providers: [Impossible] })
  class Worker {}

  const start = NestFactory.createApplicationContext(Worker, { logger: false, abortOnError: false });

  await expect(start).rejects.toMatchObject({
    problems: [
      expect.stringMatching(/^@LeaderOnly on Impossible.guardedCron would have no effect: .* use @LeaderCron/),
      expect.stringMatching(/^@LeaderOnly on Impossible.guardedHandler would have no effect: .*election.isLeader/),
      expect.stringMatching(/^@LeaderCron on Impossible.words cannot be scheduled: 'at three': /),
      expect.stringMatching(/^@LeaderCron on Impossible.nowhere cannot be scheduled: /),
    ],
  });
});
