import type { RecordedJob } from './core/job-ledger.js';
import { type JobState, runningRowOf } from './core/job-record.js';
import { lastOutcomeOf } from './core/last-outcome.js';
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
 * Computes the status flags of a job or schedule, such as `running`. Job counts, filters, metrics and the status page
 * all use this function.
 *
 * @param handler - For a schedule, the state of the job handler that it runs.
 */
export function conditionsOf({ state, history }: RecordedJob, handler: JobState | undefined, now: number): Conditions {
  const running = runningRowOf(state) !== undefined;
  // A removed schedule can still count as running, because its last attempt occupies a concurrency slot.
  const exists = state.isUnscheduled !== true;
  const hasProblem = exists && state.problem !== undefined;
  const hasFailed = exists && needsAttention(lastOutcomeOf(history));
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

/** Whether a schedule appears in lists. A removed one does until its running attempt has ended. */
export function isListed(state: JobState): boolean {
  return state.isUnscheduled !== true || runningRowOf(state) !== undefined;
}

/**
 * Whether the job is paused with the `hold` option, which keeps waiting runs and one-off runs until it is resumed. For
 * a schedule that is not paused itself, the pause of its `handler` (the method that it runs) applies.
 */
export function isHeld(state: JobState, handler: JobState | undefined): boolean {
  const pausing = state.paused ? state : handler;
  return pausing?.paused === true && pausing.isHeld === true;
}

function waitOf(state: JobState, handler: JobState | undefined, now: number): Wait | undefined {
  // An overdue run is recorded only once a leader whose code declares the job notices it. So if no unfinished run is
  // recorded, the job counts as waiting since `nextDueAt`.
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
