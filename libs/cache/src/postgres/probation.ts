const probationMsMin = 10_000;
const probationMsMax = 300_000;

/**
 * The period after a route's result has changed without a write, in which the route gets no hits. It distinguishes a
 * single change, such as a new query plan that reorders rows, from an input that keeps changing.
 */
export class Probation {
  startedAt = -Infinity;
  /** For how much longer the route's results must be seen to stay equal. */
  private remainingMs = 0;
  private countedUntil = -Infinity;
  private durationMs = 0;

  get isRunning(): boolean {
    return this.remainingMs > 0;
  }

  /** Each probation lasts twice as long as the previous one, so that an input that changes slowly is detected too. */
  start(now: number): void {
    this.startedAt = now;
    this.durationMs = Math.min(Math.max(2 * this.durationMs, probationMsMin), probationMsMax);
    this.remainingMs = this.durationMs;
  }

  end(): void {
    this.remainingMs = 0;
  }

  /** Records that a result from the time `loadedAt` equals a fresh one. Periods that overlap count once. */
  confirm(loadedAt: number, now: number): void {
    this.remainingMs -= now - Math.max(loadedAt, this.countedUntil);
    this.countedUntil = now;
  }
}
