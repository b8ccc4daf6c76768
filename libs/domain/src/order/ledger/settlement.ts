export type RejectionReason = 'insufficient_stock' | 'unknown_product';

export type DebitOutcome = 'sold' | RejectionReason;

/** The final outcome of an order. Only the first outcome that is applied for an order counts. */
export type Settlement =
  | {
      readonly kind: 'placed';
      readonly number: number;
      /** The catalog's version after the sale. */
      readonly version?: string | undefined;
    }
  | { readonly kind: 'refused'; readonly reason: RejectionReason };

/** The record that is stored for an idempotency key once its order has an outcome. */
export interface FinishedKey {
  readonly key: string;
  readonly fingerprint: string;
  readonly settlement: Settlement;
  /** The timestamp of the log entry that recorded the order's outcome, in ms. */
  readonly finishedAt: number;
}
