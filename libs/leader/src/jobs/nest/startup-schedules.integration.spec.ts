import { describe, expect, it, jest } from '@jest/globals';
import { Injectable, Logger } from '@nestjs/common';
import type { Fence } from '../../group/election/election.js';
import { OnElected } from '../../nest/decorators/leadership-hooks.decorator.js';
import { afterTest } from '../../../test/after-test.js';
import { onEachEngine } from '../../../test/jobs/job-instances.js';
import { until } from '../../../test/until.js';
import { LeaderCron } from './leader-cron.decorator.js';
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

@Injectable()
class Users {
  constructor(private readonly work: Work) {}

  /** Responds only after another job has run, which it cannot do while `@OnElected` waits. */
  async all() {
    await until('another job to run', () => this.work.ticks > 0);
    return Array.from({ length: 5000 }, (_, id) => ({ id, timeZone: 'Europe/Berlin' }));
  }
}

// example: startup-schedules
@Injectable()
class DigestSchedules {
  constructor(
    private readonly jobs: LeaderJobs,
    private readonly users: Users,
  ) {}

  @OnElected()
  start(_fence: Fence, signal: AbortSignal) {
    // Not awaited, because no job starts before this method has returned.
    this.createAll(signal).catch((error: unknown) => Logger.error(error, 'DigestSchedules'));
  }

  private async createAll(signal: AbortSignal) {
    const users = await this.users.all();
    for (let from = 0; from < users.length && !signal.aborted; from += 200) {
      const batch = users.slice(from, from + 200);
      await Promise.all(
        batch.map(({ id, timeZone }) =>
          this.jobs.schedule('digest', { id: `user-${id}`, cron: '0 8 * * *', timeZone, data: { userId: id } }),
        ),
      );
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
      const example = DigestSchedules.prototype as unknown as { createAll(signal: AbortSignal): Promise<void> };
      const createAll = jest.spyOn(example, 'createAll');
      afterTest(() => createAll.mockRestore());
      const providers = [Work, Users, DigestSchedules];
      const [{ jobs }] = await startGroup([{ providers, limits: { deadlineMs: 30_000 } }]);

      // The total time depends on the machine. Each call has a deadline, so a stall still fails the test.
      const [leadership] = await until('the creation to start', () => createAll.mock.calls[0]);
      await createAll.mock.results[0]?.value;

      expect(leadership.aborted).toBe(false);
      await until('all schedules', async () => {
        const [digest] = await jobs.list({ name: 'digest', schedules: false });
        return digest?.schedules?.total === 5000;
      });
    }, 180_000);

    if (engine !== 'PostgreSQL') return;

    it('do not cost the leadership if @OnElected awaits them for longer than its timeout', async () => {
      const [{ app, lines }] = await startGroup([{ providers: [Work, AwaitedLoop], limits: { hookTimeoutMs } }]);

      await until('a job to run', () => app.get(Work).ticks > 0);

      expect(app.get(AwaitedLoop)).toMatchObject({ terms: 1, ticksAtEnd: 0 });
      expect(lines.filter((line) => line.includes('@OnElected'))).toEqual([
        expect.stringMatching(/^warn: .*no job starts before it returns.*without awaiting/),
      ]);
    });
  });
});
