import type { RecordedJob } from './core/job-ledger.js';
import { type JobState, runningRowOf } from './core/job-record.js';
import type { JobCondition, WaitReason } from './job-views.js';
import { needsAttention } from './needs-attention.js';

/**
 * How long a finished one-off run counts as failing. It has no next run that could end the failure, and its record is
 * kept for weeks, during which it would hide new failures behind an alert that is already firing.
 */
const finishedFailingMs = 86_400_000;

export const jobConditions: readonly JobCondition[] = ['failing', 'failedEarlier', 'running', 'waiting', 'paused'];

export interface Wait {
  readonly reason: WaitReason;
  readonly since: number;
}

export type Conditions = Readonly<Record<JobCondition, boolean>> & { readonly wait: Wait | undefined };

/**
 * Classifies a job or a schedule. The counts, the filters, the page and the metrics all derive from this function.
 *
 * @param handler - The state of the handler, if the record is one of its schedules.
 */
export function conditionsOf({ state, history }: RecordedJob, handler: JobState | undefined, now: number): Conditions {
  const running = runningRowOf(state) !== undefined;
  // A removed schedule can still count as running, because its last attempt occupies a concurrency slot.
  const exists = state.isUnscheduled !== true;
  const hasProblem = exists && state.problem !== undefined;
  const hasFailed = exists && needsAttention(history.at(-1));
  const failedEarlier = hasFailed && !hasProblem && now - (state.retiredAt ?? now) > finishedFailingMs;
  const wait = running || !exists || hasProblem ? undefined : waitOf(state, handler, now);
  return {
    failing: hasProblem || (hasFailed && !failedEarlier),
    failedEarlier,
    running,
    waiting: wait !== undefined,
    paused: exists && (state.paused || handler?.paused === true),
    wait,
  };
}

/** Whether the job's pause keeps waiting runs (`hold`). A schedule's own pause overrides its handler's. */
export function isHeld(state: JobState, handler: JobState | undefined): boolean {
  const pausing = state.paused ? state : handler;
  return pausing?.paused === true && pausing.isHeld === true;
}

function waitOf(state: JobState, handler: JobState | undefined, now: number): Wait | undefined {
  // An overdue run is not recorded until a leader that has the job sees it, so the job may have been waiting since
  // `nextDueAt`. That time counts only if the job has no unfinished run.
  let since = state.open.length > 0 || (handler ?? state).isStopped ? Infinity : (state.nextDueAt ?? Infinity);
  if (since > now && state.open.length === 0) return undefined;
  let retrySince = Infinity;
  for (const { dueAt, retryAt, endedAt = now } of state.open)
    if (retryAt !== undefined && retryAt > now) retrySince = Math.min(retrySince, endedAt);
    else since = Math.min(since, retryAt ?? dueAt, now);
  const isDue = since <= now;
  if (!isDue) since = retrySince;
  if (state.paused || handler?.paused) return isHeld(state, handler) ? { reason: 'pause', since } : undefined;
  if (!isDue) return { reason: 'retryDelay', since };
  return { reason: state.isOverrunning ? 'timedOutCall' : 'start', since };
}
