import type { Prng } from '../random/prng.js';

const orderQuantityMin = 1;
export const orderQuantityMax = 5;

/** One step of a simulated shopper: a product query, then an order if `order` is set and the product is in stock. */
export interface Visit {
  readonly product: string;
  readonly order: { readonly quantity: number } | undefined;
}

export interface PlanOptions {
  readonly requests: number;
  /** The fraction of product queries that an order follows: exactly `round(requests × prob)` of them. */
  readonly prob: number;
  /** The product names to pick from. The list must not be empty unless `requests` is 0. */
  readonly products: readonly string[];
}

/**
 * Generates one simulated shopper's product queries and orders. The same `prng` state and options give the same
 * sequence. It is lazy, because generating a million up front would block the other shoppers in the process.
 */
export function* planSession(prng: Prng, { requests, prob, products }: PlanOptions): Generator<Visit> {
  const ordering = pickPositions(prng, { from: requests, count: Math.round(requests * prob) });
  for (let position = 0; position < requests; position += 1) {
    const product = products[prng.below(products.length)];
    if (product === undefined) throw new TypeError('A session cannot be planned without products.');
    // Generate a quantity even if no order follows, so that the random sequence of products does not depend on `prob`.
    const quantity = orderQuantityMin + prng.below(orderQuantityMax - orderQuantityMin + 1);
    yield { product, order: ordering[position] === 1 ? { quantity } : undefined };
  }
}

/** Marks `count` different positions out of `from` with 1, each set equally likely (a Fisher–Yates shuffle). */
function pickPositions(prng: Prng, { from, count }: { from: number; count: number }): Uint8Array {
  const positions = new Uint32Array(from).map((_, position) => position);
  const marks = new Uint8Array(from);
  for (let picked = 0; picked < from; picked += 1) {
    const other = picked + prng.below(from - picked);
    const chosen = positions[other] as number;
    positions[other] = positions[picked] as number;
    if (picked < count) marks[chosen] = 1;
  }
  return marks;
}
