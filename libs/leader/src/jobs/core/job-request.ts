import { type Schedule, lastDueTime } from '../calendar/schedule.js';
import type { JobDraft } from './job-draft.js';
import type { JobLedger } from './job-ledger.js';
import type { StoredRow } from './job-record.js';
import { pause, resume } from './pauses.js';
import { type JobTarget, recordName } from './record-name.js';
import { changesDueTimes, removeSchedule, replaceSchedule } from './replace-schedule.js';
import { startedRunProblem } from './started-once.js';

/**
 * The maximum number of unfinished runs of one job. It is low because every log entry that updates the job repeats all
 * of its unfinished runs.
 */
const openRowsMax = 16;
/** How far a caller's clock may be ahead of another instance's, for a run that the caller considers due. */
export const clockSkewMsMax = 60_000;

interface RunRequest {
  readonly kind: 'run';
  readonly key: string;
  readonly dueAt?: number | undefined;
  readonly trace?: StoredRow['trace'];
}

/**
 * A request to cancel a run. It identifies the run by due time and key, so that a repeated request cannot cancel a
 * later run.
 */
interface CancelRequest {
  readonly kind: 'cancel';
  readonly dueAt: number;
  readonly key?: string | undefined;
}

interface ScheduleRequest {
  readonly kind: 'schedule';
  readonly schedule: Schedule;
  /** The schedule's payload, as JSON. */
  readonly data?: string | undefined;
}

interface PauseRequest {
  readonly kind: 'pause';
  /**
   * If set, queued runs and one-off runs are postponed until the job is resumed. A stored or forwarded request without
   * it drops them, in every release, so the default of `LeaderJobs.pause` is applied by the caller.
   */
  readonly hold?: true | undefined;
}

/** What the process that sent a job request knows about the job. The leader uses it as a hint. */
export interface JobCaller {
  /** Set if the calling process has a `@LeaderJob` handler with the job's name. */
  readonly declaresHandler?: true | undefined;
  /** Set if the calling process was running the job or schedule that the request refers to. */
  readonly isRunning?: true | undefined;
  /** Set if the request was written to the inbox, with or without a transaction, so its caller awaits no response. */
  readonly isInTransaction?: true | undefined;
}

/** A request to change a job. Every kind is safe to repeat if its response was lost. */
export type JobRequest = JobTarget & { readonly caller?: JobCaller | undefined } & (
    RunRequest | CancelRequest | ScheduleRequest | PauseRequest | { readonly kind: 'resume' | 'unschedule' | 'remove' }
  );

/** A request as the leader applies it. `storedAt` is when it was stored in the `RequestLog`, if it was. */
export type TimedRequest = JobRequest & { readonly storedAt?: number | undefined };

type RejectionReason =
  'unknown' | 'paused' | 'tooManyWaiting' | 'tooManySchedules' | 'needsId' | 'declared' | 'notLeader';

export type JobResponse =
  | { readonly kind: 'recorded'; readonly dueAt: number; readonly replayed: boolean }
  | { readonly kind: 'refused'; readonly why: RejectionReason }
  /** The leader cannot interpret a stored request, or the request conflicts with a run that has started. */
  | { readonly kind: 'invalid'; readonly problem: string }
  /** The outcome is unknown, because the term ended or the request timed out while its entry was in flight. */
  | { readonly kind: 'indeterminate' };

/** The leader's response to a job request that it has recorded in the replicated log. */
export interface JobReceipt {
  /** The request's entry is at or before this log index. */
  readonly index: number;
  readonly dueAt: number;
  /**
   * True if the request changed nothing, because its idempotency key was already known or there was nothing to cancel
   * or unschedule.
   */
  readonly replayed: boolean;
}

export interface RequestContext {
  readonly ledger: Pick<JobLedger, 'coverage' | 'dueAtOf'>;
  /** Whether the leader's code declares the method that runs the job. */
  readonly isDeclared: boolean;
  /** Whether the request is for a schedule created at run time, whose `@LeaderJob` handler is known. */
  readonly hasHandler: boolean;
  /** Whether another job schedule can be created without exceeding `jobs.schedulesMax`. */
  readonly hasRoom: boolean;
  readonly catchUpMs: number;
  /** Whether the job is disabled or stopped in the leader's code. */
  readonly isStopped?: boolean | undefined;
}

/**
 * Applies a request to `draft`, the leader's working copy of the job's state. The response is valid once that change is
 * applied from the log. For an accepted `remove` request, `decideJob` deletes the job.
 *
 * A stored request takes effect at the time at which it was stored. That time comes from the caller's clock, so it is
 * kept between what the job has already recorded and the present.
 */
export function decideRequest(draft: JobDraft, request: TimedRequest, context: RequestContext): JobResponse {
  if (request.storedAt === undefined) return applyRequest(draft, request, context);
  const { now, state, handler } = draft;
  const recordedTimes = [state, handler].flatMap((each) => [each?.pausedAt ?? 0, each?.resumedAt ?? 0]);
  const settledAt = state.problem === undefined && !state.isHandler ? state.settledAt : 0;
  draft.now = Math.min(now, Math.max(request.storedAt, settledAt, ...recordedTimes));
  settleEarlierTimes(draft, context);
  const response = applyRequest(draft, request, { ...context, catchUpMs: context.catchUpMs - (now - draft.now) });
  draft.now = now;
  return response;
}

