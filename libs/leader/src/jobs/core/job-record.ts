import type { ProcessIdentity } from '../../log-store/lock/process-table.js';
import type { Schedule } from '../calendar/schedule.js';
import type { JobRow, MissedReason } from '../job-views.js';
import type { JobResponse } from './job-request.js';
import type { Span } from './run-spans.js';

/** The process that runs one attempt of a scheduled job. */
export interface AttemptOwner {
  readonly bootId: string;
  readonly url: string;
  readonly process?: ProcessIdentity | undefined;
}

/** The position of a log entry. Together with a job's name, it identifies the job attempt that the entry started. */
export interface EntryId {
  readonly term: number;
  /** The number of the entry within its term, starting at 1. */
  readonly sequence: number;
}

/** A `JobRow` as it is stored in entries and snapshots. Times are in ms since 1970, by a leader's wall clock. */
export interface StoredRow {
  readonly dueAt: number;
  /** The outcome of the run, or of its last attempt while a retry is pending (`retryAt` is set). */
  readonly outcome: JobRow['outcome'];
  readonly attempt: number;
  readonly startedAt?: number;
  readonly endedAt?: number;
  readonly retryAt?: number | undefined;
  readonly instance?: string;
  readonly error?: string | undefined;
  /** While a retry runs, this field and `earlierErrors` are only in `ownership.previous`. */
  readonly stack?: string | undefined;
  readonly earlierErrors?: readonly string[] | undefined;
  readonly reason?: MissedReason;
  readonly key?: string | undefined;
  readonly lastDueAt?: number;
  readonly count?: number | undefined;
  /** The trace context of the caller that requested the run. It is removed when the row becomes final. */
  readonly trace?: Readonly<Record<string, string>> | undefined;
  /** Which process runs the current attempt. Unset if none is running, or release 0.1.2 has stored the row. */
  readonly ownership?: Ownership | undefined;
  /** The schedule's earlier properties, if it changed while this run was unfinished. Removed when the run ends. */
  readonly origin?: RunOrigin | undefined;
}

/**
 * The properties of the schedule that created a run. They are copied to the run only when that schedule changes, so
 * that a log entry usually contains the payload only once.
 */
interface RunOrigin {
  readonly data?: string | undefined;
  /** Set if the run came from a one-off schedule. Its retries continue even when a later run becomes due. */
  readonly isOneOff?: true | undefined;
  /** Set if the schedule was removed during an attempt. The run is not retried, even if the schedule is re-created. */
  readonly isUnscheduled?: true | undefined;
}

export interface Ownership {
  readonly owner: AttemptOwner;
  readonly start: EntryId;
  /** The run's history row from before this retry started. It is restored if the job's method is never called. */
  readonly previous?: StoredRow | undefined;
  /** Set if the run was cancelled. The process that runs the attempt must abort it, and no retry follows. */
  readonly isCancelled?: true;
}

/** An earlier pause of a `@LeaderJob` handler. It covers the due times after `from`, up to and including `until`. */
export interface EndedPause {
  readonly from: number;
  readonly until: number;
  readonly isHeld?: true | undefined;
}

/**
 * Everything about a job except its history and idempotency keys. A record represents a decorated job, a handler, or
 * one schedule of a handler (see `recordName`). All three have this shape.
 */
