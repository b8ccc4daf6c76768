import { Test, type TestingModule } from '@nestjs/testing';
import { LeaderJob } from '../../src/jobs/nest/leader-job.decorator.js';
import { LeaderJobs } from '../../src/jobs/nest/leader-jobs.js';
import type { SharedLog, SharedLogEngine, Slot } from '../../src/log-store/shared-log.js';
import type { SoleGroupOptions } from '../../src/nest/leader-module-options.js';
import { LeaderModule } from '../../src/nest/leader.module.js';
import { sleep } from '../../src/primitives/clock.js';
import { freePort } from '../../src/testing/free-port.js';
import { ManualClock } from '../../src/testing/manual-clock.js';
import { afterTest } from '../after-test.js';
import { memoryEngine } from '../http/memory-engine.js';
import type { JobRun } from '../../src/jobs/job-views.js';

export const leaseMs = 4000;

export interface Member {
  readonly app: TestingModule;
  readonly jobs: LeaderJobs;
  readonly lines: readonly string[];
  readonly link: { canOpen: boolean };
  stop(): Promise<void>;
}

/** Applications in virtual time, on a server that can lose writes. Their job `bill` takes as many ms as its data. */
export class RestorableGroup {
  readonly clock = new ManualClock();
  readonly events: string[] = [];
  private readonly stored = new Map<string, Slot[]>();
  readonly engine: SharedLogEngine = { ...memoryEngine(undefined, this.stored), leaseMs };

  /** Returns a function that discards all later writes to the logs whose names end with `suffix`. */
  restorePoint(suffix = ''): () => void {
    const lengths = new Map([...this.stored].map(([name, { length }]) => [name, length]));
    return () => {
      for (const [name, slots] of this.stored) if (name.endsWith(suffix)) slots.splice(lengths.get(name) ?? 1);
    };
  }

  async finished<Result>(work: Promise<Result>): Promise<Result> {
    let isOver = false;
    void Promise.allSettled([work]).then(() => (isOver = true));
    while (!isOver) await this.clock.advance(50);
    return work;
  }

  async start(id: string, options: Pick<SoleGroupOptions, 'lead' | 'observer'> = {}): Promise<Member> {
    const { clock, events } = this;
    class Bills {
      @LeaderJob('bill', { retries: 1, graceMs: 100_000 })
      async bill({ signal, attempt, data }: JobRun): Promise<void> {
        const aborted = (): void => void events.push(`${id} is aborted`);
        events.push(`${id} starts #${attempt}`);
        signal.addEventListener('abort', aborted);
        await sleep(clock, data as number);
        signal.removeEventListener('abort', aborted);
        events.push(`${id} ends`);
      }
    }
    const lines: string[] = [];
    const note = (text: string): void => void lines.push(text);
    const link = { canOpen: true };
    const open = (name: string): SharedLog => {
      const log = this.engine.open(name);
      return {
        ...log,
        open: () => (link.canOpen ? log.open() : Promise.reject(new Error('too many connections'))),
        read: (...range) => sleep(clock, 1).then(() => log.read(...range)),
      };
    };
    const leader = LeaderModule.forRoot({
      nodeId: id,
      members: [{ id, url: `http://127.0.0.1:${await freePort()}` }],
      auth: 'none',
      engine: { ...this.engine, open },
      clock,
      logger: { log: note, warn: note, error: note },
      metrics: false,
      ...options,
    });
    const app = await Test.createTestingModule({ imports: [leader], providers: [Bills] }).compile();
    let closed: Promise<void> | undefined;
    const stop = (): Promise<void> => (closed ??= app.close());
    afterTest(() => this.finished(stop()));
    await this.finished(app.init());
    await clock.advance(leaseMs);
    return { app, jobs: app.get(LeaderJobs), lines, link, stop };
  }
}
