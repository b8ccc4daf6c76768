import { type Calendar, type Schedule, calendarOf, lastDueTime, neverDue } from '../calendar/schedule.js';
import type { JobOutcome, MissedReason } from '../job-views.js';
import { failureDetails } from './failure-details.js';
import type { RecordedJob } from './job-ledger.js';
import { type JobState, type Ownership, type StoredRow, isUnstartedDueTime, runningRowOf } from './job-record.js';
import { isInstant, isUsableRow, recordProblem } from './record-problem.js';
import { retryDelayMsOf } from './retry-delay.js';
import { type Span, spanFrom, withRun } from './run-spans.js';

/** If more runs than this are missed at a time, they share one history row, so an outage cannot fill the history. */
const missedRowsMax = 10;
/**
 * The maximum number of missed due times that are counted for one history row. It bounds the work of a leader that
 * finds years of missed times.
 */
const countedMax = 1000;
/** How many one-off runs a schedule remembers apart from its history. Every change of the schedule repeats them. */
const ranOnceMax = 8;

export interface AttemptEnd {
  /**
   * `notCalled` means that the attempt's start was committed, but its process had stopped serving as leader by then and
   * never called the job's method.
   */
  readonly outcome: Exclude<JobOutcome, 'missed'> | 'notCalled';
  readonly endedAt: number;
  readonly error?: string | undefined;
  readonly stack?: string | undefined;
  /** Set if the method threw `NonRetryableError`. */
  readonly isFinal?: true | undefined;
}

/**
 * A mutable copy of a job's state, in which the leader prepares its next change. No method skips a scheduled run
 * without recording it in the job's history.
 */
export class JobDraft {
  state: JobState;
  readonly rows: StoredRow[] = [];
  withdrawAfter: number | undefined;
  started: StoredRow | undefined;
  /** How many waiting runs, retries and one-off runs were discarded because the job was paused. */
  dropped = 0;

  /**
   * @param now - The time at which changes take effect. It lies in the past while a stored request is applied.
   * @param handler - For a schedule created at run time, the state of the `@LeaderJob` method that it runs.
   */
  constructor(
    private readonly recorded: RecordedJob,
    public now: number,
    readonly handler?: JobState,
  ) {
    this.state = recorded.state;
  }

  /** The record as it would be with the changes so far. */
  get current(): RecordedJob {
    return { state: this.state, history: [...this.recorded.history, ...this.rows] };
  }

  get running(): StoredRow | undefined {
    return runningRowOf(this.state);
  }

  get isPaused(): boolean {
    return this.state.paused || this.handler?.paused === true;
  }

  /**
   * Whether the job is paused with the `hold` option, which keeps waiting runs and one-off runs until it is resumed. A
   * schedule's own pause takes precedence over that of its `@LeaderJob` handler.
   */
  get isHeld(): boolean {
    return this.isPaused && (this.state.paused ? this.state : this.handler)?.isHeld === true;
  }

  /** Whether this is a single run that was scheduled for a `@LeaderJob` method, rather than a recurring schedule. */
  get isOneOff(): boolean {
    return this.handler !== undefined && this.isOnce;
  }

  get isOnce(): boolean {
    return (this.state.schedule as Schedule | null)?.kind === 'once';
  }

  /** Returns the time from which a run counts as late: its due time, unless a pause or the leader's queue held it. */
  lateFrom(dueAt: number): number {
    return Math.max(dueAt, this.state.lateFrom ?? 0, this.state.heldUntil ?? 0, this.handler?.heldUntil ?? 0);
  }

  /** Whether the history records the due time `at` as missed, and no run exists for it. */
  wasMissed(at: number): boolean {
    const rows = [...this.recorded.history, ...this.rows, ...this.state.open];
    const own = rows.filter(
      ({ dueAt, key, reason }) => dueAt === at && key === undefined && reason !== 'data came too late',
    );
    return own.length > 0 && own.every(({ outcome }) => outcome === 'missed');
  }

  get nextDueAt(): number {
    return this.state.nextDueAt ?? Infinity;
  }

  get calendar(): Calendar {
    return calendarOf(this.state.schedule, this.nextDueAt);
  }

  set(fields: Partial<JobState>): void {
    this.state = { ...this.state, ...fields };
  }

  /** Updates `problem`, the reason why the job cannot run, such as an unknown time zone. Due runs wait meanwhile. */
  evaluate(): void {
    const problem = recordProblem(this.state);
    if (problem === this.state.problem) return;
    this.set({ problem });
    // Recompute the next due time: an earlier leader may have failed to, for example on a time zone unknown to it.
    if (problem === undefined && this.state.schedule.kind === 'cron') this.settle(this.state.settledAt);
  }

