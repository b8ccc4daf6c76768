/**
 * Suspends sales, so that the orders and the stock can be read in a consistent state. A hold expires automatically,
 * because the caller that requested it may have crashed.
 */
export class SalesHold {
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly onEnd: () => void) {}

  get isOn(): boolean {
    return this.timer !== undefined;
  }

  begin(forMs: number): void {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.end(), forMs);
  }

  /** Ends the suspension of sales, and returns whether it was still in effect. */
  end(): boolean {
    const wasOn = this.isOn;
    clearTimeout(this.timer);
    this.timer = undefined;
    if (wasOn) this.onEnd();
    return wasOn;
  }
}
