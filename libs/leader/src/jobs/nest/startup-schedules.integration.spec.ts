import { describe, expect, it } from '@jest/globals';
import { Injectable, Logger } from '@nestjs/common';
import { until } from '@toystore/harness';
import { OnElected } from '../../nest/decorators/leadership-hooks.decorator.js';
import { InvalidJobRequestError } from '../../primitives/errors/leader-errors.js';
import { onEachEngine } from '../../../test/jobs/job-instances.js';
import { LeaderCron } from './leader-cron.decorator.js';
import { LeaderInterval } from './leader-interval.decorator.js';
import { LeaderJob } from './leader-job.decorator.js';
import { LeaderJobs } from './leader-jobs.js';

class Work {
  ticks = 0;

  @LeaderJob('digest')
  send(): void {}

  @LeaderCron('* * * * * *', { name: 'tick' })
  tick(): void {
    this.ticks++;
  }
}

class Users {
  all() {
    return Promise.resolve(
      Array.from({ length: 5001 }, (_, id) => ({ id, timeZone: id === 5 ? 'Mars/Olympus' : 'Europe/Berlin' })),
    );
  }
}

// example: startup-schedules
@Injectable()
class DigestSchedules {
  private isComplete = false;

  constructor(
    private readonly jobs: LeaderJobs,
    private readonly users: Users,
  ) {}

  @LeaderInterval(2000)
  async createAll() {
    if (this.isComplete) return;
    const users = await this.users.all();
    for (let from = 0; from < users.length; from += 200)
      await Promise.all(users.slice(from, from + 200).map(({ id, timeZone }) => this.create(id, timeZone)));
    this.isComplete = true;
  }

  private async create(userId: number, timeZone: string) {
    try {
      await this.jobs.schedule('digest', { id: `user-${userId}`, cron: '0 8 * * *', timeZone, data: { userId } });
    } catch (error) {
      if (!(error instanceof InvalidJobRequestError)) throw error;
      Logger.warn(`User ${userId} gets no digest: ${error.message}`);
    }
  }
}
// end

const hookTimeoutMs = 1000;

@Injectable()
class AwaitedLoop {
  terms = 0;
  ticksAtEnd: number | undefined;

  constructor(
    private readonly jobs: LeaderJobs,
    private readonly work: Work,
  ) {}

  @OnElected()
  async start(): Promise<void> {
    this.terms++;
    const end = performance.now() + 1.2 * hookTimeoutMs;
    for (let id = 0, lateCalls = 0; lateCalls < 10; id++) {
      await this.jobs.schedule('digest', { id: `user-${id}`, cron: '0 8 * * *' });
      if (performance.now() > end) lateCalls++;
    }
    this.ticksAtEnd = this.work.ticks;
  }
}

onEachEngine((startGroup, engine) => {
  describe('schedules that are created at startup', () => {
    it('do not delay other jobs if the example of the manual creates 5,000 of them', async () => {
      const providers = [Work, Users, DigestSchedules];
      const [{ app, jobs }] = await startGroup([{ providers, limits: { deadlineMs: 30_000 } }]);
      const work = app.get(Work);
      const count = async () => (await jobs.list({ name: 'digest', schedules: false }))[0]?.schedules?.total ?? 0;

      // The total time depends on the machine, so each step of the progress has its own deadline.
      for (let wanted = 500; wanted <= 5000; wanted += 500)
        await until(`${wanted} schedules`, async () => (await count()) >= wanted);

      // The same load continues until the other job has run, so that it cannot have run only in a quiet moment.
      const ticks = work.ticks;
      const deadline = performance.now() + 30_000;
      for (let round = 0; work.ticks < ticks + 2 && performance.now() < deadline; round++)
        await Promise.all(
          Array.from({ length: 200 }, (_, id) =>
            jobs.schedule('digest', { id: `user-${id}`, cron: '0 8 * * *', data: round }),
          ),
        );
      expect(work.ticks).toBeGreaterThanOrEqual(ticks + 2);
    }, 180_000);

    if (engine !== 'PostgreSQL') return;

    it('do not cost the leadership if @OnElected awaits them for longer than its timeout', async () => {
      const [{ app, lines }] = await startGroup([
        { providers: [Work, AwaitedLoop], limits: { hookTimeoutMs }, leaseMs: 15_000 },
      ]);

      await until('a job to run', () => app.get(Work).ticks > 0);

      expect(app.get(AwaitedLoop)).toMatchObject({ terms: 1, ticksAtEnd: 0 });
      expect(lines.filter((line) => line.includes('@OnElected'))).toEqual([
        expect.stringMatching(/^warn: .*no job starts before it returns.*without awaiting/),
      ]);
    });
  });
});
