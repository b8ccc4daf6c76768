/** The resolution of the timer, in ms. Deadlines are rounded up to a multiple of it. */
export const deadlineStepMs = 20;

/**
 * Tracks the deadlines of many short calls with a single timer. One timer per call would cost more than the call
 * itself, and almost none of them would fire. A deadline is rounded up to the next step and fires at the first tick
 * after that, so it never fires early.
 */
export class Deadlines {
  private readonly due = new Map<number, Set<() => void>>();
  private timer: NodeJS.Timeout | undefined;

  /** Calls `fire` after `delayMs`. Returns a function that cancels the deadline. */
  after(delayMs: number, fire: () => void): () => void {
    if (delayMs === Infinity) return () => undefined;
    const step = Math.ceil((performance.now() + delayMs) / deadlineStepMs);
    const set = this.due.get(step) ?? new Set();
    if (set.size === 0) this.due.set(step, set);
    set.add(fire);
    this.timer ??= setInterval(() => this.fireDue(), deadlineStepMs);
    return () => {
      set.delete(fire);
      if (set.size === 0 && this.due.get(step) === set) this.due.delete(step);
    };
  }

  private fireDue(): void {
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
