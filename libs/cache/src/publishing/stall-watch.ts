import type { Cancel, Scheduler } from '../calls/scheduler.js';

/**
 * The interval of the timer that detects stalls. If the timer fires more than `lateMs` late, the excess counts as a
 * stall.
 */
const checkEveryMs = 20;
const lateMs = 5;

/**
 * Measures the time in which this process did not run, because it was paused, its event loop was blocked, or it got no
 * CPU time. Such a stall can make a write wait for acknowledgements longer than the protocol's bound, so the metrics
 * also report waits without their stalls.
 *
 * The timer runs only while a wait is being measured. A stall shorter than 25 ms may go undetected.
 */
export class StallWatch {
  private stalledMs = 0;
  private dueAt = 0;
  private watching = 0;
  private cancelCheck: Cancel = () => undefined;

  constructor(private readonly scheduler: Scheduler) {}

  /**
   * Starts measuring a wait. Call the returned function exactly once to end the measurement. It returns the time for
   * which the process was stalled in between, in ms.
   */
  begin(): () => number {
    this.watching += 1;
    if (this.watching === 1) this.scheduleCheck();
    const before = this.soFarMs();
    return () => {
      this.watching -= 1;
      if (this.watching === 0) this.cancelCheck();
      return this.soFarMs() - before;
    };
  }

  /** Stops the timer, even if waits are still being measured. */
  close(): void {
    this.cancelCheck();
  }

  // Include the delay of a timer that is overdue but has not fired yet. After a stall, a waiting caller may resume
  // before the timer fires.
  private soFarMs(): number {
    return this.stalledMs + Math.max(0, this.scheduler.now() - this.dueAt);
  }

  private scheduleCheck(): void {
    this.dueAt = this.scheduler.now() + checkEveryMs + lateMs;
    this.cancelCheck = this.scheduler.after(checkEveryMs, () => {
      this.stalledMs = this.soFarMs();
      this.scheduleCheck();
    });
  }
}
