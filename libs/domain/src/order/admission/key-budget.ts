import type { OrderLedger } from '../ledger/order-ledger.js';

/** While the memory for idempotency keys is full, one order is still accepted per this interval, in ms. */
const admitWhenFullEveryMs = 1_000;

/**
 * Decides whether the idempotency key of one more order fits into memory. The leader checks this before it accepts an
 * order. It is never checked when an entry is applied: every replica stores all keys in the log, regardless of its own
 * limit.
 *
 * Keys expire by log time, which advances only with new entries. One order per second is therefore accepted even when
 * the memory is full, because otherwise it would stay full. These orders add at most 90,000 keys, or 5 MB, before the
 * first of them expires.
 */
export class KeyBudget {
  private nextExceptionAt = -Infinity;

  constructor(
    private readonly ledger: Pick<OrderLedger, 'keyBytes'>,
    private readonly bytesMax: number,
  ) {}

  /** @param now - The monotonic time in ms. */
  takesOneMore(now: number): boolean {
    if (this.ledger.keyBytes < this.bytesMax) return true;
    if (now < this.nextExceptionAt) return false;
    this.nextExceptionAt = now + admitWhenFullEveryMs;
    return true;
  }
}
