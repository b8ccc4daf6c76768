import { calmGroup } from '../store/group-tuning.js';
import { catalogNames } from '../store/process-names.js';
import { timing } from '../store/timing.js';
import { Prng } from '../../world/prng.js';
import { generatePlannedOrders } from './generate-order-plan.js';
import type { OrderFault, TimedOrderFault } from './order-fault.js';
import { keysOfADay, type OrderPlan } from './order-plan.js';

const [first, second, third] = catalogNames;
const [longMs, shortMs] = timing.leaseMsChoices;

/** When catalog 1 is elected and re-elected. The gap is just under `longMs`, the lease duration of catalog 2. */
const electedMs = 700;
const againMs = electedMs + longMs - 100;
const syncMs = 40;

/**
 * A fault plan for three catalog replicas. The log records the longest cache lease that a new leader must wait out. The
 * plan re-elects a replica just when its timer for discarding that record fires.
 *
 * 1. Catalog 2 grants long leases. Catalog 1 takes over, and sets a timer to discard the record once they have expired.
 * 2. Before then, catalog 2 leads again and grants new leases. A frontend with such a lease is partitioned.
 * 3. Catalog 1 is re-elected. Slow disks delay its start as leader, and the timer from step 1 fires meanwhile.
 * 4. Catalog 3 takes over, and must still wait for the lease from step 2.
 */
export function electedAgain(seed: number): OrderPlan {
  const random = new Prng(seed);
  return {
    seed,
    host: 'bare',
    stock: { tux: 500, fox: 500 },
    group: calmGroup,
    keys: keysOfADay,
    standBys: { leaseMs: { [first]: shortMs, [second]: longMs, [third]: shortMs } },
    // Shoppers arrive continuously and read before they order, so caches are filled while orders wait.
    shoppers: {
      wishes: Array.from({ length: 16 }, () => generatePlannedOrders(random, 2)),
      pauseMsMax: 1_400,
      impatience: 0,
    },
    faultsMs: 3_500,
    faults: [
      handOver(0, second),
      handOver(electedMs, first),
      handOver(electedMs + 60, second),
      ...atEach(againMs - 2, (to) => ({ kind: 'cut', from: 'frontend-2', to, forMs: 2_000 })),
      ...atEach(againMs - 1, (victim) => ({ kind: 'slow disk', victim, syncMs, forMs: 175 })),
      handOver(againMs, first),
      handOver(againMs + 185, third),
    ],
  };
}

function handOver(atMs: number, to: string): TimedOrderFault {
  return { atMs, fault: { kind: 'hand the catalog over', to } };
}

function atEach(atMs: number, fault: (catalog: string) => OrderFault): readonly TimedOrderFault[] {
  return catalogNames.map((name) => ({ atMs, fault: fault(name) }));
}
