const recentCallsMax = 12;
/** One call in this many may be slow by accident. */
const callsPerOutlier = 6;

/** Times a repeated call, of which at most one is in flight. */
export class CallTimer {
  private isRunning = false;
  private beganAt = -Infinity;
  private sentAt: number | undefined;
  private recentMs: readonly number[] = [];

  /** Returns whether the next call is due, and if so counts it as running. */
  begin(now: number, intervalMs: number): boolean {
    if (this.isRunning || now - this.beganAt < intervalMs) return false;
    this.isRunning = true;
    this.beganAt = now;
    return true;
  }

  sent(now: number): void {
    this.sentAt = now;
  }

  /** @param msMin - The least duration with which the call counts. */
  ended(now: number, msMin = 0): void {
    if (this.sentAt === undefined) this.forget();
    else this.recentMs = [...this.recentMs, Math.max(msMin, now - this.sentAt)].slice(-recentCallsMax);
    this.isRunning = false;
    this.sentAt = undefined;
  }

  forget(): void {
    this.recentMs = [];
    this.sentAt = undefined;
  }

  /**
   * Returns the duration of the last call, or the age of the running one if that is greater. A first call that is still
   * running counts only from `slowMs` on, because it has not shown that the receiver is quick.
   */
  ms(now: number, slowMs: number): number | undefined {
    const waitedMs = now - (this.sentAt ?? now);
    const lastMs = this.recentMs.at(-1);
    if (lastMs === undefined && waitedMs < slowMs) return undefined;
    return Math.round(Math.max(lastMs ?? 0, waitedMs));
  }

  /** Like `ms`, but low only if nearly all recent calls were quick too. */
  reliableMs(now: number, slowMs: number): number | undefined {
    const ms = this.ms(now, slowMs);
    const usualMs = [...this.recentMs].sort((a, b) => b - a)[Math.floor(this.recentMs.length / callsPerOutlier)];
    return ms === undefined ? undefined : Math.max(ms, Math.round(usualMs ?? 0));
  }
}
