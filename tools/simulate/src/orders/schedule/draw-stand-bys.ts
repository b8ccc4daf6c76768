import { catalogNames } from '../store/process-names.js';
import { timing } from '../store/timing.js';
import type { Prng } from '../../world/prng.js';
import type { OrderFault, TimedOrderFault } from './order-fault.js';
import type { StandByPlan } from './order-plan.js';

/**
 * Schedules of this seed and later ones have three catalogs, and faults that make them take turns besides everything else.
 * Those of earlier seeds have one, so that each of them still replays what it has always replayed.
 */
export const firstSeedWithStandBys = 2_000_000;

const serving = 'serving catalog';

export function drawStandBys(random: Prng): StandByPlan {
  return { leaseMs: Object.fromEntries(catalogNames.map((name) => [name, random.pick(timing.leaseMsOfLives)])) };
}

/** Leadership goes to and fro within the time of a lease, now and then over a disk that lengthens each step. */
export function drawTurns(random: Prng, faultsMs: number): readonly TimedOrderFault[] {
  const everyMs = random.pick([100, 250, 600]);
  const faults: TimedOrderFault[] = [];
  for (let atMs = random.integer(0, everyMs); atMs < faultsMs; atMs += random.integer(1, 2 * everyMs))
    faults.push({ atMs, fault: drawTurn(random) });
  return faults;
}

function drawTurn(random: Prng): OrderFault {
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
