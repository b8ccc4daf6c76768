import type { Fault as ProcessFault } from '@toystore/contracts';
import type { Prng } from '@toystore/simulate/world/prng';
import type { Victim } from './fault-plan.js';

/** Faults that are injected together inside one process, such as a crash point, a stall or a disk fault. */
export type ProcessFaults = readonly ProcessFault[];

const pointsOfTheLeader = [
  'before-send',
  'before-commit',
  'after-intent-commit',
  'after-debit-answer',
  'before-reply',
  'after-reply',
  'before-sync',
] as const;
const bytesFreeMax = 4_000;
const syncMs = { min: 50, max: 1_500 } as const;

/**
 * Picks random faults to inject inside the target process. A crash at a named point in the code happens only if the
 * process reaches that point while the fault is active.
 */
export function generateProcessFaults(
  random: Prng,
  victim: Exclude<Victim, 'frontend' | 'server'>,
  downMs: number,
): ProcessFaults {
  const hit = random.integer(1, 5);
  const kind = random.pick(['die', 'die', 'lose', 'block', 'full', 'slow', 'refuse'] as const);
  switch (kind) {
    case 'die':
      return [{ kind: 'kill', at: victim === 'leader' ? random.pick(pointsOfTheLeader) : 'before-sync', hit }];
    case 'lose':
      return [{ kind: 'lose-unsynced' }, { kind: 'kill', at: 'before-sync', hit }];
    case 'block':
      return [{ kind: 'block', ms: downMs }];
    case 'full':
      return [{ kind: 'disk-full', bytes: random.integer(0, bytesFreeMax) }];
    case 'slow':
      return [{ kind: 'slow-sync', ms: random.integer(syncMs.min, syncMs.max) }];
    case 'refuse':
      return [{ kind: 'sync-error' }];
  }
}
