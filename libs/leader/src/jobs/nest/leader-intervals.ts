import type { Clock, Timer } from '../../primitives/clock.js';

export interface IntervalMethod {
  readonly name: string;
  readonly intervalMs: number;
  readonly run: () => unknown;
}

/**
 * Runs `@LeaderInterval` methods while this replica serves as leader. The next interval starts only when the previous
 * run has ended.
 */
export class LeaderIntervals {
  private readonly timers = new Set<Timer>();
  private holding = false;

  constructor(
    private readonly methods: readonly IntervalMethod[],
    private readonly clock: Clock,
    private readonly failed: (method: string, error: unknown) => void,
  ) {}

  /** Starts or cancels the interval timers. Call it when this replica starts or stops serving as leader. */
  setServing(isServing: boolean): void {
    if (isServing === this.holding) return;
    this.holding = isServing;
    for (const timer of this.timers) timer.cancel();
    this.timers.clear();
    if (isServing) for (const method of this.methods) this.arm(method);
  }

  private arm(method: IntervalMethod): void {
    const timer = this.clock.setTimer(this.clock.now() + method.intervalMs, () => void this.run(method, timer));
    this.timers.add(timer);
  }

  private async run(method: IntervalMethod, timer: Timer): Promise<void> {
    try {
      await method.run();
    } catch (error) {
      this.failed(method.name, error);
    }
    // The timer is gone if leadership was lost during the run.
    if (this.timers.delete(timer)) this.arm(method);
  }
}
