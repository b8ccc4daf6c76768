import type { Prng } from '../../world/prng.js';
import { calmGroup } from '../store/group-tuning.js';
import { catalogNames, frontendNames } from '../store/process-names.js';
import { realTiming } from '../store/timing.js';
import type { OrderFault } from './order-fault.js';
import { keysOfADay, type OrderPlan } from './order-plan.js';

/** Runs from this seed on have lasting slowness. With an even seed it is the only fault, and progress is checked. */
export const firstSeedWithSlowness = 3_000_000;

/** The store guarantees that no request fails up to 400 ms. Real links vary, so the simulation demands a margin. */
const roundTripMsMax = 550;

export function withSlowness(plan: OrderPlan, random: Prng): OrderPlan {
  if (plan.seed % 2 === 1)
    return {
      ...plan,
      faults: [{ atMs: 0, fault: generateSlowLinks(random, random.integer(20, 200)) }, ...plan.faults],
    };
  const fault: OrderFault = random.chance(0.2)
    ? { kind: 'slow reads', readMs: random.pick([500, 2_000]) }
    : generateSlowLinks(random, random.pick([200, 300, 400, roundTripMsMax, random.integer(100, roundTripMsMax)]));
  // The longer lease survives slower links, so sales keep waiting for invalidations.
  const lengthMs = plan.seed % 4 === 0 ? realTiming.leaseMsChoices[0] : realTiming.leaseMsWithStandbys;
  const leaseMs = Object.fromEntries(catalogNames.map((name) => [name, lengthMs]));
  const orders = (): OrderPlan['shoppers']['wishes'][number] =>
    Array.from({ length: 7 }, () => ({ name: random.pick(['tux', 'fox']), quantity: 1 }));
  return {
    seed: plan.seed,
    host: plan.host,
    isOnlySlow: true,
    stock: { tux: 100, fox: 100 },
    group: { ...calmGroup, tuning: { heartbeatMs: 100, electionTimeoutMs: [500, 1_000], limits: {}, raft: {} } },
    keys: keysOfADay,
    ...(random.chance(0.8) && { standBys: { leaseMs } }),
    shoppers: { impatience: 0, pauseMsMax: 250, wishes: Array.from({ length: random.pick([1, 1, 3]) }, orders) },
    faultsMs: 25_000,
    faults: [{ atMs: random.integer(0, 300), fault }],
  };
}

function generateSlowLinks(random: Prng, roundTripMs: number): OrderFault {
  if (random.chance(0.5)) return { kind: 'slow links', roundTripMs };
  const victims = random.pick<readonly string[]>([
    ['leader', 'serving catalog'],
    ['leader'],
    ['serving catalog'],
    [frontendNames[0]],
  ]);
  return { kind: 'slow links', victims, roundTripMs };
}
