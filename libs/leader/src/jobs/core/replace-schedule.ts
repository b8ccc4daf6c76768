import { type Schedule, isSameSchedule, neverDue } from '../calendar/schedule.js';
import type { JobDraft } from './job-draft.js';
import { type StoredRow, isUnstartedDueTime } from './job-record.js';
import { calendarProblem } from './record-problem.js';
import { reschedule } from './reschedule.js';
import { rememberStartedData } from './started-once.js';

interface Replacement {
  readonly schedule: Schedule;
  readonly data: string | undefined;
  /** Whether a running job is replacing the schedule that started it. */
  readonly isOwn: boolean;
  readonly catchUpMs: number;
}

/** Whether `schedule` changes the job's due times. An identical one-off schedule does if its run was missed. */
export function changesDueTimes(draft: JobDraft, schedule: Schedule): boolean {
  if (!isSameSchedule(schedule, draft.state.schedule ?? neverDue)) return true;
  return schedule.kind === 'once' && draft.state.nextDueAt === null && draft.wasMissed(schedule.at);
}

/** Replaces the timing and the payload of a job's schedule. A run that has already started keeps its old payload. */
export function replaceSchedule(draft: JobDraft, { schedule, data, isOwn, catchUpMs }: Replacement): void {
  if (!changesDueTimes(draft, schedule) && data === draft.state.data && draft.state.problem === undefined) return;
  if (changesDueTimes(draft, schedule)) rememberStartedData(draft);
  // If a one-off run is moved to another time, the new payload is meant for that time. A manual run that is already
  // waiting keeps the old payload.
  const isMoved = schedule.kind === 'once' && changesDueTimes(draft, schedule);
  keepOrigins(draft, ({ attempt, key }) => attempt > 0 || (isMoved && key !== undefined));
  draft.set({ data, isUnscheduled: undefined });
  draft.discardUnusable();
  if (!changesDueTimes(draft, schedule)) return;
  const at = schedule.kind === 'once' ? schedule.at : undefined;
  if (!isOwn) draft.endWaiting(({ origin, dueAt }) => origin?.isOneOff === true && dueAt !== at, 'cancelled');
  const problem = calendarProblem(schedule);
  reschedule(draft, problem === undefined ? schedule : neverDue, catchUpMs);
  if (problem === undefined && schedule.kind === 'once') draft.followOnce(schedule.at);
  endReplacedRuns(draft);
  // Store the schedule even if this leader cannot compute its due times, for example because it does not know the time
  // zone. The process that sent the schedule could compute them, so a later leader may too.
  if (problem !== undefined) draft.set({ schedule, problem });
}

/** Removes a job's schedule, but keeps its stored state for the run history and for a run that may be in progress. */
export function removeSchedule(draft: JobDraft): void {
  rememberStartedData(draft);
  draft.endWaiting(() => true, 'cancelled');
  const { running } = draft;
  if (running !== undefined) draft.replace(running, { ...running, origin: { isUnscheduled: true } });
  draft.set({ data: undefined });
  draft.discardUnusable();
  draft.miss(draft.now, 'cancelled');
  draft.follow(neverDue);
  draft.set({ isUnscheduled: true, paused: false, isHeld: undefined, pausedAt: undefined });
}

/** Ends the runs that have not started, and whose time is not a due time of the current schedule. */
export function endReplacedRuns(draft: JobDraft): void {
  draft.endWaiting((row) => isUnstartedDueTime(row) && draft.calendar.next(row.dueAt - 1) !== row.dueAt, 'cancelled');
}

function keepOrigins(draft: JobDraft, isKept: (row: StoredRow) => boolean): void {
  const { data, open } = draft.state;
  for (const row of open.filter(isKept)) {
    const isOneOff = (draft.isOneOff && row.key === undefined) || undefined;
    draft.replace(row, { ...row, origin: row.origin ?? { data, isOneOff } });
  }
}
