import type { AdaptiveLease } from './adaptive-lease.js';

/** Reports once for each period in which commits are too slow for the configured lease. */
export class SlowCommitAdvice {
  private isReported = false;

  constructor(
    private readonly lease: AdaptiveLease,
    private readonly configuredMs: number,
    private readonly advise: (message: string) => void,
  ) {}

  /** Call it after each append. */
  update(now: number): void {
    const { configuredMs, isReported } = this;
    const commitMs = Math.round(this.lease.repeatedMs(now));
    // The two thresholds differ, so that a commit time near either of them does not fill the log.
    this.isReported = commitMs > (isReported ? 0 : configuredMs / 3);
    if (isReported || !this.isReported) return;
    const leaseMs = this.lease.leaseMs(now);
    const effect =
      leaseMs > configuredMs
        ? `the lease has grown from ${configuredMs} to ${leaseMs} ms, and a leader that hangs is replaced later`
        : `a leader may fail to renew its fixed lease of ${leaseMs} ms. Raise leaseMs, or omit it to let the lease adapt`;
    this.advise(`commits are slow (${commitMs} ms), so ${effect}`);
  }
}
