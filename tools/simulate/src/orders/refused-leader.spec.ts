import { describe, expect, it } from '@jest/globals';
import { generatePlannedOrders } from './schedule/generate-order-plan.js';
import { keysOfADay } from './schedule/order-plan.js';
import { runOrderPlan } from './schedule/run-order-plan.js';
import { calmGroup } from './store/group-tuning.js';
import { timing } from './store/timing.js';
import { Prng } from '../world/prng.js';

const refusedMs = 10 * timing.orderDeadlineMs;

describe('a leader whose connections to and from all followers are refused, while frontends and the catalog still reach it', () => {
  it.each([1, 2, 3, 4])(
    'blocks no shopper: every order is placed before the partition heals (seed %i)',
    async (seed) => {
      const random = new Prng(seed);

      const { report, failure } = await runOrderPlan({
        seed,
        host: 'bare',
        stock: { tux: 200, fox: 200 },
        group: calmGroup,
        keys: keysOfADay,
        shoppers: {
          wishes: Array.from({ length: 3 }, () => generatePlannedOrders(random, 4)),
          pauseMsMax: 40,
          impatience: 0,
        },
        faultsMs: refusedMs,
        faults: [
          { atMs: 100, fault: { kind: 'refuse', from: 'leader', to: 'replicas', isMutual: true, forMs: refusedMs } },
        ],
      });

      expect(failure).toBeUndefined();
      expect(report).toMatchObject({ unanswered: 0 });
    },
  );
});
