import { type Schedule, isSameSchedule, lastDueTime, neverDue } from '../calendar/schedule.js';
import { type AttemptEnd, JobDraft } from './job-draft.js';
import type { JobLedger } from './job-ledger.js';
import {
  type AttemptOwner,
  type EntryId,
  type JobChange,
  type JobState,
  type StoredRow,
  isUnstartedDueTime,
} from './job-record.js';
import { type JobResponse, type TimedRequest, decideRequest } from './job-request.js';
import { settlePauses } from './pauses.js';
import { targetOf } from './record-name.js';
import { endReplacedRuns } from './replace-schedule.js';
import { longestRetryDelayMs } from './retry-delay.js';
import { reschedule } from './reschedule.js';

/**
 * If the leader's clock is at most this far behind the time up to which a job has been processed (`settledAt`), the job
 * waits. If it is further behind, the leader assumes that an earlier clock was wrong and rewinds the job.
 */
const correctionMs = 3_600_000;
/** The `catchUpMs` that a leader assumes when it replaces a schedule whose `@LeaderJob` method it lacks. */
export const unknownCatchUpMs = 60_000;
const forgetAfterMs = 30 * 86_400_000;

export interface JobPolicy {
  readonly catchUpMs: number;
  /**
   * How late a run may start if it became due while this leader was serving. `catchUpMs` applies to earlier due times.
   */
  readonly lateMsMax: number;
  readonly retries: number;
  readonly retryDelayMs: number;
  readonly retryDelayMaxMs?: number | undefined;
  readonly timeoutMs: number | undefined;
  readonly historyMax: number;
}

/** The settings that only a `@LeaderJob` handler has. */
export interface HandlerPolicy {
  /** How many of the handler's schedules may run at the same time in the whole group. */
  readonly concurrency: number;
  /**
   * True if `catchUpMs` is not set. A one-off run, and any run that has waited for a concurrency slot, then starts
   * however late it is.
   */
  readonly alwaysRunsOnce: boolean;
  /**
   * How many timed-out calls may keep running without counting towards `concurrency`. The simulator overrides the
   * default of `overrunsMaxOf` with it, in order to reach the limit with few schedules.
   */
  readonly overrunsMax?: number;
}

export interface DeclaredJob {
  readonly schedule: Schedule;
  readonly policy: JobPolicy;
  readonly handler?: HandlerPolicy | undefined;
  /** How long this leader has been able to run the job, by the monotonic clock. Undefined while it must not run it. */
  readonly servedMs: number | undefined;
  readonly isStopped: boolean;
}

export interface DecidingLeader {
  readonly ledger: JobLedger;
  /** The id of the log entry that will contain the leader's changes to the job records. */
  readonly entry: EntryId;
  readonly instance: string;
  readonly owner: AttemptOwner;
  /** The leader's wall clock time. */
  readonly now: number;
  /**
   * The time up to which the leader knows all requests, at most `now`. Later due times stay pending, because a request
   * that was stored before them may change them.
   */
  readonly knownThrough: number;
}

/** The inputs to `decideJob` that only the leader knows, because they are not in the replicated log. */
export interface JobInputs {
  readonly name: string;
  /** The job's declaration in this process. For a schedule, this is the declaration of its handler. */
  readonly declared: DeclaredJob | undefined;
  /** For a schedule, the state of its `@LeaderJob` handler, including earlier changes in the same log entry. */
  readonly handler: JobState | undefined;
  /** True if the leader runs a job of this name with `record: false`. */
  readonly isUnrecorded: boolean;
  /** How the attempt that is recorded as running has ended, if it has. */
  readonly ended: AttemptEnd | undefined;
  /** True if the method has not been called yet for the attempt that is recorded as running. */
  readonly isUncalled: boolean;
  /** The last instant at which the running attempt is known to have been running. */
  readonly runningAt: number;
  /** True if the job's method is still running in this process, even if the run already has a recorded outcome. */
  readonly isBusy: boolean;
  /** True if a call of the job's method in this process has timed out and has not settled. */
  readonly isOverrunning: boolean;
  /** True if the handler's concurrency limit allows this schedule to start a run. */
  readonly hasSlot: boolean;
  /** True if the group has fewer schedules than its limit, so another one may be added. */
  readonly hasRoom: boolean;
  /** Since when this decision has waited behind those for other records, or Infinity if it has not. */
  readonly queuedSince: number;
  /** The latest `lateFrom` that earlier leaders recorded for a schedule of the same handler, or 0. */
  readonly inheritedLateFrom: number;
  readonly requests: readonly TimedRequest[];
}

