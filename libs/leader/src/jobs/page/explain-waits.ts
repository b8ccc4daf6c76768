import type { JobStatus, WaitReason } from '../job-views.js';
import { countOf, numberOf } from './formats.js';

interface WaitContext {
  readonly hasLeader: boolean;
  /** The status of the job whose run is waiting. For a schedule created at run time, that of its `@LeaderJob`. */
  readonly job: JobStatus;
}

/** Returns the text that follows the word "waiting" on the jobs page, such as "until the next retry". */
export function explainWait(reason: WaitReason, { hasLeader, job: { isOnLeader, schedules } }: WaitContext): string {
  if (reason === 'pause') return 'held by a pause';
  if (reason === 'retryDelay') return 'until the next retry';
  if (!hasLeader) return 'because there is no leader';
  if (!isOnLeader) return `because the leader does not have this ${schedules === undefined ? 'job' : 'handler'}`;
  if (reason === 'timedOutCall') return 'because an earlier call timed out and is still running';
  const { running = 0, overrunning = 0, concurrency = null } = schedules ?? {};
  if (concurrency !== null && running >= concurrency)
    return concurrency === 1 ? 'because the only slot is busy' : `because all ${numberOf(concurrency)} slots are busy`;
  if (overrunning > 0) return `for a slot, while ${describeOverruns(overrunning)}`;
  return running > 0 ? 'for a slot' : 'for the leader to start the run';
}

export function describeOverruns(count: number): string {
  return `${countOf(count, 'timed-out call')} ${count === 1 ? 'is' : 'are'} still running`;
}
