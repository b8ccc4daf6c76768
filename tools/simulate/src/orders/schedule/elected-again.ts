import { calmGroup } from '../store/group-tuning.js';
import { catalogNames } from '../store/process-names.js';
import { timing } from '../store/timing.js';
import { Prng } from '../../world/prng.js';
import { drawWishes } from './draw-order-plan.js';
import type { OrderFault, TimedOrderFault } from './order-fault.js';
import { keysOfADay, type OrderPlan } from './order-plan.js';

const [first, second, third] = catalogNames;
const [longMs, shortMs] = timing.leaseMsOfLives;

/** When the first catalog takes over, and when it is handed leadership again: just before it has led for a long lease. */
const electedMs = 700;
const againMs = electedMs + longMs - 100;
const syncMs = 40;

/**
 * Several catalogs, of which one is elected again when it would forget longer leases than its own:
 *
 * 1. The second one grants long leases. The first one takes over, and would forget them once they are over.
 * 2. Before that the second one leads again and grants new ones, then a frontend with such a lease is cut off.
 * 3. The first one is elected again. Over slow disks it takes a moment until it is serving as leader, and in it the time of 1 is up.
 * 4. The third one takes over, and has to wait for the lease of 2 as well.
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
    // Somebody comes all the time, and looks before ordering: so caches are filled while orders wait.
    shoppers: { wishes: Array.from({ length: 16 }, () => drawWishes(random, 2)), pauseMsMax: 1_400, impatience: 0 },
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
