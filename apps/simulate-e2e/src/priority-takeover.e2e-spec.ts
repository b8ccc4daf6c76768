import { describe, expect, it } from '@jest/globals';
import { generatePlannedOrders, takeoverStableMs } from '@toystore/simulate/orders/schedule/generate-order-plan';
import { keysOfADay } from '@toystore/simulate/orders/schedule/order-plan';
import type { OrderReport } from '@toystore/simulate/orders/schedule/plan-outcome';
import { runOrderPlan } from '@toystore/simulate/orders/schedule/run-order-plan';
import { calmGroup } from '@toystore/simulate/orders/store/group-tuning';
import { Prng } from '@toystore/simulate/world/prng';

const seeds = Array.from({ length: 6 }, (_, offset) => offset + 1);

/** Runs continuous orders and makes the replica with the lowest priority the leader. There are no other faults. */
async function run(seed: number, priorityTakeoverStableMs: number): Promise<OrderReport> {
  const random = new Prng(seed);
  const { report, failure } = await runOrderPlan({
    seed,
    host: 'bare',
    stock: { tux: 200, fox: 200 },
    group: { ...calmGroup, tuning: { ...calmGroup.tuning, raft: { priorityTakeoverStableMs } } },
    keys: keysOfADay,
    shoppers: {
      wishes: Array.from({ length: 6 }, () => generatePlannedOrders(random, 12)),
      pauseMsMax: 40,
      impatience: 0,
    },
    faultsMs: 1_500,
    faults: [{ atMs: 100, fault: { kind: 'hand over', to: 'order-1' } }],
  });
  expect(failure).toBeUndefined();
  return report;
}

describe('a simulated follower with a higher priority than the leader', () => {
  it('takes over leadership after priorityTakeoverStableMs, without causing any additional failed request', async () => {
    for (const seed of seeds) {
      const [without, taken] = [await run(seed, 0), await run(seed, takeoverStableMs)];

      expect(without.happened.get('priority took over')).toBeUndefined();
      // The takeover happens twice if the initial leader did not have the highest priority either.
      expect(taken.happened.get('priority took over')).toBeGreaterThanOrEqual(1);
      expect({ seed, lost: taken.unanswered }).toEqual({ seed, lost: without.unanswered });
    }
  });
});
