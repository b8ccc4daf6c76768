import type { Clock, Timer } from '../../primitives/clock.js';

const checkEveryMs = 100;
/** The shortest event loop stall that is reported. It equals the default minimum election timeout. */
const stallMsMin = 500;

/** Detects when the event loop is blocked while a job runs. */
export class StallWatch {
  private seenAt = 0;
  private timer: Timer | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly stalled: (forMs: number) => void,
  ) {}

  /**
   * Checks for a stall. Call it when a run starts and when it ends, because a blocking run ends before the timer can
   * fire.
   */
  look({ isRunning }: { readonly isRunning: boolean }): void {
    const now = this.clock.now();
    if (this.timer !== undefined && now - this.seenAt >= checkEveryMs + stallMsMin)
      this.stalled(Math.round(now - this.seenAt));
    this.seenAt = now;
    this.timer?.cancel();
    this.timer = isRunning ? this.clock.setTimer(now + checkEveryMs, () => this.look({ isRunning })) : undefined;
  }
}
