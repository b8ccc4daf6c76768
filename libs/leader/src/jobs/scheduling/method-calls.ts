import type { Clock } from '../../primitives/clock.js';
import type { JobLedger } from '../core/job-ledger.js';
import { type Ownership, type StoredRow, dataOf } from '../core/job-record.js';
import { targetOf } from '../core/record-name.js';
import { rowOf } from '../ownership/attempt-report.js';
import type { OwnAttempts, RunnableJob } from '../ownership/own-attempts.js';
import type { RequestBarrier } from './request-barrier.js';

/** If methods block the event loop for longer than this, the stored requests are read again before the next call. */
const blockedMsMax = 500;

interface MethodCallsPorts {
  readonly clock: Clock;
  readonly ledger: JobLedger;
  readonly jobs: ReadonlyMap<string, RunnableJob>;
  holdsLease(): boolean;
}

/**
 * Calls the methods for the starts that one term has committed. If requests are stored on a server, a call waits until
 * those ahead of its start have been applied, because they may withdraw it.
 */
export class MethodCalls {
  /** The starts whose methods have not been called yet, by name, oldest first. */
  private readonly waiting = new Map<string, StoredRow>();

  constructor(
    private readonly ports: MethodCallsPorts,
    private readonly own: OwnAttempts,
  ) {}

  isWaiting(name: string): boolean {
    return this.waiting.has(name);
  }

  callAfterRequests(name: string, started: StoredRow): void {
    // A new start must not take the place of a withdrawn one, where it would hold up all older starts.
    this.waiting.delete(name);
    this.waiting.set(name, started);
  }

  /** Calls the methods that need not wait any longer. No entry may be in flight, because it could withdraw a start. */
  release(barrier: RequestBarrier, awaitsRequests: (name: string) => boolean): void {
    const { clock, jobs, ledger } = this.ports;
    const began = clock.now();
    for (const [name, { ownership }] of this.waiting) {
      if (clock.now() - began > blockedMsMax) return barrier.renew();
      const { job } = targetOf(name);
      const { start } = ownership as Ownership;
      const row = rowOf({ name, start }, ledger);
      if (row !== undefined && jobs.get(job)?.servedMs !== undefined && !barrier.covers(start)) return;
      if (row !== undefined && awaitsRequests(name)) continue;
      this.waiting.delete(name);
      if (row === undefined) continue;
      // A handler's pause does not change its schedules, so it has not withdrawn this start.
      if (ledger.jobs.get(job)?.state.paused) this.own.skip(name, row);
      else this.call(name, row);
    }
  }

  call(name: string, row: StoredRow): void {
    const { jobs, ledger } = this.ports;
    // The job may have been deleted from the `SchedulerRegistry` while its start was being committed.
    const job = jobs.get(targetOf(name).job);
    // Check the leader lease again. If this process was frozen, or the previous job blocked the event loop, a new
    // leader may already have recorded this attempt as interrupted.
    if (job === undefined || job.servedMs === undefined || !this.ports.holdsLease()) this.own.skip(name, row);
    else this.own.start(job, { name, row, data: dataOf(row, ledger.jobs.get(name)?.state) });
  }

  /** Gives up the waiting starts, because the term is over. */
  end(): void {
    for (const [name, row] of this.waiting) this.own.skip(name, row);
    this.waiting.clear();
  }
}
