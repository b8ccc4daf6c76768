import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { Injectable, Module } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import type { Election } from '../group/election/election.js';
import { type JobRun, LeaderCron, LeaderJob, LeaderJobs, UnknownJobError } from '../index.js';
import { MemoryLogStore } from '../log-store/memory-log-store.js';
import { OnElected } from '../nest/decorators/leadership-hooks.decorator.js';
import { LeaderModule } from '../nest/leader.module.js';
import { electionToken } from '../nest/tokens.js';
import { LeaderTestingModule } from './leader-testing.module.js';

@Injectable()
class Reports {
  @OnElected()
  begin(): void {
    /* represents work that a test replaces */
  }
}

let module: TestingModule | undefined;
afterEach(() => module?.close());

/** Replaces the leadership hook with a spy, and resolves when the spy is called. */
function spied(reports: Reports): Promise<unknown> {
  return new Promise((resolve) => {
    jest.spyOn(reports, 'begin').mockImplementation((...fence: unknown[]) => resolve(fence[0]));
  });
}

it('LeaderTestingModule replaces the groups that the application was configured with', async () => {
  const useFactory = jest.fn(() => ({ members: 'a=http://127.0.0.1:1,b=http://127.0.0.1:2,c=http://127.0.0.1:3' }));
  @Module({ imports: [LeaderModule.forRootAsync({ useFactory })], providers: [Reports] })
  class AppModule {}
  module = await LeaderTestingModule.replaceIn(Test.createTestingModule({ imports: [AppModule] })).compile();
  const elected = spied(module.get(Reports));

  await module.init();

  await elected;
  expect(useFactory).not.toHaveBeenCalled();
});

it('a Jest spy that replaces a decorated method is called instead of the original method', async () => {
  const builder = Test.createTestingModule({ imports: [LeaderTestingModule.forGroups()], providers: [Reports] });
  module = await builder.compile();
  const elected = spied(module.get(Reports));

  await module.init();

  await expect(elected).resolves.toEqual({ group: 'main', term: 1 });
});

it('the factory of LeaderModule.forRootAsync can set the name of a single group', async () => {
  const group = { name: 'staging', members: 'a=http://a.invalid', auth: 'none', metrics: false } as const;
  const imports = [LeaderModule.forRootAsync({ useFactory: () => ({ ...group, logStore: new MemoryLogStore() }) })];

  const module = await Test.createTestingModule({ imports }).compile();

  expect(module.get<Election>(electionToken()).state().group).toBe('staging');
});

describe('jobs under LeaderTestingModule', () => {
  const sharedWithCron = { disabled: true, waitForCompletion: true };

  class Jobs {
    @LeaderCron('0 3 * * *', { name: 'nightly', utcOffset: 0, waitForCompletion: true, retries: 1, retryDelayMs: 0 })
    nightly(): void {
      throw new Error('no paper');
    }

    @LeaderJob('digest')
    digest({ id }: JobRun<null>): void {
      if (id === 'bad') throw new Error('no address');
    }

    // @ts-expect-error Runs never overlap.
    @LeaderCron('0 3 * * *', { disabled: true, waitForCompletion: false })
    @LeaderCron('0 3 * * *', sharedWithCron)
    unused(): void {}
  }

  async function start() {
    const logger = { log: jest.fn(), warn: jest.fn(), error: jest.fn() };
    const builder = Test.createTestingModule({ imports: [LeaderTestingModule.forGroups()], providers: [Jobs] });
    const app = (module = await builder.setLogger(logger).compile());
    await app.init();
    return { app, logger, jobs: app.get(LeaderJobs) };
  }
  afterEach(() => void jest.useRealTimers());

  it('log their errors, and yield the outcome after the retries, even if the run has already ended', async () => {
    const { app, logger, jobs } = await start();
    const runs = await Promise.all([jobs.run('nightly'), jobs.run('nightly')]);

    for (const run of runs.reverse())
      expect(await LeaderTestingModule.outcomeOf(app, 'nightly', run)).toMatchObject({
        key: run.key,
        outcome: 'failed',
        attempt: 2,
      });

    expect(logger.error).toHaveBeenCalledWith(
      'Jobs.nightly (job "nightly") failed on attempt 1 and will be retried: no paper',
      expect.stringContaining(' at '),
      'LeaderModule',
    );
    expect(logger.warn).not.toHaveBeenCalled();
  });

  it('yield the outcome of one schedule, and reject an unknown name', async () => {
    const { app, jobs } = await start();
    const outcomes = Promise.all(['bad', 'good'].map((id) => LeaderTestingModule.outcomeOf(app, 'digest', { id })));

    for (const id of ['good', 'bad']) await jobs.schedule('digest', { id, at: new Date() });

    expect(await outcomes).toMatchObject([{ outcome: 'failed' }, { outcome: 'done' }]);
    await expect(LeaderTestingModule.outcomeOf(app, 'digets')).rejects.toThrow(UnknownJobError);
  });

  it('yield the outcome of a due time under fake timers', async () => {
    jest.useFakeTimers({ now: new Date('2030-01-01T02:59:50Z') });
    const { app } = await start();

    await jest.advanceTimersByTimeAsync(20_000);

    expect(await LeaderTestingModule.outcomeOf(app, 'nightly')).toMatchObject({ dueAt: new Date('2030-01-01T03:00Z') });
  });
});
