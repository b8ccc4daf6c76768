import { catalogNames } from '../store/process-names.js';
import { timing } from '../store/timing.js';
import type { Prng } from '../../world/prng.js';
import type { OrderFault, TimedOrderFault } from './order-fault.js';
import type { StandbyPlan } from './order-plan.js';

/**
 * Simulation runs from this seed on have three catalog processes, and faults that move leadership among them. Lower
 * seeds have one catalog, so that they keep producing the same runs.
 */
export const firstSeedWithStandbys = 2_000_000;

const serving = 'serving catalog';

export function generateStandbys(random: Prng): StandbyPlan {
  return { leaseMs: Object.fromEntries(catalogNames.map((name) => [name, random.pick(timing.leaseMsChoices)])) };
}

/** Generates faults that move the catalog's leadership back and forth within one lease, sometimes on slow disks. */
export function generateTransfers(random: Prng, faultsMs: number): readonly TimedOrderFault[] {
  const everyMs = random.pick([100, 250, 600]);
  const faults: TimedOrderFault[] = [];
  for (let atMs = random.integer(0, everyMs); atMs < faultsMs; atMs += random.integer(1, 2 * everyMs))
    faults.push({ atMs, fault: generateTransfer(random) });
  return faults;
}

function generateTransfer(random: Prng): OrderFault {
  const forMs = random.pick([30, 150, 600]);
  const to = random.pick(catalogNames);
  switch (random.integer(1, 8)) {
    case 1:
      return { kind: 'kill catalog', downMs: forMs };
    case 2:
      return { kind: 'pause', victim: serving, forMs };
    case 3:
      return { kind: 'isolate', victim: serving, forMs };
    case 4:
      return { kind: 'slow disk', victim: to, syncMs: random.integer(10, 100), forMs: 2 * forMs };
    default:
      return { kind: 'hand the catalog over', to };
  }
}