/** Records the due times before a stored request. The newest stays pending, because it may still be caught up. */
function settleEarlierTimes(draft: JobDraft, { isStopped }: RequestContext): void {
  if (draft.isPaused) draft.missPaused();
  if (draft.state.problem !== undefined || draft.nextDueAt > draft.now) return;
  const newest = lastDueTime(draft.calendar, { first: draft.nextDueAt, through: draft.now });
  draft.miss(newest - 1, isStopped ? 'stopped' : 'no leader');
}

function applyRequest(draft: JobDraft, request: JobRequest, context: RequestContext): JobResponse {
  if (request.kind === 'schedule') return schedule(draft, request, context);
  if (request.kind === 'unschedule') return unschedule(draft);
  if (request.kind === 'cancel') return cancel(draft, request);
  if (draft.state.isUnscheduled) return rejected('unknown');
  if (request.kind === 'run') return run(draft, request, context);
  if (request.kind === 'remove') {
    const isOffered = context.ledger.coverage?.lacks.includes(request.job) === true;
    return context.isDeclared || isOffered ? rejected('declared') : recorded(draft);
  }
  if (request.kind === 'pause') pause(draft, request.hold);
  else resume(draft);
  return recorded(draft);
}

function run(draft: JobDraft, request: RunRequest & JobRequest, { ledger, isDeclared }: RequestContext): JobResponse {
  const { state } = draft;
  const { key, trace, dueAt = draft.now } = request;
  const earlier =
    ledger.dueAtOf({ job: recordName(request), key }) ??
    [...state.open, ...draft.rows].find((row) => row.key === key)?.dueAt;
  if (earlier !== undefined) return { kind: 'recorded', dueAt: earlier, replayed: true };
  if (state.isHandler) return rejected('needsId');
  if (!isDeclared && !(request.id !== undefined && request.caller?.declaresHandler)) return rejected('unknown');
  if (draft.isPaused) return rejected('paused');
  if (state.open.length >= openRowsMax) return rejected('tooManyWaiting');
  draft.enqueue({ dueAt, key, trace });
  return { kind: 'recorded', dueAt, replayed: false };
}

function cancel(draft: JobDraft, { dueAt, key }: CancelRequest): JobResponse {
  const row = draft.state.open.find((each) => each.dueAt === dueAt && each.key === key);
  if (row === undefined) return recorded(draft, { replayed: key !== undefined || !cancelDueTime(draft, dueAt) });
  if (row.outcome === 'running' && row.ownership !== undefined)
    draft.replace(row, { ...row, ownership: { ...row.ownership, isCancelled: true } });
  else draft.endWaiting((each) => each === row, 'cancelled');
  return recorded(draft);
}

/** Cancels a run that is due, but has no row yet. Returns false if there is no such run. */
function cancelDueTime(draft: JobDraft, dueAt: number): boolean {
  const isDue = draft.nextDueAt <= dueAt && dueAt <= draft.now + (draft.isOnce ? clockSkewMsMax : 0);
  if (!isDue || draft.state.problem !== undefined || draft.calendar.next(dueAt - 1) !== dueAt) return false;
  draft.miss(dueAt - 1, 'no leader');
  draft.miss(dueAt, 'cancelled');
  return true;
}

function schedule(draft: JobDraft, request: ScheduleRequest & JobRequest, context: RequestContext): JobResponse {
  const { schedule: next, data, caller } = request;
  if (!context.hasHandler && !caller?.declaresHandler) return rejected('unknown');
  const problem = startedRunProblem(draft.current, request);
  if (problem !== undefined && caller?.isInTransaction && next.kind === 'once') {
    draft.rows.push({ dueAt: next.at, outcome: 'missed', attempt: 0, reason: 'data came too late' });
    // Rows are recorded only with a new state.
    draft.set({});
  }
  if (problem !== undefined) return { kind: 'invalid', problem };
  const needsRoom = draft.state.retiredAt !== undefined && changesDueTimes(draft, next);
  // The caller of a row in the inbox cannot be told of a rejection, so it has checked the limit instead.
  if (needsRoom && !context.hasRoom && !caller?.isInTransaction) return rejected('tooManySchedules');
  replaceSchedule(draft, { schedule: next, data, isOwn: caller?.isRunning === true, catchUpMs: context.catchUpMs });
  return recorded(draft);
}

function unschedule(draft: JobDraft): JobResponse {
  if (draft.state.isUnscheduled) return recorded(draft, { replayed: true });
  removeSchedule(draft);
  return recorded(draft);
}

function recorded({ now }: JobDraft, { replayed = false } = {}): JobResponse {
  return { kind: 'recorded', dueAt: now, replayed };
}

function rejected(why: RejectionReason): JobResponse {
  return { kind: 'refused', why };
}