export interface JobDecision {
  /** The change to the job's record, or undefined if the record stays as it is. */
  readonly change: JobChange | undefined;
  /** The run that this decision starts, if any. The job's method must be called for it once the change is applied. */
  readonly started: StoredRow | undefined;
  readonly responses: readonly JobResponse[];
  /** True if a run is ready to start, but its handler has reached the concurrency limit. */
  readonly needsSlot: boolean;
  /** True if a run is ready to start, but a call that has timed out has not settled. */
  readonly isBlocked?: boolean;
  /** The time at which a run that has not started becomes too late to start. */
  readonly expiresAt?: number;
  /** How many waiting runs, retries and one-off runs were discarded because the job was paused. */
  readonly dropped?: number;
}

/** Decides what to record about one job now. All of the leader's earlier decisions must have been applied. */
export function decideJob(leader: DecidingLeader, inputs: JobInputs): JobDecision {
  const { ledger, now } = leader;
  const { name, declared, handler, requests } = inputs;
  const { id } = targetOf(name);
  const recorded = ledger.jobs.get(name);
  const draft = new JobDraft(recorded ?? { state: firstState(leader, inputs), history: [] }, now, handler);
  if (recorded === undefined && id === undefined && declared !== undefined) draft.follow(declared.schedule);

  draft.evaluate();
  if (draft.state.problem === undefined && now < draft.state.settledAt - correctionMs) draft.rewind();
  settlePauses(draft, { hasRequests: requests.length > 0 });
  // Requests apply to an attempt whose method has not been called as if it had not started. If they spare its run, the
  // same start is restored. A new one would wait for newer requests, and a steady stream of those would starve the run.
  const withdrawn = inputs.isUncalled && requests.length > 0 ? draft.running : undefined;
  if (withdrawn !== undefined) draft.endAttempt({ outcome: 'notCalled', endedAt: now }, name);
  settleAttempt(draft, inputs);
  if (id === undefined) takeOver(draft, leader, inputs);
  else if (draft.state.problem === undefined) endReplacedRuns(draft);
  if (declared !== undefined) adoptPolicy(draft, declared.policy);
  discountQueueTime(draft, leader, inputs);
  if (requests[0]?.storedAt === undefined) settleDueTimes(draft, leader, inputs);

  const context = {
    ledger,
    isDeclared: declared !== undefined,
    hasRoom: inputs.hasRoom,
    hasHandler: id !== undefined && (declared !== undefined || handler?.isHandler === true),
    catchUpMs: declared?.policy.catchUpMs ?? unknownCatchUpMs,
    isStopped: declared?.isStopped,
  };
  const responses = requests.map((request) => decideRequest(draft, request, context));
  if (withdrawn !== undefined) draft.restoreStart(withdrawn);
  settleDueTimes(draft, leader, inputs);
  const expiresAt = endLateRuns(draft, inputs);
  const ready = readyRow(draft, inputs);
  if (ready !== undefined && inputs.hasSlot && !inputs.isBusy)
    draft.start(ready, leader.instance, { owner: leader.owner, start: leader.entry });
  if (inputs.isOverrunning !== (draft.state.isOverrunning === true))
    draft.set({ isOverrunning: inputs.isOverrunning || undefined });
  if (id !== undefined) markRetirement(draft);

  const isRemoved =
    requests.some(({ kind }, offset) => kind === 'remove' && responses[offset]?.kind === 'recorded') ||
    (id !== undefined && declared === undefined && handler === undefined) ||
    (recorded === undefined && draft.state.isUnscheduled === true && draft.rows.length === 0) ||
    now >= recordExpiresAt(draft.state);
  const { rows, withdrawAfter, started, dropped } = draft;
  const state = isRemoved ? null : draft.state;
  const change = state === (recorded?.state ?? null) ? undefined : { name, state, rows, withdrawAfter };
  const needsSlot = ready !== undefined && !inputs.hasSlot && !inputs.isBusy;
  const isBlocked = ready !== undefined && inputs.isOverrunning;
  return { change, started, responses, needsSlot, isBlocked, expiresAt, dropped };
}

/** Returns a `@LeaderJob` handler's initial record. Its schedules need one even if the leader lacks the method. */
export function firstHandlerState(leader: DecidingLeader): JobState {
  return { ...blankState(leader.entry.term, leader.now), isHandler: true, absentSince: leader.now };
}

/** Returns the next time at which `decideJob` has work to do for this job without any other event, or Infinity. */
export function nextDecisionAt(state: JobState, now: number): number {
  const instants = [state.nextDueAt, recordExpiresAt(state), ...state.open.map(({ retryAt }) => retryAt)];
  return Math.min(...instants.map((instant) => (instant != null && instant > now ? instant : Infinity)));
}

