import { frontendNames, replicaNames } from '../store/process-names.js';
import type { Prng } from '../../world/prng.js';
import type { TimedOrderFault } from './order-fault.js';

/** Runs with this seed or higher also inject refused connections. Lower seeds do not, so they replay as before. */
export const firstSeedWithRefusals = 1_000_000;

/**
 * Generates one or two faults that refuse connections. Half of them isolate the leader from the other replicas, while
 * frontends and the catalog still reach it.
 */
export function generateRefusals(random: Prng, faultsMs: number): readonly TimedOrderFault[] {
  const all = ['catalog', ...replicaNames, ...frontendNames];
  return Array.from({ length: random.integer(1, 2) }, () => {
    const atMs = random.integer(0, Math.floor(faultsMs / 2));
    const forMs = random.pick([150, 600, 1_500, faultsMs]);
    return random.chance(0.5)
      ? { atMs, fault: { kind: 'refuse', from: 'leader', to: 'replicas', isMutual: true, forMs } }
      : {
          atMs,
          fault: { kind: 'refuse', from: random.pick(all), to: random.pick(all), isMutual: random.chance(0.5), forMs },
        };
  });
}
