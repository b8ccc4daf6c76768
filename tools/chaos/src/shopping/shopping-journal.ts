import type { SaleSample } from '../verdict/sale-delay.js';
import type { OrderRecord } from './order-record.js';

export class ShoppingJournal {
  readonly records: OrderRecord[] = [];
  readonly staleReads: string[] = [];
  readonly sales: SaleSample[] = [];
  reads = 0;
  failedReads = 0;
  retries = 0;

  constructor(private readonly onStaleRead?: (description: string) => void) {}

  noteStaleRead(description: string): void {
    this.staleReads.push(description);
    this.onStaleRead?.(description);
  }

  /** The longest time in which no order was acknowledged, in ms. */
  longestGapMs(): number {
    const times = this.sales.map(({ acknowledgedAtMs }) => acknowledgedAtMs);
    return times.reduce(
      (longest, time, offset) => Math.max(longest, offset === 0 ? 0 : time - (times[offset - 1] as number)),
      0,
    );
  }
}
