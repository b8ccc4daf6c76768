import { EventQueue, type Scheduled } from './event-queue.js';

interface ScheduledEvent extends Scheduled {
  readonly run: () => void;
}

/**
 * A clock that advances by jumping to the next scheduled event. Events with the same time run in the order in which
 * they were scheduled.
 */
export class VirtualClock {
  /** Called after each event, so that a recorder can observe the run. */
  afterEvent: (() => void) | undefined;
  private time = 0;
  private scheduled = 0;
  private executed = 0;
  private readonly queue = new EventQueue<ScheduledEvent>();

  get now(): number {
    return this.time;
  }

  get eventsRun(): number {
    return this.executed;
  }

  schedule(at: number, run: () => void): void {
    this.scheduled += 1;
    this.queue.push({ at: Math.max(at, this.time), sequence: this.scheduled, run });
  }

  after(delayMs: number, run: () => void): void {
    this.schedule(this.time + delayMs, run);
  }

  /** Runs all events that are due up to and including `until`, and then advances the clock to that time. */
  runUntil(until: number): void {
    while (this.step(until));
    this.time = Math.max(this.time, until);
  }

  /**
   * Runs the next event if it is due at or before `latest`.
   *
   * @returns Whether an event ran.
   */
  step(latest: number): boolean {
    const next = this.queue.peek();
    if (next === undefined || next.at > latest) return false;
    this.queue.pop();
    this.time = next.at;
    this.executed += 1;
    next.run();
    this.afterEvent?.();
    return true;
  }
}
