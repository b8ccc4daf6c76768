import type { AttemptEnd } from '../core/job-draft.js';
import type { JobLedger } from '../core/job-ledger.js';
import { type EntryId, type StoredRow, isSameEntry, runningRowOf } from '../core/job-record.js';

export interface AttemptId {
  /** The name of the job's record in the ledger. See `recordName`. */
  readonly name: string;
  readonly start: EntryId;
}

export type ReportedEnd = AttemptId & AttemptEnd;

/** A report to the leader from a process that runs job attempts. It may be lost, delayed or delivered twice. */
export interface AttemptReport {
  readonly kind: 'attempts';
  readonly bootId: string;
  /** The newest term that the sender knows. Only a report of the leader's own term proves that the sender is alive. */
  readonly term: number;
  readonly ends: readonly ReportedEnd[];
}

export function keyOf({ name, start }: AttemptId): string {
  return `${start.term}.${start.sequence} ${name}`;
}

/** Returns the attempt's row if the ledger records the attempt as running. */
export function rowOf({ name, start }: AttemptId, ledger: JobLedger): StoredRow | undefined {
  const running = runningRowOf(ledger.jobs.get(name)?.state);
  return isSameEntry(running?.ownership?.start, start) ? running : undefined;
}

/** Returns true if the ledger has an outcome for the attempt, or will never contain its start. */
export function isClosed(attempt: AttemptId, ledger: JobLedger): boolean {
  return ledger.hasPassed(attempt.start) && rowOf(attempt, ledger) === undefined;
}
