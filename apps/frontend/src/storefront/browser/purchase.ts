import type { OrderRequest } from '@toystore/contracts';

/** The price of one item. */
export interface Offer {
  readonly price: number;
  /** An ISO 4217 code. */
  readonly currency: string;
}

/** What one confirmation shows. Its values and its idempotency key never change. */
export interface Purchase extends OrderRequest {
  /** It is missing in a purchase or a receipt that release 0.10.0 stored. */
  readonly offer?: Offer;
}

/** Validates a purchase that was read from the browser's storage. */
export function isPurchase(value: unknown): value is Purchase {
  const candidate = value as Partial<Purchase> | null | undefined;
  return (
    typeof candidate?.name === 'string' &&
    typeof candidate.key === 'string' &&
    Number.isSafeInteger(candidate.quantity) &&
    (candidate.note === undefined || typeof candidate.note === 'string') &&
    (candidate.offer === undefined || isOffer(candidate.offer))
  );
}

function isOffer(candidate: Partial<Offer> | null): boolean {
  return Number.isFinite(candidate?.price) && /^[A-Z]{3}$/.test(String(candidate?.currency));
}

/** Multiplies in cents, because a product of decimal fractions can be slightly too low. */
export function totalOf({ price }: Offer, quantity: number): number {
  return (Math.round(price * 100) * quantity) / 100;
}

export interface Placed {
  readonly kind: 'placed';
  readonly orderNumber: number;
  readonly cost?: number | undefined;
  readonly time?: string | undefined;
}

/** A rejection that the store has recorded under the key, so that it holds for every attempt. */
export interface Rejected {
  readonly kind: 'rejected';
  readonly reason: 'insufficient_stock' | 'unknown_product' | 'price_too_high' | 'other_currency' | 'no_price';
}

/** The store's 400 for one request. It precedes the lookup of the key, so it says nothing about other attempts. */
export interface Invalid {
  readonly kind: 'invalid';
  readonly detail: string;
}

export interface Unconfirmed {
  readonly kind: 'unconfirmed';
  /** The browser's clock when the order was first sent. */
  readonly sinceMs: number;
}

/** What the page knows about a purchase. `not_sent` means that no request has left the browser. */
export type Outcome = Placed | Rejected | Invalid | Unconfirmed | { readonly kind: 'not_sent' };
