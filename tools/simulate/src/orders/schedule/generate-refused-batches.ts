import { calmLinks } from '../network/network.js';
import type { Prng } from '../../world/prng.js';
import type { TimedOrderFault } from './order-fault.js';
import type { OrderPlan } from './order-plan.js';

/** The catalog refuses every batch with this product, even after the faults have ended. */
export const refusedProduct = 'wasp';

/**
 * Adds orders that the catalog never accepts, and periods in which it refuses any batch. The network duplicates calls,
 * so a refused batch has often been sold by another attempt.
 */
export function withRefusedBatches(plan: OrderPlan, random: Prng): OrderPlan {
  // With more shoppers and without pauses, orders share batches.
  const wishes = [...plan.shoppers.wishes, ...plan.shoppers.wishes].map((ofOne) =>
    ofOne.map((wish) => (random.chance(0.15) ? { ...wish, name: refusedProduct } : wish)),
  );
  const refusals = Array.from({ length: random.integer(1, 3) }, (): TimedOrderFault => ({
    atMs: random.integer(0, Math.floor(plan.faultsMs / 2)),
    fault: {
      kind: 'refuse batches',
      status: random.pick([400, 413, 422]),
      share: random.pick([0.3, 0.6, 1]),
      forMs: random.pick([150, 600, plan.faultsMs]),
    },
  }));
  const echoes: TimedOrderFault = {
    atMs: 0,
    fault: { kind: 'echoes', conditions: { ...calmLinks, duplication: 0.5 } },
  };
  return {
    ...plan,
    shoppers: { ...plan.shoppers, wishes, pauseMsMax: random.pick([1, plan.shoppers.pauseMsMax]) },
    faults: [echoes, ...plan.faults, ...refusals].sort((left, right) => left.atMs - right.atMs),
  };
}
