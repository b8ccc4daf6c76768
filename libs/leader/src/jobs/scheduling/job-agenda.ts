import { type JobDecision, nextDecisionAt } from '../core/decide-job.js';
import { type JobState, runningRowOf } from '../core/job-record.js';
import { targetOf } from '../core/record-name.js';
import type { ScheduleLimit } from '../core/schedule-limit.js';
import { HandlerSlots } from './handler-slots.js';
import { RecordQueue } from './record-queue.js';
import { RoundRobinQueue } from './round-robin-queue.js';
import { WakeTimes } from './wake-times.js';

/** Whether this process is running a job's method at the time `now`, and whether that call has timed out. */
export interface CallState {
  readonly now: number;
  /** See `DecidingLeader.knownThrough`. */
  readonly knownThrough: number;
  readonly isBusy: boolean;
  readonly isOverrunning: boolean;
}

/**
 * The job scheduler's work queue on the leader: which jobs and schedules to evaluate with `decideJob`, and when. It
 * keeps the cost of a run independent of the number of schedules.
 */
export class JobAgenda {
  /**
   * The jobs with a new request (such as run or cancel) or an attempt that has ended. `next` alternates between this
   * queue and `due`, so that neither starves the other.
   */
  private readonly urgent = new RoundRobinQueue();
  private readonly due = new RoundRobinQueue();
  /** Since when every round of decisions has left records in the queues. Infinity if the last round emptied them. */
  private behindSince = Infinity;
  private isUrgentTurn = false;
  private readonly wakeTimes = new WakeTimes();
  private readonly slots = new Map<string, HandlerSlots>();
  private readonly active = new Set<string>();
  /** The schedules that have no due time or unfinished run left, oldest first. */
  private readonly retired = new RecordQueue();

  constructor(private readonly limit: ScheduleLimit) {}

  get isEmpty(): boolean {
    return this.urgent.isEmpty && this.due.isEmpty;
  }

  get wakeAt(): number {
    return this.wakeTimes.first;
  }

  get hasRoom(): boolean {
    return this.active.size < this.limit.count;
  }

  /** The oldest retired schedule (one with no runs left), if more are kept than the limit allows. */
  get surplus(): string | undefined {
    return this.retired.size > this.limit.retained ? this.retired.first?.name : undefined;
  }

  add(names: Iterable<string>, now: number): void {
    for (const name of names) this.due.add(name, now);
  }

  addUrgent(name: string, now: number): void {
    this.urgent.add(name, now);
  }

  addDue(now: number): void {
    for (const [at, name] of this.wakeTimes.takeDue(now)) this.due.add(name, at);
  }

  /** Returns since when a record has waited behind others, or Infinity if it has not. */
  queuedSince(name: string): number {
    return Math.max(this.behindSince, Math.min(this.due.addedAt(name), this.urgent.addedAt(name)));
  }

  roundEnded(now: number): void {
    this.behindSince = this.isEmpty ? Infinity : Math.min(this.behindSince, now);
  }

  next(): string | undefined {
    this.isUrgentTurn = !this.isUrgentTurn;
    const from = this.due.isEmpty || (this.isUrgentTurn && !this.urgent.isEmpty) ? this.urgent : this.due;
    return from.next();
  }

  slotsOf(handler: string): HandlerSlots {
    return this.slots.getOrInsertComputed(handler, () => new HandlerSlots());
  }

  /** Dequeues a job that the scheduler has evaluated, and records its status and when to evaluate it next. */
  decided(
    name: string,
    state: JobState | null,
    { needsSlot, isBlocked = false, expiresAt = Infinity }: Pick<JobDecision, 'needsSlot' | 'isBlocked' | 'expiresAt'>,
    { now, knownThrough, isBusy, isOverrunning }: CallState,
  ): void {
    this.urgent.delete(name);
    this.due.delete(name);
    this.wakeTimes.set(name, state === null ? Infinity : Math.min(nextDecisionAt(state, knownThrough), expiresAt));
    const { job, id } = targetOf(name);
    if (id === undefined) return;
    const isRunning = !isOverrunning && (isBusy || runningRowOf(state) !== undefined);
    this.slotsOf(job).set(name, { isRunning, isOverrunning, needsSlot, isBlocked }, now);
    const isRetired = state?.retiredAt !== undefined;
    if (isRetired) this.retired.add(name, now);
    else this.retired.delete(name);
    if (state !== null && !isRetired) this.active.add(name);
    else this.active.delete(name);
  }
}
