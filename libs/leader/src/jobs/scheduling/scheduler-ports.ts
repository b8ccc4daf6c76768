import type { TakenRows } from '../../log-store/inbox.js';
import type { Clock } from '../../primitives/clock.js';
import type { JobLedger } from '../core/job-ledger.js';
import type { AttemptOwner, JobsEntry, StoredRow } from '../core/job-record.js';
import type { ScheduleLimit } from '../core/schedule-limit.js';
import type { RunnableJob } from '../ownership/own-attempts.js';
import type { InitialPause } from './initial-pause.js';

/** The dependencies of a scheduler. They are the same for all terms of a process. */
export interface SchedulerPorts {
  readonly instance: string;
  readonly owner: AttemptOwner;
  readonly clock: Clock;
  /** The job records. All entries from before the scheduler's term have been applied to them. */
  readonly ledger: JobLedger;
  /** The jobs that this process declares and whose runs are recorded in the log. More may be added later. */
  readonly jobs: ReadonlyMap<string, RunnableJob>;
  /** The names of this process's jobs whose runs are not recorded in the replicated log. */
  readonly unrecorded: ReadonlySet<string>;
  readonly limit: ScheduleLimit;
  readonly initialPause?: InitialPause | undefined;
  /**
   * Appends an entry, and calls `settled` when it was applied, rejected or timed out. `ledger.hasApplied` tells whether
   * it was applied. If not, `isGone` means that it never will be, because one of the `taken` rows is gone.
   */
  append(entry: JobsEntry, settled: (isGone?: boolean) => void, taken?: TakenRows): void;
  holdsLease(): boolean;
  /** Called when a run's final outcome, written by this leader, has been applied. */
  recorded(name: string, row: StoredRow): void;
  warn(text: string): void;
}
