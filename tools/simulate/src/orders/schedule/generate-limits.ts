import type { Prng } from '../../world/prng.js';
import type { OrderPlan } from './order-plan.js';

/** The unit prices between which toys move, and at which shoppers set their limits, in cents. */
export const swingingPrices = [100, 101, 150, 9_999_999_999] as const;

/** Returns the highest cost that an order accepts, or undefined for an order without a limit. */
export function generateLimit(random: Prng, quantity: number): number | undefined {
  return random.chance(0.2) ? undefined : random.pick(swingingPrices) * quantity + random.pick([-1, 0, 0, 1]);
}

/** Gives most orders a limit, and changes prices so often that many sales meet a change in flight. */
export function withLimits(plan: OrderPlan, random: Prng): OrderPlan {
  // With more shoppers and without pauses, orders share batches.
  const wishes = [...plan.shoppers.wishes, ...plan.shoppers.wishes].map((ofOne) =>
    ofOne.map((wish) => ({ ...wish, maxCostCents: generateLimit(random, wish.quantity) })),
  );
  return {
    ...plan,
    // An earlier release would ignore the limits.
    releases: undefined,
    swingPricesEveryMs: random.pick([5, 20, 100]),
    shoppers: { ...plan.shoppers, wishes, pauseMsMax: random.pick([1, plan.shoppers.pauseMsMax]) },
  };
}
