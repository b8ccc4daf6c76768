import { type Schedule, isSameSchedule, lastDueTime } from '../calendar/schedule.js';
import { type AttemptEnd, JobDraft } from './job-draft.js';
import type { JobLedger, RecordedJob } from './job-ledger.js';
import type { JobChange, StoredRow } from './job-record.js';
import { type JobAnswer, type JobRequest, decideRequest } from './job-request.js';

/** A clock that is less behind what is settled waits. One that is further behind corrects an earlier, wrong one. */
const correctionMs = 3_600_000;
const forgetAfterMs = 30 * 86_400_000;

export interface JobPolicy {
  readonly catchUpMs: number;
  /** How late a time may start that fell into this leader's service. */
  readonly lateMsMax: number;
  readonly retries: number;
  readonly retryDelayMs: number;
  readonly timeoutMs: number | undefined;
  readonly historyMax: number;
}

/** A job as this process has it at present. */
export interface DeclaredJob {
  readonly schedule: Schedule;
  readonly policy: JobPolicy;
  /** For how long it has been served, by the monotonic clock; undefined while the method must not be called. */
  readonly servedMs: number | undefined;
  readonly isStopped: boolean;
  /** A call of the method has not settled, whatever its row says. */
  readonly isBusy: boolean;
}

export interface DecidingLeader {
  readonly ledger: JobLedger;
  readonly term: number;
  readonly instance: string;
  /** Its wall clock. */
  readonly now: number;
}

/** What a leader knows about a job that the log does not. */
export interface JobNews {
  readonly name: string;
  readonly declared: DeclaredJob | undefined;
  readonly ended: AttemptEnd | undefined;
  readonly requests: readonly JobRequest[];
}

export interface JobDecision {
  readonly change: JobChange;
  /** Whose method is to be called once the change is applied. */
  readonly started: StoredRow | undefined;
  readonly answers: readonly JobAnswer[];
}

/** What is to be recorded about one job now; undefined: nothing. All of the leader's earlier decisions are applied. */
export function decideJob(
  leader: DecidingLeader,
  { name, declared, ended, requests }: JobNews,
): JobDecision | undefined {
  const { ledger, term, now } = leader;
  const recorded = ledger.jobs.get(name);
  const draft = recorded === undefined ? declared && firstDraft(leader, declared) : new JobDraft(recorded, now);
  if (draft === undefined) return undefined;

  if (now < draft.state.settledAt - correctionMs) draft.rewind();
  if (draft.state.term !== term) draft.endAttempt({ outcome: 'interrupted', endedAt: now });
  if (ended !== undefined) draft.endAttempt(ended);
  if (declared !== undefined) takeOver(draft, leader, declared);
  else if (draft.state.absentSince === undefined) draft.set({ absentSince: now });
  const answers = requests.map((request) => decideRequest(draft, request, ledger));
  if (declared?.servedMs !== undefined) {
    settleDueTimes(draft, leader, declared, Math.round(now - declared.servedMs));
    if (draft.running === undefined && !declared.isBusy) startWaiting(draft, leader);
  }

  const { rows, withdrawAfter, started } = draft;
  const state = now - (draft.state.absentSince ?? now) >= forgetAfterMs ? null : draft.state;
  // Also an answer that changes nothing goes through the log: a leader that was deposed must not give it.
  if (state === recorded?.state && answers.length === 0) return undefined;
  return { change: { name, state, rows, withdrawAfter }, started, answers };
}

/** When time alone gives `decideJob` something to do next. */
export function nextDecisionAt({ state }: RecordedJob, now: number): number {
  const ahead = (instant: number | null | undefined): number => (instant != null && instant > now ? instant : Infinity);
  return state.open.reduce((first, { retryAt }) => Math.min(first, ahead(retryAt)), ahead(state.nextDueAt));
}

function firstDraft({ term, now }: DecidingLeader, { schedule, policy }: DeclaredJob): JobDraft {
  const { retries, retryDelayMs, historyMax } = policy;
  const state = { term, schedule, retries, retryDelayMs, historyMax, settledAt: now, nextDueAt: null };
  const draft = new JobDraft({ state: { ...state, paused: false, open: [] }, history: [] }, now);
  draft.follow(schedule);
  return draft;
}

/**
 * Each leader marks its jobs with its term, so the next one can tell whether somebody led without a record:
 *
 * 1. A records in term 4, and hands over to B, of an earlier release.
 * 2. B runs the nightly job at 03:00 in term 5, and writes nothing.
 * 3. A leads at 03:00:30. If it caught 03:00 up, the job would run twice.
 */
function takeOver(draft: JobDraft, { ledger, term, now }: DecidingLeader, { schedule, policy }: DeclaredJob): void {
  const isRescheduled = !isSameSchedule(draft.state.schedule, schedule);
  if (draft.state.term === term && !isRescheduled) return;
  if (isRescheduled || draft.state.term !== ledger.previousTerm) draft.miss(now, 'another release or schedule led');
  if (isRescheduled) draft.follow(schedule);
  const { retries, retryDelayMs, historyMax } = policy;
  draft.set({ term, retries, retryDelayMs, historyMax, absentSince: undefined });
  draft.endWaiting(({ attempt }) => attempt > retries);
}

/** Of the times that have come, at most the newest runs. */
function settleDueTimes(draft: JobDraft, leader: DecidingLeader, job: DeclaredJob, servingSince: number): void {
  const { now, instance } = leader;
  if (draft.nextDueAt > now) return;
  if (draft.state.paused) return draft.miss(now, 'paused');
  if (job.isStopped) return draft.miss(now, 'stopped');
  if (draft.running !== undefined || job.isBusy) return draft.miss(now, 'still running');
  const newest = lastDueTime(draft.calendar, { first: draft.nextDueAt, through: now });
  const isInTime = now - newest <= (newest < servingSince ? job.policy.catchUpMs : job.policy.lateMsMax);
  const missedThrough = isInTime ? newest - 1 : newest;
  draft.miss(Math.min(missedThrough, servingSince - 1), 'no leader');
  draft.miss(missedThrough, 'too late');
  if (isInTime) draft.startNextDueTime(instance);
}

function startWaiting(draft: JobDraft, { now, instance }: DecidingLeader): void {
  // A clock that was ahead must not put a retry off by more than its delay.
  const latest = now + draft.state.retryDelayMs;
  for (const row of draft.state.open)
    if ((row.retryAt ?? now) > latest) draft.replace(row, { ...row, retryAt: latest });
  const ready = draft.state.open.find(({ retryAt = now }) => retryAt <= now);
  if (ready !== undefined) draft.start(ready, instance);
}
