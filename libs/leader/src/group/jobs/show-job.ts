import type { Schedule } from './calendar/schedule.js';
import type { RecordedJob } from './core/job-ledger.js';
import type { StoredRow } from './core/job-record.js';
import type { JobRow, JobStatus } from './job-views.js';

export function showJob({ state, history }: RecordedJob): Omit<JobStatus, 'group' | 'name'> {
  const current = state.open.find(({ outcome }) => outcome === 'running') ?? state.open[0];
  const last = history.at(-1);
  return {
    ...showSchedule(state.schedule),
    nextDueAt: state.absentSince === undefined ? dateOf(state.nextDueAt) : null,
    paused: state.paused,
    current: current === undefined ? null : showRow(current),
    last: last === undefined ? null : showRow(last),
    lastSuccessAt: dateOf(state.lastSuccessAt),
  };
}

/** Newest due time first. */
export function showHistory({ state, history }: RecordedJob): readonly JobRow[] {
  return [...history, ...state.open]
    .sort((one, other) => one.dueAt - other.dueAt)
    .reverse()
    .map(showRow);
}

export function showRow(row: StoredRow): JobRow {
  return {
    dueAt: new Date(row.dueAt),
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
}

function showSchedule(schedule: Schedule): Pick<JobStatus, 'schedule' | 'timeZone'> {
  if (schedule.kind === 'interval') return { schedule: `every ${schedule.everyMs} ms`, timeZone: null };
  if (schedule.kind === 'once') return { schedule: `at ${new Date(schedule.at).toISOString()}`, timeZone: null };
  const { expression, zone } = schedule;
  return { schedule: expression, timeZone: typeof zone === 'string' ? zone : showOffset(zone) };
}

function showOffset(minutes: number): string {
  if (minutes === 0) return 'UTC';
  return `UTC${minutes < 0 ? '-' : '+'}${new Date(Math.abs(minutes) * 60_000).toISOString().slice(11, 16)}`;
}

function dateOf(instant: number | null | undefined): Date | null {
  return instant == null ? null : new Date(instant);
}
