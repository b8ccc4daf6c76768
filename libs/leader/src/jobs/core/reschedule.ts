import { type Schedule, calendarOf, lastCommonDueTime } from '../calendar/schedule.js';
import type { JobDraft } from './job-draft.js';

/**
 * Switches a job to a new schedule. Runs of the old schedule that are due but not yet queued are recorded as missed.
 * The newest of them that also matches the new schedule still runs, provided it is at most `catchUpMs` late.
 */
export function reschedule(draft: JobDraft, schedule: Schedule, catchUpMs: number): void {
  const { now } = draft;
  const reason = draft.handler === undefined ? 'another release or schedule led' : 'cancelled';
  if (draft.isOnce && draft.isHeld) draft.miss(now, 'cancelled');
  const common = draft.isPaused ? undefined : commonDueTime(draft, schedule, now - catchUpMs);
  if (common !== undefined) draft.miss(common - 1, 'no leader');
  const dueAt = common === undefined ? undefined : draft.takeNextDueTime();
  draft.miss(now, draft.isPaused ? 'paused' : reason);
  if (dueAt !== undefined) draft.enqueue({ dueAt });
  draft.follow(schedule);
}

function commonDueTime(draft: JobDraft, schedule: Schedule, earliest: number): number | undefined {
  if (schedule.kind !== 'cron' || draft.nextDueAt > draft.now) return undefined;
  const from = Math.max(draft.nextDueAt, earliest);
  return lastCommonDueTime([draft.calendar, calendarOf(schedule, from)], { from, through: draft.now });
}
