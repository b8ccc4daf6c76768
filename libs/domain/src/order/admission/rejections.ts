import { optionalContentOf, type OrderContent, type PlaceOrderRefusal, toDecimal } from '@toystore/contracts';
import type { RejectionReason } from '../ledger/order-command.js';

type RejectionOf<K extends PlaceOrderRefusal['kind']> = Extract<PlaceOrderRefusal, { kind: K }>;

/**
 * The rejection for an order that the catalog did not sell, because the product is unknown or the stock is
 * insufficient.
 */
export function notSold(reason: RejectionReason, { name, quantity }: OrderContent): PlaceOrderRefusal {
  const detail =
    reason === 'unknown_product'
      ? `There is no product '${name}'.`
      : `There are fewer than ${quantity} of '${name}' in stock.`;
  return { kind: reason, detail };
}

/** The rejection for an order that would have cost more than the first request with its key accepted. */
export function priceTooHigh(priceCents: number, { name, quantity }: OrderContent): RejectionOf<'price_too_high'> {
  const price = toDecimal(priceCents);
  const cost = toDecimal(priceCents * quantity);
  const detail = `The price of '${name}' was ${price.toFixed(2)} when the order arrived, so it would have cost ${cost.toFixed(2)}, which is more than it accepted. Nothing was placed. To buy at this price, order again with a new Idempotency-Key and a higher Max-Cost.`;
  return { kind: 'price_too_high', detail, price };
}

export const keyReused: RejectionOf<'key_reused'> = {
  kind: 'key_reused',
  detail: 'The Idempotency-Key was used for another order. Use a new key for a new order.',
};

/** The rejection for an order that needs something that is unavailable, such as the catalog. Nothing was written. */
export const unavailable = (why: string): RejectionOf<'unavailable'> => ({
  kind: 'unavailable',
  detail: `The order was not placed: ${why}.`,
});

/** The rejection for an order with an optional field that some process may not support. Nothing was written. */
export function fieldNotKnown(order: OrderContent, blocker: string): RejectionOf<'unavailable'> {
  const fields = Object.keys(optionalContentOf(order) ?? {}).join(', ');
  return unavailable(
    `'${fields}' is accepted only when every order replica and catalog supports it, but ${blocker}. Send the order without it, or retry later`,
  );
}

/** The rejection for an order that exceeds a load limit. Nothing was written. */
export const overloaded = (why: string): RejectionOf<'overloaded'> => ({
  kind: 'overloaded',
  detail: `The order was not placed: ${why}.`,
});

/** The rejection for an order that arrives while the memory for idempotency keys is full. Nothing was written. */
export const keyMemoryFull: RejectionOf<'overloaded'> = {
  kind: 'overloaded',
  detail:
    'The order was not placed: the store retains every idempotency key for a day, and its memory for them is full. Send the order again later. The operator can raise the limit (KEY_MEMORY_MB).',
  retryAfterMs: 60_000,
};

/**
 * The response for an order that is or may be in progress. It will be either placed or rejected, and a retry with the
 * same key returns the outcome.
 */
export const outcomeUnknown = (why: string): RejectionOf<'outcome_unknown'> => ({
  kind: 'outcome_unknown',
  detail: `The outcome is unknown: ${why}. Retry with the same Idempotency-Key.`,
});