/**
 * Returns when a record expires. A handler never expires automatically, because its schedules would be deleted with it.
 */
function recordExpiresAt({ retiredAt, absentSince, isHandler }: JobState): number {
  return (retiredAt ?? (isHandler ? undefined : absentSince) ?? Infinity) + forgetAfterMs;
}

/**
 * Returns the initial state for a name without a record. A name that is neither a declared job nor a handler starts in
 * the state of a removed schedule (`isUnscheduled`).
 */
function firstState(leader: DecidingLeader, { name, declared, requests }: JobInputs): JobState {
  const blank = blankState(leader.entry.term, leader.now, declared?.policy);
  if (targetOf(name).id === undefined) {
    if (declared !== undefined) return blank;
    if (requests.some(({ caller }) => caller?.declaresHandler)) return firstHandlerState(leader);
  }
  // A stored request may create the schedule as of an earlier time.
  return { ...blank, settledAt: 0, isUnscheduled: true, retiredAt: leader.now };
}

export function blankState(term: number, now: number, policy?: JobPolicy): JobState {
  const { retries = 0, retryDelayMs = 0, historyMax = 1 } = policy ?? {};
  const times = { schedule: neverDue, settledAt: now, nextDueAt: null };
  return { term, ...times, paused: false, open: [], retries, retryDelayMs, historyMax };
}

function settleAttempt(draft: JobDraft, { name, ended, runningAt, declared }: JobInputs): void {
  if (draft.running === undefined) return;
  // Record the due times that passed while the attempt was known to be running as missed. Later ones stay pending, so
  // that the newest is caught up if the attempt's process turns out to be dead. A one-off run stays pending too,
  // because a method may schedule its own next run.
  if (!draft.isOneOff)
    draft.miss(
      Math.min(runningAt, draft.now),
      draft.isPaused ? 'paused' : declared?.isStopped ? 'stopped' : 'still running',
    );
  if (ended !== undefined) draft.endAttempt(ended, name);
}

function takeOver(
  draft: JobDraft,
  { entry: { term }, now }: DecidingLeader,
  { declared, isUnrecorded }: JobInputs,
): void {
  if (declared !== undefined && draft.state.problem !== undefined) {
    draft.set({ data: undefined });
    draft.discardUnusable();
  }
  const { state } = draft;
  if (declared === undefined) {
    if (state.absentSince === undefined) draft.set({ absentSince: now });
    if (isUnrecorded && !state.ranUnrecorded) draft.set({ ranUnrecorded: true });
    return;
  }
  if (state.ranUnrecorded) draft.miss(now, 'another release or schedule led');
  if (!isSameSchedule(state.schedule, declared.schedule))
    reschedule(draft, declared.schedule, declared.isStopped ? -1 : declared.policy.catchUpMs);
  const isHandler = declared.handler && true;
  if (state.term !== term || state.absentSince !== undefined || state.isHandler !== isHandler)
    draft.set({ term, isHandler, absentSince: undefined, ranUnrecorded: undefined });
  if (declared.isStopped !== (state.isStopped === true)) draft.set({ isStopped: declared.isStopped || undefined });
  const concurrency = declared.handler?.concurrency;
  if (state.concurrency !== concurrency) draft.set({ concurrency });
  if (isHandler) draft.endWaiting(() => true, 'cancelled');
}

function adoptPolicy(draft: JobDraft, { retries, retryDelayMs, retryDelayMaxMs, historyMax }: JobPolicy): void {
  const { state } = draft;
  const isSame =
    state.retries === retries &&
    state.retryDelayMs === retryDelayMs &&
    state.retryDelayMaxMs === retryDelayMaxMs &&
    state.historyMax === historyMax;
  // A schedule that release 0.1.2 has stored may have `absentSince`, so that field is cleared too.
  if (isSame && state.absentSince === undefined) return;
  draft.set({ retries, retryDelayMs, retryDelayMaxMs, historyMax, absentSince: undefined });
  draft.endWaiting(({ attempt }) => attempt > retries, 'cancelled');
}

