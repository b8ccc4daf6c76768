/** How much later than asked for a deadline may fire, ms. */
export const deadlineStepMs = 20;

/**
 * Deadlines of many short calls under one timer: a timer for each would cost more than the call, and nearly none fires.
 * Each is late by one step at most, and never early.
 */
export class Deadlines {
  private readonly due = new Map<number, Set<() => void>>();
  private timer: NodeJS.Timeout | undefined;

  /** Calls `fire` in `delayMs`, unless what is returned is called before. */
  after(delayMs: number, fire: () => void): () => void {
    if (delayMs === Infinity) return () => undefined;
    const step = Math.ceil((performance.now() + delayMs) / deadlineStepMs);
    const set = this.due.get(step) ?? new Set();
    if (set.size === 0) this.due.set(step, set);
    set.add(fire);
    this.timer ??= setInterval(() => this.look(), deadlineStepMs);
    return () => {
      set.delete(fire);
      if (set.size === 0 && this.due.get(step) === set) this.due.delete(step);
    };
  }

  private look(): void {
    const now = performance.now() / deadlineStepMs;
    for (const [step, set] of this.due) {
      if (step > now) continue;
      this.due.delete(step);
      for (const fire of set) fire();
    }
    if (this.due.size > 0) return;
    clearInterval(this.timer);
    this.timer = undefined;
  }
}
