import { refusedPriceFor } from '../../price-refusal/price-refusal.js';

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

/** What a request receives: the settlement of its order, or the refusal that a placeholder records. */
export type Verdict = Settlement | { readonly kind: 'price_refused'; readonly priceCents: number };

/** Returns what a finished key means for the order with this fingerprint, or undefined if it belongs to another order. */
export function verdictFor(
  finished: Pick<FinishedKey, 'fingerprint' | 'settlement'>,
  fingerprint: string,
): Verdict | undefined {
  const { settlement } = finished;
  if (finished.fingerprint === fingerprint) return settlement;
  if (settlement.kind === 'placed') return undefined;
  const priceCents = refusedPriceFor({ fingerprint: finished.fingerprint, reason: settlement.reason }, fingerprint);
  return priceCents === undefined ? undefined : { kind: 'price_refused', priceCents };
}
