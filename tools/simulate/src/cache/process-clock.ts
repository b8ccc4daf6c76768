import type { Scheduler } from '@quorumkit/cache/internal/testing';

/** The clock and the timers of one simulated process, which runs at its own rate and can be paused. */
export class ProcessClock implements Scheduler {
  /** The work that has become due during the current pause. Undefined while the process runs. */
  private backlog: (() => void)[] | undefined;

  constructor(
    private readonly world: Scheduler,
    private readonly rate: number,
  ) {}

  get isPaused(): boolean {
    return this.backlog !== undefined;
  }

  now(): number {
    return this.world.now() * this.rate;
  }

  after(delayMs: number, wake: () => void): () => void {
    let isCancelled = false;
    const cancel = this.world.after(delayMs / this.rate, () => this.run(() => isCancelled || wake()));
    return () => {
      isCancelled = true;
      cancel();
    };
  }

  /** Runs `work` now, or when the process resumes. */
  run(work: () => unknown): void {
    if (this.backlog === undefined) work();
    else this.backlog.push(work);
  }

  pause(): void {
    this.backlog ??= [];
  }

  resume(): void {
    const { backlog = [] } = this;
    this.backlog = undefined;
    for (const work of backlog) work();
  }
}
