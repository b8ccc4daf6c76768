import type { Mismatch, RequirementResult } from '@toystore/report';

/**
 * A request's times, in ms on one clock for all clients. `sentMs` precedes the first attempt and `endedMs` follows the
 * last.
 */
interface Interval {
  readonly sentMs: number;
  readonly endedMs: number;
}

/** A successful `GET /products/:name`. */
export interface ReadEvent extends Interval {
  readonly toy: string;
  /** The stock that the response showed. */
  readonly quantity: number;
}

/** An order with all its retries. `sentMs` is `-Infinity` if an earlier run sent the first try. */
export interface OrderEvent extends Interval {
  readonly toy: string;
  readonly quantity: number;
  readonly outcome:
    | { readonly kind: 'placed'; readonly number: number }
    /** The store declined the order, usually because the stock was too low. */
    | { readonly kind: 'rejected' }
    /** The store was unavailable and certainly did not place the order. */
    | { readonly kind: 'failed' }
    /** The order may take effect at any time after `sentMs`, or never. */
    | { readonly kind: 'unknown' };
  /** Whether an attempt to place this order failed because the store was unavailable. */
  readonly metOutage: boolean;
  /** True if the client was interrupted and stopped waiting for the outcome. */
  readonly isAborted?: boolean;
}

/** Records the reads and orders of a simulated shopper. */
export interface HistoryRecorder {
  read(event: ReadEvent): void;
  order(event: OrderEvent): void;
}

/**
 * An order number that the store gave to none of the test clients, so it may belong to another shopper. `content` is
 * absent if the lookup failed, in which case the order may or may not exist.
 */
export interface OtherOrder {
  readonly number: number;
  readonly content?: { readonly toy: string; readonly quantity: number };
}

/** Everything that the clients observed. Times count from the start of the first run. */
export interface History {
  /** The recorded reads. Some may be omitted, which never makes a check report a false violation. */
  readonly reads: readonly ReadEvent[];
  /** The number of reads that were not recorded because the history was full. */
  readonly readsOmitted: number;
  readonly orders: readonly OrderEvent[];
  readonly mismatches: readonly Mismatch[];
  /** The number of acknowledged orders that the clients did not try to read back. */
  readonly unverified: number;
  /** The number of the last order that a shopper's lookup returned. */
  readonly lastServedNumber?: number | undefined;
  /** An example of a failed lookup, if the store has no working route for lookups. */
  readonly lookupRouteFailure?: string;
  readonly wrongAnswers: readonly string[];
  /** Orders that other shoppers placed or may have placed, found by looking up numbers that no test client got. */
  readonly otherOrders: readonly OtherOrder[];
  /** An order for far more than the stock, which the client may send last to check that the store rejects it. */
  readonly oversized?: Pick<OrderEvent, 'toy' | 'quantity'> & { readonly isPlaced: boolean };
}

/** How the store restocks. The stock checks never report an increase that the rule permits. */
export type RestockRule =
  /**
   * A toy is refilled some time after it has sold out. Giving `level` makes the checks strict: they then assume that a
   * toy is refilled only at a stock of 0, and to exactly `level`.
   */
  | { readonly kind: 'sold-out'; readonly level?: number }
  | { readonly kind: 'never' }
  /** The stock may increase at any time. */
  | { readonly kind: 'any' };

export type Finding = Pick<RequirementResult, 'status' | 'detail'> & { readonly examples?: readonly string[] };
