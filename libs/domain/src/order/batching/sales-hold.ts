/**
 * Suspends sales, so that the orders and the stock can be read in a consistent state. A hold expires automatically,
 * because the caller that requested it may have crashed. Sales resume when the last holder's hold has ended.
 */
export class SalesHold {
  private readonly timers = new Map<string, NodeJS.Timeout>();

  constructor(private readonly onEnd: () => void) {}

  get isOn(): boolean {
    return this.timers.size > 0;
  }

  isHeldBy(holder: string): boolean {
    return this.timers.has(holder);
  }

  begin(holder: string, forMs: number): void {
    clearTimeout(this.timers.get(holder));
    this.timers.set(
      holder,
      setTimeout(() => this.end(holder), forMs),
    );
  }

  /** Ends one holder's hold, and returns whether it was still in effect. */
  end(holder: string): boolean {
    clearTimeout(this.timers.get(holder));
    const wasHeld = this.timers.delete(holder);
    if (wasHeld && !this.isOn) this.onEnd();
    return wasHeld;
  }

  endAll(): void {
    for (const holder of this.timers.keys()) this.end(holder);
  }
}
