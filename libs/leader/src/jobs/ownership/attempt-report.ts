import type { AttemptEnd } from '../core/job-draft.js';
import type { JobLedger } from '../core/job-ledger.js';
import { type EntryId, type StoredRow, isSameEntry, runningRowOf } from '../core/job-record.js';

export interface AttemptId {
  /** The job's key in `JobLedger`: its name, followed by the schedule id if it has one. See `recordName`. */
  readonly name: string;
  readonly start: EntryId;
}

export type ReportedEnd = AttemptId & AttemptEnd;

/** A report to the leader from a process that runs job attempts. It may be lost, delayed or delivered twice. */
export interface AttemptReport {
  readonly kind: 'attempts';
  readonly bootId: string;
  /** The sender's newest term. The leader takes the report as proof of life only if this is the current term. */
  readonly term: number;
  readonly ends: readonly ReportedEnd[];
}

export function keyOf({ name, start }: AttemptId): string {
  return `${start.term}.${start.sequence} ${name}`;
}

/** Returns the job attempt's row, if the replicated job state still records the attempt as running. */
export function rowOf({ name, start }: AttemptId, ledger: JobLedger): StoredRow | undefined {
  const running = runningRowOf(ledger.jobs.get(name)?.state);
  return isSameEntry(running?.ownership?.start, start) ? running : undefined;
}

/** Returns true if the job attempt's outcome is in the replicated job state, or its start can no longer commit. */
export function isClosed(attempt: AttemptId, ledger: JobLedger): boolean {
  return ledger.hasPassed(attempt.start) && rowOf(attempt, ledger) === undefined;
}
