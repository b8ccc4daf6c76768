import type { Schedule } from './calendar/schedule.js';
import { failureDetails } from './core/failure-details.js';
import type { RecordedJob } from './core/job-ledger.js';
import { type JobState, type StoredRow, runningRowOf } from './core/job-record.js';
import { lastOutcomeOf } from './core/last-outcome.js';
import type { JobTarget } from './core/record-name.js';
import { conditionsOf, isHeld } from './job-conditions.js';
import type { JobRow, JobStatus } from './job-views.js';

/** The range of a `Date`, in ms before and after 1970. */
const dateMsMax = 8.64e15;

type Writable<T> = { -readonly [Key in keyof T]: T[Key] };

interface Context {
  readonly group: string;
  /** For a schedule that was created at run time, the state of the `@LeaderJob` handler that runs it. */
  readonly handler: JobState | undefined;
  readonly now: number;
}

/** Converts a job's stored state to its public `JobStatus`. No stored value causes an error or an invalid `Date`. */
export function showJob({ job, id }: JobTarget, recorded: RecordedJob, { group, handler, now }: Context): JobStatus {
  const { state, history } = recorded;
  const current = runningRowOf(state) ?? state.open[0];
  const last = lastOutcomeOf(history);
  const isOnLeader = (handler ?? state).absentSince === undefined && (id === undefined || handler?.isHandler === true);
  const { failing, paused, wait } = conditionsOf(recorded, handler, now);
  const { data, problem: dataProblem } = showData(state.data);
  const label = state.isHandler ? 'handler' : state.isUnscheduled && 'removed';
  const { schedule, timeZone } = label ? { schedule: label, timeZone: null } : showSchedule(state.schedule);
  // Fill in one mutable object, because object spreads would make listing all job schedules several times slower.
  const status: Writable<JobStatus> = {
    group,
    name: job,
    id: id ?? null,
    data,
    schedule,
    timeZone,
    isOnLeader,
    nextDueAt: isOnLeader ? dateOf(state.nextDueAt) : null,
    paused,
    stopped: (handler ?? state).isStopped === true,
    current: current === undefined ? null : showStatusRow(current, id),
    last: last === undefined ? null : showStatusRow(last, id),
    lastSuccessAt: dateOf(state.lastSuccessAt),
  };
  const problem = state.problem ?? dataProblem;
  if (problem !== undefined) status.problem = problem;
  if (failing) status.failing = true;
  if (isHeld(state, handler)) status.held = true;
  if (id !== undefined && paused) status.pausedBy = !state.paused ? 'handler' : handler?.paused ? 'both' : 'schedule';
  if (state.isOverrunning) status.overrunning = true;
  if (wait !== undefined) status.waiting = { reason: wait.reason, since: dateOf(wait.since) ?? new Date(now) };
  return status;
}

export function showRow(row: StoredRow, id?: string): JobRow {
  const shown: Writable<JobRow> = {
    dueAt: dateOf(row.dueAt) ?? new Date(0),
    outcome: row.retryAt === undefined ? row.outcome : 'waiting',
    attempt: row.attempt,
    startedAt: dateOf(row.startedAt),
    endedAt: dateOf(row.endedAt),
    retryAt: dateOf(row.retryAt),
    instance: row.instance ?? null,
    error: row.error ?? null,
    reason: row.reason ?? null,
    key: row.key ?? null,
    lastDueAt: dateOf(row.lastDueAt),
    count: row.lastDueAt === undefined ? 1 : (row.count ?? null),
  };
  if (id !== undefined) shown.id = id;
  if (row.ownership?.isCancelled) shown.cancelRequested = true;
  const { stack, earlierErrors } = row.outcome === 'running' ? failureDetails(row.ownership?.previous) : row;
  if (stack !== undefined) shown.stack = stack;
  if (earlierErrors !== undefined) shown.earlierErrors = earlierErrors;
  return shown;
}

/**
 * Converts the `current` or `last` row of a status. Applications publish statuses, so the failure details are not
 * enumerable. A `toJSON` method would not protect a copy of the row.
 */
export function showStatusRow(row: StoredRow, id?: string): JobRow {
  const shown = showRow(row, id);
  if (shown.stack !== undefined) Object.defineProperty(shown, 'stack', { enumerable: false });
  if (shown.earlierErrors !== undefined) Object.defineProperty(shown, 'earlierErrors', { enumerable: false });
  return shown;
}

/** An instant outside the range of a `Date` becomes the nearest one inside it. */
export function dateOf(instant: number | null | undefined): Date | null {
  if (typeof instant !== 'number' || Number.isNaN(instant)) return null;
  return new Date(Math.max(-dateMsMax, Math.min(instant, dateMsMax)));
}

function showData(json = 'null'): Pick<JobStatus, 'data' | 'problem'> {
  try {
    return { data: JSON.parse(json) as unknown };
  } catch {
    return { data: null, problem: 'The stored data is not valid JSON. Call schedule() again to replace it' };
  }
}

export function showSchedule(schedule: Schedule | undefined): Pick<JobStatus, 'schedule' | 'timeZone'> {
  if (schedule?.kind === 'interval') return { schedule: `every ${schedule.everyMs} ms`, timeZone: null };
  if (schedule?.kind === 'once')
    return { schedule: `at ${dateOf(schedule.at)?.toISOString() ?? 'an unknown time'}`, timeZone: null };
  if (typeof schedule?.expression !== 'string') return { schedule: 'unknown', timeZone: null };
  const { expression, zone } = schedule;
  return { schedule: expression, timeZone: typeof zone === 'number' ? showOffset(zone) : String(zone) };
}

function showOffset(minutes: number): string {
  if (minutes === 0) return 'UTC';
  const parts = [Math.abs(minutes) / 60, Math.abs(minutes) % 60].map((part) => `${Math.floor(part)}`.padStart(2, '0'));
  return `UTC${minutes < 0 ? '-' : '+'}${parts.join(':')}`;
}
