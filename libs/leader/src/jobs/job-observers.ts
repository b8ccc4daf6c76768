import type { StoredRow } from './core/job-record.js';
import type { JobEnded, JobRow, RunDescription } from './job-views.js';

export type ObservedRun = RunDescription & {
  /** The job's name. For a schedule that was created at run time, it is the name of its `@LeaderJob` handler. */
  readonly job: string;
  readonly recorded: boolean;
  readonly trace?: StoredRow['trace'];
};

export interface JobObserver {
  /** Wraps each call of a job's method. It must invoke `call` synchronously. */
  around?(run: ObservedRun, call: () => Promise<unknown>): Promise<unknown>;
  /** Called when an attempt to run a job has ended in this process. */
  ended?(ended: JobEnded): void;
  /** Called when a run's final outcome is committed, only on the leader that wrote it and not during log replay. */
  recorded?(job: string, row: JobRow): void;
  /** Called when the leader rejects a job request stored in the database. Its sender may have stopped waiting. */
  rejected?(job: string): void;
  /** Describes a pause, resume, cancellation or removal that this process has accepted. */
  intervened?(text: string): void;
  /** Something about the jobs needs an operator's attention. */
  warning?(text: string): void;
}