  /** Discards the invalid parts of a job record (see `recordProblem`) before its schedule is replaced. */
  discardUnusable(): void {
    if (this.state.problem === undefined) return;
    this.endWaiting((row) => !isUsableRow(row), 'cancelled');
    const { nextDueAt: dueAt } = this.state;
    this.set({ problem: undefined });
    if (recordProblem(this.state) === undefined) return;
    if (isInstant(dueAt) && dueAt <= this.now)
      this.rows.push({ dueAt, outcome: 'missed', attempt: 0, reason: 'cancelled' });
    this.set({ schedule: neverDue, settledAt: this.now, nextDueAt: null, ran: undefined });
  }

  /** Switches the job to the given schedule. Times in that schedule that have already passed cause no runs. */
  follow(schedule: Schedule): void {
    this.set({ schedule });
    this.settle(Math.max(this.now, this.state.settledAt), calendarOf(schedule, this.now));
  }

  /** Makes the job due once at the given time, even if that time has passed. */
  followOnce(at: number): void {
    this.set({ schedule: { kind: 'once', at }, ran: undefined, lateFrom: undefined });
    this.settle(Math.min(this.now, at - 1));
    if (this.isPaused) this.miss(this.now, 'paused');
  }

  /**
   * Moves `settledAt`, the time up to which scheduled runs have been processed, from the future back to the present. It
   * assumes that the current clock is right, and that the clock that set `settledAt` was ahead.
   */
  rewind(): void {
    const { now } = this;
    this.withdrawAfter = now;
    this.settle(now);
    this.set({ lateFrom: undefined });
    if ((this.state.lastSuccessAt ?? now) > now) this.set({ lastSuccessAt: now });
  }

  /**
   * Records in the job's history that the runs due up to and including `through` were missed, unless they are already
   * recorded. If the job is paused with the `hold` option, a one-off run stays pending instead.
   */
  miss(through: number, reason: MissedReason): void {
    if (!(reason === 'paused' && this.isHeld && this.isOnce)) this.missAll(through, reason);
  }

  /** Records the due times of the current pause as missed. */
  missPaused(through = this.now): void {
    if (!(this.isHeld && this.isOnce)) this.missBetween(this.pausedSince, through);
  }

  /**
   * Records the due times of a pause as missed. Earlier due times found no leader. If the pause has no due time that
   * supersedes them, they stay pending, so that the newest can be caught up.
   */
  missBetween(from: number, until: number): void {
    if (this.state.problem !== undefined || this.nextDueAt > until) return;
    const began = Math.min(from, this.pausedSince);
    if (this.nextDueAt <= began && this.calendar.next(began) > until) return;
    this.missAll(began, 'no leader');
    this.missAll(until, 'paused');
  }

  /**
   * Advances past the next due time and returns it for the caller to enqueue. Returns undefined if the job already ran
   * for that time before the clock was set back.
   */
  takeNextDueTime(): number | undefined {
    const { nextDueAt: dueAt, calendar } = this;
    this.endSuperseded();
    this.settle(dueAt);
    if (this.firstRunsFrom(dueAt)[0] <= dueAt) return undefined;
    this.set({ ran: withRun(dueAt, calendar, this.state.ran) });
    return dueAt;
  }

  enqueue(run: Pick<StoredRow, 'dueAt' | 'key' | 'trace'>): StoredRow {
    const row: StoredRow = { ...run, outcome: 'waiting', attempt: 0 };
    this.set({ open: [...this.state.open, row] });
    return row;
  }

  start(row: StoredRow, instance: string, by: Pick<Ownership, 'owner' | 'start'>): void {
    const { dueAt, key, trace, origin } = row;
    const ownership = { ...by, previous: row.attempt > 0 ? { ...row, origin: undefined } : undefined };
    const attempt = row.attempt + 1;
    this.started = { dueAt, outcome: 'running', attempt, startedAt: this.now, instance, key, trace, origin, ownership };
    this.replace(row, this.started);
  }

  /** Restores a start that was withdrawn before its method was called, provided that its run may still start. */
  restoreStart(started: StoredRow): void {
    const row = this.state.open.find(({ dueAt, key }) => dueAt === started.dueAt && key === started.key);
    if (row !== undefined && !this.isPaused) this.replace(row, { ...started, origin: row.origin });
  }

