import type { Schedule } from '../calendar/schedule.js';
import type { JobRow, MissedReason } from '../job-views.js';

/** A `JobRow` as entries and snapshots hold it. Times are ms since 1970, by the wall clock of a leader. */
export interface StoredRow {
  readonly dueAt: number;
  /** While `retryAt` is set: of the last attempt. */
  readonly outcome: JobRow['outcome'];
  readonly attempt: number;
  readonly startedAt?: number;
  readonly endedAt?: number;
  readonly retryAt?: number | undefined;
  readonly instance?: string;
  readonly error?: string | undefined;
  readonly reason?: MissedReason;
  readonly key?: string | undefined;
  readonly lastDueAt?: number;
  readonly count?: number | undefined;
  /** The trace context of whoever asked for the run, until the row is final. */
  readonly trace?: Readonly<Record<string, string>> | undefined;
}

/** Everything about a job but its history and keys. */
export interface JobState {
  /** The last term whose leader had this job. */
  readonly term: number;
  readonly schedule: Schedule;
  readonly retries: number;
  readonly retryDelayMs: number;
  readonly historyMax: number;
  /** Every due time through this instant has a row. */
  readonly settledAt: number;
  /** The first due time without a row; null: none is left. */
  readonly nextDueAt: number | null;
  readonly paused: boolean;
  /** Rows without a final outcome, oldest first. At most one is running. */
  readonly open: readonly StoredRow[];
  readonly lastSuccessAt?: number | undefined;
  /** Since when leaders have not had this job. */
  readonly absentSince?: number | undefined;
}

/**
 * What a leader has decided about one job. It holds the whole state, not a step from the last one: a member that
 * began with the snapshot of an earlier release, which has no jobs, is right again after any change.
 */
export interface JobChange {
  readonly name: string;
  /** Null: the job is forgotten. */
  readonly state: JobState | null;
  /** Rows that have become final. */
  readonly rows: readonly StoredRow[];
  /** Missed times after this instant were recorded by a wrong clock, and are still to come. */
  readonly withdrawAfter?: number | undefined;
}

/** One entry of the log. */
export interface JobsEntry {
  /** In which the changes were decided. */
  readonly term: number;
  /** 1, 2, … within the term. */
  readonly sequence: number;
  readonly changes: readonly JobChange[];
}

/** The numbers, the outcome and the names of the fields. */
const fixedRowBytes = 160;

/** At least what the rows take as JSON. */
export function bytesOf(rows: readonly StoredRow[]): number {
  let bytes = 0;
  for (const { instance = '', error, key, trace } of rows) {
    bytes += fixedRowBytes + instance.length;
    if ((error ?? key) !== undefined) bytes += Buffer.byteLength(JSON.stringify([error, key, trace]));
  }
  return bytes;
}
