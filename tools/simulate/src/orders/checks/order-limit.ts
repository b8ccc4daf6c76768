import { type OrderOutcome, type OrderRequest, toDecimal } from '@toystore/contracts';
import type { Store } from '../store/store.js';

/**
 * Checks an outcome against the price at its sale. Any request with the order's key may have been the first, so the
 * outcome must follow from one of their `limits`.
 */
export function checkLimit(
  { truth, world }: Store,
  { key, name, quantity }: OrderRequest,
  { outcome, limits }: { readonly outcome: OrderOutcome; readonly limits: readonly number[] },
): void {
  const priceCents = truth.priceAtSale(key, name) ?? NaN;
  const costCents = priceCents * quantity;
  if (outcome.kind === 'placed' && costCents > Math.max(...limits))
    world.violate('Within Limit', `${key} accepts ${limits.join(' or ')} cents, and is placed for ${costCents}`);
  if (
    outcome.kind === 'price_too_high' &&
    (costCents <= Math.min(...limits) || outcome.price !== toDecimal(priceCents))
  )
    world.violate('Within Limit', `${key} costs ${costCents} cents, and is refused at a price of ${outcome.price}`);
  if (outcome.kind === 'unknown_product' && !Number.isNaN(priceCents))
    world.violate('Known Answers', `${key} is rejected as an unknown product, but the store sells ${name}`);
}