  /** @param name - The name of the job's record. */
  endAttempt({ outcome, endedAt, error, stack, isFinal }: AttemptEnd, name: string): void {
    const { running } = this;
    if (running === undefined) return;
    const { retries } = this.state;
    const { dueAt, key, trace, attempt, ownership, origin } = running;
    const retryAt = endedAt + retryDelayMsOf(this.state, attempt, `${name} ${dueAt} ${key}`);
    const unstarted = { dueAt, key, trace, outcome: 'waiting', attempt: 0 } as const;
    const restored = ownership?.previous ?? unstarted;
    const next: StoredRow =
      outcome === 'notCalled'
        ? { ...restored, origin: isUnstartedDueTime(restored) ? undefined : origin }
        : {
            ...running,
            ...failureDetails(ownership?.previous, { outcome, stack }),
            outcome,
            endedAt,
            error,
            retryAt,
            ownership: undefined,
          };
    this.replace(running, next);
    if (outcome === 'done') this.set({ lastSuccessAt: endedAt });
    const isLast = outcome === 'done' || isFinal || (outcome !== 'notCalled' && attempt > retries);
    // If the schedule was changed during this run, a later run may already be queued. This run is then not retried.
    const isSuperseded = isRecurring(running) && this.state.open.some((row) => isRecurring(row) && row.dueAt > dueAt);
    const isUnscheduled = this.state.isUnscheduled ?? origin?.isUnscheduled;
    if (isLast || ownership?.isCancelled || isUnscheduled) this.finish(next, 'cancelled');
    else if (this.isPaused && !this.isHeld) this.finish(next, 'paused');
    else if (isSuperseded) this.finish(next, 'too late');
  }

  /**
   * Ends the matching rows that are not running. A row that waits for a retry keeps its last outcome, and a row that
   * never started is recorded as missed for `reason`.
   */
  endWaiting(isEnded: (row: StoredRow) => boolean, reason: MissedReason): void {
    for (const row of this.state.open) if (row.outcome !== 'running' && isEnded(row)) this.finish(row, reason);
  }

  replace(row: StoredRow, by: StoredRow): void {
    this.set({ open: this.state.open.map((each) => (each === row ? by : each)) });
  }

  /** When the pause of the job or of its handler began, whichever was first. Infinity if neither is paused. */
  private get pausedSince(): number {
    return Math.min(...[this.state, this.handler].map((each) => (each?.paused ? (each.pausedAt ?? 0) : Infinity)));
  }

  private missAll(through: number, reason: MissedReason): void {
    if (this.state.problem !== undefined) return;
    while (this.nextDueAt <= through) {
      if (reason !== 'paused') this.endSuperseded();
      const [from, until] = this.firstRunsFrom(this.nextDueAt);
      if (from <= this.nextDueAt) this.settle(Math.min(through, until));
      else this.settle(this.addMissed(Math.min(through, from - 1), reason));
    }
  }

  /** When a recurring job is due again, this ends its previous run if that is still waiting to start or retry. */
  private endSuperseded(): void {
    if (!this.isOneOff) this.endWaiting(isRecurring, 'too late');
  }

  private finish(row: StoredRow, reason: MissedReason): void {
    if (reason === 'paused') this.dropped++;
    this.set({ open: this.state.open.filter((each) => each !== row) });
    if (row.attempt > 0 && row.key === undefined && (this.isOneOff || row.origin?.isOneOff))
      this.set({ ranOnceAt: [...(this.state.ranOnceAt ?? []), row.dueAt].slice(-ranOnceMax) });
    const missed = row.attempt === 0 && ({ outcome: 'missed', reason } as const);
    this.rows.push({
      ...row,
      ...missed,
      retryAt: undefined,
      trace: undefined,
      ownership: undefined,
      origin: undefined,
    });
  }

  private settle(settledAt: number, calendar = this.calendar): void {
    const next = calendar.next(settledAt);
    this.set({ settledAt, nextDueAt: next === Infinity ? null : next });
  }

  /** Adds history rows for the runs missed up to the time `through`, and returns the due time of the last one. */
  private addMissed(through: number, reason: MissedReason): number {
    const { calendar, nextDueAt: first } = this;
    if (reason === 'paused' && this.isOnce) this.dropped++;
    const times: number[] = [];
    for (let due = first; due <= through && times.length <= countedMax; due = calendar.next(due)) times.push(due);
    const lastDueAt = lastDueTime(calendar, { first: times.at(-1) ?? first, through });
    const missed = (dueAt: number): StoredRow => ({ dueAt, outcome: 'missed', attempt: 0, reason });
    if (times.length <= missedRowsMax) this.rows.push(...times.map(missed));
    else this.rows.push({ ...missed(first), lastDueAt, count: times.length > countedMax ? undefined : times.length });
    return lastDueAt;
  }

  /**
   * Returns the first range of scheduled times, from `instant` on, for which the job has already run. Future times can
   * have run only if the clock was set back. The history is searched too, because release 0.1.2 stored no ranges.
   */
  private firstRunsFrom(instant: number): Span {
    let first = spanFrom(instant, this.state.ran) ?? ([Infinity, Infinity] as const);
    for (const rows of [this.recorded.history, this.rows, this.state.open])
      for (const { dueAt, outcome, key } of rows)
        if (dueAt >= instant && dueAt < first[0] && outcome !== 'missed' && key === undefined) first = [dueAt, dueAt];
    for (const at of this.state.ranOnceAt ?? []) if (at >= instant && at < first[0]) first = [at, at];
    return first;
  }
}

function isRecurring({ key, origin }: StoredRow): boolean {
  return key === undefined && origin?.isOneOff !== true;
}
