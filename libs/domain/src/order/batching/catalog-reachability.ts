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
  private lastStatus: number | undefined;

  get consecutiveFailures(): number {
    return this.failures;
  }

  get isReachable(): boolean {
    return this.failures < failuresToGiveUp;
  }

  /** Describes the last failure, as the end of a sentence that starts with "the catalog". */
  get problem(): string {
    return this.lastStatus === undefined ? 'cannot be reached' : `responds with status ${this.lastStatus}`;
  }

  succeeded(): void {
    this.failures = 0;
  }

  /** Records a call that failed without timing out, with the status of its error response if it received one. */
  failed(status?: number): void {
    this.lastStatus = status;
    this.failures += 1;
  }

  /**
   * Records a call that timed out. A broken idle connection does not explain a timeout, so one is enough to consider
   * the catalog unreachable.
   */
  stayedSilent(): void {
    this.lastStatus = undefined;
    this.failures = Math.max(this.failures + 1, failuresToGiveUp);
  }
}