/** Keeps the time that a due run has spent in the leader's own queue from counting towards its lateness. */
function discountQueueTime(
  draft: JobDraft,
  { knownThrough }: DecidingLeader,
  { declared, queuedSince, inheritedLateFrom }: JobInputs,
): void {
  const { now, nextDueAt: first, state } = draft;
  if (declared?.servedMs === undefined || draft.isPaused || state.problem !== undefined) return;
  // A handler's queue is in due order. A run that an earlier leader left in it is therefore no later than the last run
  // that the leader took from it.
  if (draft.lateFrom(first) < inheritedLateFrom && state.open.length === 0) draft.set({ lateFrom: inheritedLateFrom });
  if (queuedSince >= now) return;
  const expiring = declared.handler?.alwaysRunsOnce ? undefined : state.open.find(isUnstartedDueTime);
  const dueAt = first <= knownThrough ? lastDueTime(draft.calendar, { first, through: knownThrough }) : expiring?.dueAt;
  if (dueAt === undefined) return;
  const lateFrom = draft.lateFrom(dueAt);
  const queuedMs = Math.min(now - Math.max(queuedSince, lateFrom), Math.round(declared.servedMs));
  if (queuedMs > 0) draft.set({ lateFrom: lateFrom + queuedMs });
}

/** Accounts for the due times that have passed. At most the newest one runs, and the others are recorded as missed. */
function settleDueTimes(draft: JobDraft, { knownThrough }: DecidingLeader, { declared, isBusy }: JobInputs): void {
  const { now } = draft;
  if (declared?.servedMs === undefined || draft.state.problem !== undefined || draft.nextDueAt > knownThrough) return;
  const { isHeld, isOneOff } = draft;
  if (draft.isPaused && !(isHeld && draft.isOnce)) {
    draft.missPaused(knownThrough);
    return draft.miss(knownThrough, 'paused');
  }
  if (declared.isStopped && !isHeld) return draft.miss(knownThrough, 'stopped');
  if (isBusy && !isOneOff && !isHeld) return draft.miss(knownThrough, 'still running');
  if (draft.running !== undefined) return;
  // A one-off run waits until the previous run has no retries left. The previous run's method may have scheduled it,
  // and a retry would schedule it again, which would repeat it or overwrite the follow-up run that it has scheduled.
  if (isOneOff && draft.state.open.some(({ key, attempt }) => key === undefined && attempt > 0)) return;
  const servingSince = Math.round(now - declared.servedMs);
  const newest = lastDueTime(draft.calendar, { first: draft.nextDueAt, through: knownThrough });
  const { catchUpMs, lateMsMax } = declared.policy;
  const hasNoLimit = isHeld || (isOneOff && declared.handler?.alwaysRunsOnce === true);
  const isInTime = hasNoLimit || now - draft.lateFrom(newest) <= (newest < servingSince ? catchUpMs : lateMsMax);
  const missedThrough = isInTime ? newest - 1 : newest;
  draft.miss(Math.min(missedThrough, servingSince - 1), 'no leader');
  draft.miss(missedThrough, 'too late');
  const dueAt = isInTime ? draft.takeNextDueTime() : undefined;
  if (dueAt !== undefined) draft.enqueue({ dueAt });
}

/** Ends the scheduled runs that may no longer start. Returns the time at which the next one will be too late. */
function endLateRuns(draft: JobDraft, { declared }: JobInputs): number {
  if (declared?.servedMs === undefined || draft.isPaused || draft.state.problem !== undefined) return Infinity;
  if (declared.isStopped) draft.endWaiting(isUnstartedDueTime, 'stopped');
  if (declared.handler?.alwaysRunsOnce) return Infinity;
  const expiryOf = (row: StoredRow): number =>
    isUnstartedDueTime(row) ? draft.lateFrom(row.dueAt) + declared.policy.lateMsMax + 1 : Infinity;
  draft.endWaiting((row) => expiryOf(row) <= draft.now, 'too late');
  return Math.min(...draft.state.open.map(expiryOf));
}

/** Returns the run to start next. A scheduled run takes precedence over manually requested runs and their retries. */
function readyRow(draft: JobDraft, { declared }: JobInputs): StoredRow | undefined {
  const { now } = draft;
  if (declared?.servedMs === undefined || draft.running !== undefined) return undefined;
  if (draft.isHeld || draft.state.problem !== undefined) return undefined;
  // A retry time that was set by a clock running ahead is capped at one retry delay from now.
  for (const row of draft.state.open) {
    const latest = now + longestRetryDelayMs(draft.state, row.attempt);
    if ((row.retryAt ?? now) > latest) draft.replace(row, { ...row, retryAt: latest });
  }
  return draft.state.open.find(isUnstartedDueTime) ?? draft.state.open.find(({ retryAt = now }) => retryAt <= now);
}

function markRetirement(draft: JobDraft): void {
  const { nextDueAt, open, retiredAt, problem } = draft.state;
  const isRetired = nextDueAt === null && open.length === 0 && problem === undefined;
  if (isRetired !== (retiredAt !== undefined)) draft.set({ retiredAt: isRetired ? draft.now : undefined });
}
