interface ScheduledEvent {
  readonly at: number;
  readonly order: number;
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
  private readonly heap: ScheduledEvent[] = [];

  get now(): number {
    return this.time;
  }

  get eventsRun(): number {
    return this.executed;
  }

  schedule(at: number, run: () => void): void {
    this.scheduled += 1;
    this.insert({ at: Math.max(at, this.time), order: this.scheduled, run });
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
    const next = this.heap[0];
    if (next === undefined || next.at > latest) return false;
    this.removeFirst();
    this.time = next.at;
    this.executed += 1;
    next.run();
    this.afterEvent?.();
    return true;
  }

  private insert(moving: ScheduledEvent): void {
    const { heap } = this;
    let place = heap.length;
    while (place > 0) {
      const above = (place - 1) >> 1;
      const parent = heap[above];
      if (parent === undefined || !isEarlier(moving, parent)) break;
      heap[place] = parent;
      place = above;
    }
    heap[place] = moving;
  }

  private removeFirst(): void {
    const { heap } = this;
    const moving = heap.pop();
    if (moving === undefined || heap.length === 0) return;
    let place = 0;
    for (;;) {
      let below = 2 * place + 1;
      let child = heap[below];
      const right = heap[below + 1];
      if (child !== undefined && right !== undefined && isEarlier(right, child)) {
        child = right;
        below += 1;
      }
      if (child === undefined || !isEarlier(child, moving)) break;
      heap[place] = child;
      place = below;
    }
    heap[place] = moving;
  }
}

function isEarlier(left: ScheduledEvent, right: ScheduledEvent): boolean {
  return left.at < right.at || (left.at === right.at && left.order < right.order);
}
