const firstMs = 5000;
const doublingsMax = 6;

/**
 * Exponential backoff between failed leadership transfers. Each attempt can block proposals for up to an election
 * timeout.
 */
export class RetryPause {
  private failures = 0;
  private at = -Infinity;

  isOver(now: number): boolean {
    return now >= this.at;
  }

  /** Records a failed transfer, and starts a pause that doubles with each failure up to a maximum. */
  failed(now: number): void {
    this.at = now + firstMs * 2 ** Math.min(this.failures, doublingsMax);
    this.failures += 1;
  }

  /**
   * Delays the next leadership transfer by a fixed time, because no successor was available. No proposals were blocked,
   * so the backoff does not grow.
   */
  again(now: number, afterMs: number): void {
    this.at = Math.max(this.at, now + afterMs);
  }

  reset(): void {
    this.failures = 0;
    this.at = -Infinity;
  }
}
