/** A stale response is most likely within this time after a write. */
export const freshChangeMs = 20;

/**
 * Tracks which product was just sold or restocked, because reading it is most likely to expose stale data. Times are
 * `performance.now()`.
 */
export class ChangeClock {
  private readonly changedAtMs = new Map<string, number>();
  private last: { readonly product: string; readonly atMs: number } | undefined;

  noteChange(product: string, nowMs: number): void {
    this.changedAtMs.set(product, nowMs);
    this.last = { product, atMs: nowMs };
  }

  isFresh(product: string, nowMs: number): boolean {
    return nowMs - (this.changedAtMs.get(product) ?? -Infinity) < freshChangeMs;
  }

  /** Returns the product that changed last, if it changed within `freshChangeMs`. */
  justChanged(nowMs: number): string | undefined {
    return this.last !== undefined && nowMs - this.last.atMs < freshChangeMs ? this.last.product : undefined;
  }
}
