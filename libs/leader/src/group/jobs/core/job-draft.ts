import { type Calendar, type Schedule, calendarOf, lastDueTime } from '../calendar/schedule.js';
import type { JobOutcome, MissedReason } from '../job-views.js';
import type { RecordedJob } from './job-ledger.js';
import type { JobState, StoredRow } from './job-record.js';

/** More times that are missed at once share a row, so that an outage does not push the last runs out of the history. */
const missedRowsMax = 10;
/** Bounds the work of a leader that finds years to settle. */
const countedMax = 1000;

/** How an attempt ended. */
export interface AttemptEnd {
  readonly outcome: Exclude<JobOutcome, 'missed'>;
  readonly endedAt: number;
  readonly error?: string | undefined;
}

/** A job's next state while a leader decides it. No step moves `settledAt` over a due time without giving it a row. */
export class JobDraft {
  state: JobState;
  readonly rows: StoredRow[] = [];
  withdrawAfter: number | undefined;
  started: StoredRow | undefined;

  constructor(
    private readonly recorded: RecordedJob,
    readonly now: number,
  ) {
    this.state = recorded.state;
  }

  get running(): StoredRow | undefined {
    return this.state.open.find(({ outcome }) => outcome === 'running');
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

  /** The schedule counts from now on. */
  follow(schedule: Schedule): void {
    this.set({ schedule });
    this.settle(Math.max(this.now, this.state.settledAt), calendarOf(schedule, this.now));
  }

  /** Takes the present for right, and what was settled ahead of it for the work of a wrong clock. */
  rewind(): void {
    const { now } = this;
    this.withdrawAfter = now;
    this.settle(now);
    if ((this.state.lastSuccessAt ?? now) > now) this.set({ lastSuccessAt: now });
  }

  /** Every due time through an instant that has no row yet is missed. */
  miss(through: number, reason: MissedReason): void {
    while (this.nextDueAt <= through) {
      this.endWaiting(({ key }) => key === undefined);
      const first = this.nextDueAt;
      const ranAt = this.firstRunFrom(first);
      this.settle(ranAt === first ? first : this.addMissed(Math.min(through, ranAt - 1), reason));
    }
  }

  startNextDueTime(instance: string): void {
    const dueAt = this.nextDueAt;
    this.endWaiting(({ key }) => key === undefined);
    this.settle(dueAt);
    if (this.firstRunFrom(dueAt) !== dueAt) this.start(this.enqueue({ dueAt }), instance);
  }

  enqueue(run: Pick<StoredRow, 'dueAt' | 'key' | 'trace'>): StoredRow {
    const row: StoredRow = { ...run, outcome: 'waiting', attempt: 0 };
    this.set({ open: [...this.state.open, row] });
    return row;
  }

  start(row: StoredRow, instance: string): void {
    const { dueAt, key, trace, attempt } = row;
    this.started = { dueAt, outcome: 'running', attempt: attempt + 1, startedAt: this.now, instance, key, trace };
    this.replace(row, this.started);
  }

  endAttempt(end: AttemptEnd): void {
    const { running } = this;
    if (running === undefined) return;
    const { retries, retryDelayMs, paused } = this.state;
    if (end.outcome === 'done') this.set({ lastSuccessAt: end.endedAt });
    if (end.outcome === 'done' || paused || running.attempt > retries) this.finish(running, end);
    else this.replace(running, { ...running, ...end, retryAt: end.endedAt + retryDelayMs });
  }

  /** A row that waits for a retry keeps its last outcome. Only a pause ends one that never started. */
  endWaiting(isEnded: (row: StoredRow) => boolean): void {
    for (const row of this.state.open)
      if (row.outcome !== 'running' && isEnded(row))
        this.finish(row, row.attempt === 0 ? { outcome: 'missed', reason: 'paused' } : {});
  }

  replace(row: StoredRow, by: StoredRow): void {
    this.set({ open: this.state.open.map((each) => (each === row ? by : each)) });
  }

  private finish(row: StoredRow, end: Partial<StoredRow>): void {
    this.set({ open: this.state.open.filter((each) => each !== row) });
    this.rows.push({ ...row, ...end, retryAt: undefined, trace: undefined });
  }

  private settle(settledAt: number, calendar = this.calendar): void {
    const next = calendar.next(settledAt);
    this.set({ settledAt, nextDueAt: next === Infinity ? null : next });
  }

  /** Returns the last time that got a row. */
  private addMissed(through: number, reason: MissedReason): number {
    const { calendar, nextDueAt: first } = this;
    const times: number[] = [];
    for (let due = first; due <= through && times.length <= countedMax; due = calendar.next(due)) times.push(due);
    const lastDueAt = lastDueTime(calendar, { first: times.at(-1) ?? first, through });
    const missed = (dueAt: number): StoredRow => ({ dueAt, outcome: 'missed', attempt: 0, reason });
    if (times.length <= missedRowsMax) this.rows.push(...times.map(missed));
    else this.rows.push({ ...missed(first), lastDueAt, count: times.length > countedMax ? undefined : times.length });
    return lastDueAt;
  }

  /** Runs lie ahead of `settledAt` only after `rewind`. They have happened, and keep their rows. */
  private firstRunFrom(instant: number): number {
    let first = Infinity;
    for (const rows of [this.recorded.history, this.rows, this.state.open])
      for (const { dueAt, attempt, key } of rows)
        if (dueAt >= instant && attempt > 0 && key === undefined) first = Math.min(first, dueAt);
    return first;
  }
}
