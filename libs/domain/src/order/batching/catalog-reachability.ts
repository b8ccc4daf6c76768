/**
 * A single failure may come from a connection that broke while it was idle. Two consecutive failures mean that the
 * catalog is unreachable.
 */
const failuresToGiveUp = 2;

/**
 * Tracks whether the catalog is reachable, based on the leader's own calls. While it is considered unreachable, new
 * orders are rejected before anything is written, because they could not be completed until the catalog is back.
 */
export class CatalogReachability {
  private failures = 0;

  get consecutiveFailures(): number {
    return this.failures;
  }

  get isReachable(): boolean {
    return this.failures < failuresToGiveUp;
  }

  succeeded(): void {
    this.failures = 0;
  }

  /** Records a call that failed without timing out. */
  failed(): void {
    this.failures += 1;
  }

  /**
   * Records a call that timed out. A broken idle connection does not explain a timeout, so one is enough to consider
   * the catalog unreachable.
   */
  stayedSilent(): void {
    this.failures = Math.max(this.failures + 1, failuresToGiveUp);
  }
}
