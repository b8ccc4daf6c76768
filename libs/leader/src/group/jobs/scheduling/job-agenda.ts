import { type JobDecision, nextDecisionAt } from '../core/decide-job.js';
import { type JobState, runningRowOf } from '../core/job-record.js';
import { targetOf } from '../core/record-name.js';
import { HandlerSlots } from './handler-slots.js';
import { WakeTimes } from './wake-times.js';

/** Whether this process runs a call of a record's method at the time `now`, and whether that call has timed out. */
export interface CallState {
  readonly now: number;
  readonly isBusy: boolean;
  readonly isOverrunning: boolean;
}

/**
 * A leader's work queue: which job records it must pass to `decideJob`, and when. It keeps the cost of a run
 * independent of the number of schedules.
 */
export class JobAgenda {
  /**
   * Records with a request or an ended attempt. They alternate with those in `due`, so that neither queue starves the
   * other.
   */
  private readonly urgent = new Set<string>();
  private readonly due = new Set<string>();
  private isUrgentTurn = false;
  private readonly wakeTimes = new WakeTimes();
  private readonly slots = new Map<string, HandlerSlots>();
  private readonly active = new Set<string>();
  /** The schedules that have no due time or unfinished run left, oldest first. */
  private readonly retired = new Set<string>();

  /** @param schedulesMax - The limit of active schedules. It applies separately to those with no runs left. */
  constructor(private readonly schedulesMax: number) {}

  get isEmpty(): boolean {
    return this.urgent.size + this.due.size === 0;
  }

  get wakeAt(): number {
    return this.wakeTimes.first;
  }

  get hasRoom(): boolean {
    return this.active.size < this.schedulesMax;
  }

  /** The oldest retired schedule (one with no runs left), if there are more than `schedulesMax` of them. */
  get surplus(): string | undefined {
    return this.retired.size > this.schedulesMax ? this.retired.values().next().value : undefined;
  }

  add(names: Iterable<string>): void {
    for (const name of names) this.due.add(name);
  }

  addUrgent(name: string): void {
    this.urgent.add(name);
  }

  addDue(now: number): void {
    this.add(this.wakeTimes.takeDue(now));
  }

  /** Returns the name of the job record that the scheduler should process next. */
  next(): string | undefined {
    this.isUrgentTurn = !this.isUrgentTurn;
    const from = this.due.size === 0 || (this.isUrgentTurn && this.urgent.size > 0) ? this.urgent : this.due;
    return from.values().next().value;
  }

  slotsOf(handler: string): HandlerSlots {
    const slots = this.slots.get(handler) ?? new HandlerSlots();
    this.slots.set(handler, slots);
    return slots;
  }

  /** Indexes a job's newest state after the scheduler has processed the job, and removes it from the queue. */
  decided(
    name: string,
    state: JobState | null,
    { needsSlot, isBlocked = false, expiresAt = Infinity }: Pick<JobDecision, 'needsSlot' | 'isBlocked' | 'expiresAt'>,
    { now, isBusy, isOverrunning }: CallState,
  ): void {
    this.urgent.delete(name);
    this.due.delete(name);
    this.wakeTimes.set(name, state === null ? Infinity : Math.min(nextDecisionAt(state, now), expiresAt));
    const { job, id } = targetOf(name);
    if (id === undefined) return;
    const isRunning = !isOverrunning && (isBusy || runningRowOf(state) !== undefined);
    this.slotsOf(job).set(name, { isRunning, isOverrunning, needsSlot, isBlocked }, now);
    const isRetired = state?.retiredAt !== undefined;
    if (isRetired) this.retired.add(name);
    else this.retired.delete(name);
    if (state !== null && !isRetired) this.active.add(name);
    else this.active.delete(name);
  }
}
