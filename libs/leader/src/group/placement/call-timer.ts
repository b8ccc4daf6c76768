/** Times a repeated call, of which at most one is in flight. */
export class CallTimer {
  private isRunning = false;
  private beganAt = -Infinity;
  private sentAt: number | undefined;
  private lastMs: number | undefined;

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
    this.lastMs = this.sentAt === undefined ? undefined : Math.max(msMin, now - this.sentAt);
    this.isRunning = false;
    this.sentAt = undefined;
  }

  forget(): void {
    this.lastMs = undefined;
    this.sentAt = undefined;
  }

  /**
   * Returns the duration of the last call, or the age of the running one if that is greater. A first call that is still
   * running counts only from `slowMs` on, because it has not shown that the receiver is quick.
   */
  ms(now: number, slowMs: number): number | undefined {
    const waitedMs = now - (this.sentAt ?? now);
    if (this.lastMs === undefined && waitedMs < slowMs) return undefined;
    return Math.round(Math.max(this.lastMs ?? 0, waitedMs));
  }
}
