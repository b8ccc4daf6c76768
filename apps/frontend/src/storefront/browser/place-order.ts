import type { OrderPlacedAnswer, ProblemDetails } from '@toystore/contracts';
import { type Invalid, type Placed, type Purchase, type Rejected, totalOf } from './purchase.js';
import { jsonOf, orderTimeoutMs, send } from './store-api.js';

/**
 * Every response that is not the store's own verdict is `unknown`, even a 503. The browser may have repeated the request
 * by itself after the store had placed the order, and a proxy has errors of its own.
 */
export type AttemptResult = Placed | Rejected | Invalid | { readonly kind: 'unknown'; readonly retryAfterMs?: number };

const problemPrefix = 'urn:toystore:problem:';
const retryAfterSecondsMax = 30;

/**
 * Sends an order once.
 *
 * @param currency the store's present currency. `Max-Cost` has none, so the store cannot notice that it has changed.
 */
export async function placeOrder({ key, offer, ...order }: Purchase, currency: string): Promise<AttemptResult> {
  // Without a price in this currency, the shopper has agreed to no cost. The store still returns an order that it has
  // already placed, and otherwise rejects the key for good.
  const maxCost = offer?.currency === currency ? totalOf(offer, order.quantity) : 0;
  const response = await send(
    'orders',
    {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'idempotency-key': key, 'max-cost': maxCost.toFixed(2) },
      body: JSON.stringify(order),
    },
    orderTimeoutMs,
  );
  if (!response) return { kind: 'unknown' };
  const body = await jsonOf<Partial<OrderPlacedAnswer & ProblemDetails> | null>(response);
  const placed = response.status === 200 ? body?.data : undefined;
  if (typeof placed?.order_number === 'number')
    return { kind: 'placed', orderNumber: placed.order_number, cost: placed.cost, time: placed.time };
  const type = String(body?.type);
  if (type === `${problemPrefix}insufficient-stock`) return { kind: 'rejected', reason: 'insufficient_stock' };
  if (type === `${problemPrefix}unknown-product`) return { kind: 'rejected', reason: 'unknown_product' };
  if (type === `${problemPrefix}price-too-high`)
    return {
      kind: 'rejected',
      reason: !offer ? 'no_price' : offer.currency === currency ? 'price_too_high' : 'other_currency',
    };
  if (response.status === 400 && type.startsWith(problemPrefix)) return { kind: 'invalid', detail: body?.detail ?? '' };
  const seconds = Number(response.headers.get('retry-after'));
  return seconds > 0
    ? { kind: 'unknown', retryAfterMs: Math.min(seconds, retryAfterSecondsMax) * 1000 }
    : { kind: 'unknown' };
}