export interface JobState {
  /**
   * The last term whose leader had this job in its code. It is not updated for the schedules of a `@LeaderJob` handler.
   */
  readonly term: number;
  readonly schedule: Schedule;
  readonly retries: number;
  readonly retryDelayMs: number;
  readonly retryDelayMaxMs?: number | undefined;
  readonly historyMax: number;
  /** Every due time up to and including this instant is recorded, either as a run or as missed. */
  readonly settledAt: number;
  /** The first due time that is not yet recorded as a run or as missed, or null if the schedule has no more. */
  readonly nextDueAt: number | null;
  readonly paused: boolean;
  /** When the current pause began. Unset in a pause that was stored before this field existed. */
  readonly pausedAt?: number | undefined;
  /** Set while the job is paused with `hold`, which keeps its waiting runs until it is resumed. */
  readonly isHeld?: true | undefined;
  /** The runs without a final outcome, oldest first. At most one is running. */
  readonly open: readonly StoredRow[];
  readonly lastSuccessAt?: number | undefined;
  /** The time since which this job has been missing from the code of every leader. */
  readonly absentSince?: number | undefined;
  /** Set if the job was configured with `record: false` on a leader, and no leader has recorded its runs since. */
  readonly ranUnrecorded?: true | undefined;
  /** The ranges of due times that have already run. They are never started again, even if the clock is set back. */
  readonly ran?: readonly Span[] | undefined;
  /** The due times of a schedule's latest one-off runs, which must not run again after they have left the history. */
  readonly ranOnceAt?: readonly number[] | undefined;
  /** A hash of the data of each of the latest one-off runs that had started when the schedule was moved or removed. */
  readonly onceDigests?: readonly (readonly [at: number, digest: number])[] | undefined;
  /** The time from which the newest due run counts as late, if it has waited in a leader's queue. */
  readonly lateFrom?: number | undefined;
  /** Set if the job exists in the leader's code, but is disabled or stopped there. */
  readonly isStopped?: true | undefined;
  /** Set on the record of a `@LeaderJob` handler, which has no due times of its own. */
  readonly isHandler?: true | undefined;
  /** For a `@LeaderJob` handler: how many of its schedules may run at the same time. */
  readonly concurrency?: number | undefined;
  /** Set while the job's method still runs on the leader after its timeout. No attempt starts until it settles. */
  readonly isOverrunning?: true | undefined;
  /** Why the leader cannot evaluate this record, such as an unknown time zone. The job does not run meanwhile. */
  readonly problem?: string | undefined;
  /** Set once the `pauseJobs` option has paused this job, so that a job that is then resumed stays resumed. */
  readonly initialPause?: string | undefined;
  /**
   * For a `@LeaderJob` handler, when it was last resumed. A schedule copies its handler's value when it has accounted
   * for that pause, so that the pause does not affect the runs that are requested later.
   */
  readonly resumedAt?: number | undefined;
  /** For a `@LeaderJob` handler, its latest pauses, oldest first. */
  readonly pauses?: readonly EndedPause[] | undefined;
  /** When the job was last resumed from a pause with `hold`. Runs that waited count as late only from this time. */
  readonly heldUntil?: number | undefined;
  /** A schedule's payload, as JSON. */
  readonly data?: string | undefined;
  readonly isUnscheduled?: true | undefined;
  /** Since when a schedule has had no due time and no unfinished run. Its record then only keeps its history. */
  readonly retiredAt?: number | undefined;
}

/**
 * A leader's decision about one job. It contains the whole state instead of a delta. A member that started from a
 * snapshot without jobs, as releases before 0.1.2 stored it, therefore has the correct state again after any change.
 */
export interface JobChange {
  readonly name: string;
  /** The job's new state, or null to delete the job's record. */
  readonly state: JobState | null;
  /** The history rows of the runs that got their final outcome in this change. */
  readonly rows: readonly StoredRow[];
  /**
   * Deletes the history rows that report runs due after this time as missed. A leader whose clock was ahead wrote them,
   * and those runs are not due yet.
   */
  readonly withdrawAfter?: number | undefined;
}

/** The jobs that the leader can and cannot run, including jobs with `record: false`. */
export interface JobCoverage {
  readonly has: readonly string[];
  /** The jobs that other instances declare and the leader does not. */
  readonly lacks: readonly string[];
  /** Set if the leader takes the rows of PostgreSQL's inbox itself. Otherwise every instance moves them. */
  readonly takesInbox?: true | undefined;
}

/** A position in the `RequestLog`, which queues requests such as scheduling a job on PostgreSQL or etcd. */
export interface RequestPosition {
  /** The id of the `RequestLog` to which this position refers. */
  readonly log: string;
  readonly slot: number;
}

/** The job requests that a log entry applies: all those in the `RequestLog` up to and including this position. */
export interface AppliedRequests extends RequestPosition {
  /** The responses to each batch of job requests, by the id of the batch's slot in the `RequestLog`. */
  readonly results: readonly { readonly id: string; readonly answers: readonly JobResponse[] }[];
}

/** The job data of one log entry. */
export interface JobsEntry extends EntryId {
  readonly changes: readonly JobChange[];
  readonly coverage?: JobCoverage | undefined;
  readonly requests?: AppliedRequests | undefined;
}

export function runningRowOf(state: JobState | null | undefined): StoredRow | undefined {
  return state?.open.find(({ outcome }) => outcome === 'running');
}

/** Whether the row is a scheduled run, as opposed to a manual one, that has had no attempt. */
export function isUnstartedDueTime({ key, attempt }: StoredRow): boolean {
  return key === undefined && attempt === 0;
}

/** Returns the payload that the attempts of a run receive, as JSON. */
export function dataOf(row: StoredRow, state: JobState | null | undefined): string | undefined {
  return (row.origin ?? state)?.data;
}

export function isSameEntry(one: EntryId | undefined, other: EntryId): boolean {
  return one?.term === other.term && one.sequence === other.sequence;
}

/** The size in JSON of a job history row's numbers, outcome and field names, in bytes. */
const fixedRowBytes = 160;

/** Returns an upper bound for the size of the rows as JSON, without their failure details. */
export function bytesOf(rows: readonly StoredRow[]): number {
  let bytes = 0;
  for (const { instance = '', error, key, trace, origin } of rows) {
    bytes += fixedRowBytes + instance.length;
    if (origin !== undefined) bytes += Buffer.byteLength(JSON.stringify(origin));
    if ((error ?? key) !== undefined) bytes += Buffer.byteLength(JSON.stringify([error, key, trace]));
  }
  return bytes;
}
