import type { Cancel, Scheduler } from '../calls/scheduler.js';

interface Wakeup {
  readonly at: number;
  readonly wake: () => void;
}

/**
 * A clock and timers for tests. Time starts at 0, and passes only when the test calls `advance` or `freeze`.
 *
 * @example
 * ```ts
 * const scheduler = new ManualScheduler();
 * const cache = createTestingCache({ scheduler, leaseMs: 2_000 });
 * await scheduler.advance(2_000); // the lease has expired
 * ```
 */
export class ManualScheduler implements Scheduler {
  private time = 0;
  private readonly wakeups = new Set<Wakeup>();

  /** Returns the current virtual time, in ms. */
  now(): number {
    return this.time;
  }

  /** Schedules `wake` to run after `delayMs` of virtual time, and returns a function that cancels it. */
  after(delayMs: number, wake: () => void): Cancel {
    const wakeup = { at: this.time + Math.max(0, delayMs), wake };
    this.wakeups.add(wakeup);
    return () => this.wakeups.delete(wakeup);
  }

  /**
   * Advances the time by `byMs`, and runs the timers that become due, in order. Promise callbacks that one timer
   * triggers run before the next timer.
   */
  async advance(byMs: number): Promise<void> {
    const until = this.time + byMs;
    await settled();
    for (let next = this.nextDue(until); next !== undefined; next = this.nextDue(until)) {
      this.wakeups.delete(next);
      this.time = Math.max(this.time, next.at);
      next.wake();
      await settled();
    }
    this.time = until;
    await settled();
  }

  /**
   * Simulates a paused process: advances the time by `forMs` without running any timers. Timers that became due run at
   * the next `advance`.
   */
  freeze(forMs: number): void {
    this.time += forMs;
  }

  private nextDue(until: number): Wakeup | undefined {
    let earliest: Wakeup | undefined;
    for (const wakeup of this.wakeups) {
      // The set keeps the order of insertion, so the oldest of several simultaneous wake-ups is chosen.
      if (wakeup.at <= until && (earliest === undefined || wakeup.at < earliest.at)) earliest = wakeup;
    }
    return earliest;
  }
}

/** Waits for pending promise chains to finish, including those that pass through `setImmediate`. */
export async function settled(): Promise<void> {
  for (let turn = 0; turn < 5; turn += 1) await new Promise((resolve) => setImmediate(resolve));
}
