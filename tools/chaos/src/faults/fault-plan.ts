import type { Prng } from '@toystore/simulate/world/prng';
import { type ProcessFaults, generateProcessFaults } from './process-faults.js';

/** `server` is the PostgreSQL or etcd server that stores the log. */
export const victims = ['leader', 'follower', 'catalog', 'frontend', 'all-orders', 'server'] as const;
export type Victim = (typeof victims)[number];

/** The processes from which a victim can be partitioned. */
export type Counterpart = 'orders' | 'catalog' | 'frontends';

/** The direction in which traffic is dropped. */
export type Loss = 'both-ways' | 'from-victim' | 'to-victim';

/** One fault, with its delay after the store has recovered from the previous one. */
export type Fault = {
  readonly victim: Victim;
  readonly gapMs: number;
  /** How long the victim stays down, paused or partitioned. */
  readonly downMs: number;
  /** A number from 0 to 1 that selects one process if several match `victim`, such as one of the followers. */
  readonly which: number;
} & (
  | { readonly kind: 'kill' }
  /** SIGSTOP: connections stay open, but the process does not respond. */
  | { readonly kind: 'pause' }
  /**
   * An in-process fault: the victim crashes at a given point, stalls, or has a faulty disk. Never used for a frontend,
   * PostgreSQL or etcd.
   */
  | { readonly kind: 'suffer'; readonly ailment: ProcessFaults }
  /**
   * A network partition. With `refuse`, connections are reset and refused, and without it traffic is dropped silently.
   * `refuse` is always false for a one-way partition.
   */
  | { readonly kind: 'cut'; readonly from: Counterpart; readonly loss: Loss; readonly refuse: boolean }
);

export interface FaultMix {
  /** Mean time between two faults, ms. */
  readonly meanGapMs: number;
  readonly victims: readonly Victim[];
  /** Share of faults that are pauses (SIGSTOP), 0 to 1. */
  readonly pauseShare: number;
  /** Share of faults that are network partitions, 0 to 1. */
  readonly cutShare: number;
  /**
   * Share of in-process faults (crash points, stalls, disk faults), 0 to 1. Default 0. The remaining faults are kills.
   * A frontend is killed instead of getting an in-process fault, and PostgreSQL or etcd is only ever killed.
   */
  readonly sufferShare?: number;
}

const counterparts: Readonly<Record<Victim, readonly Counterpart[]>> = {
  leader: ['orders', 'catalog', 'frontends'],
  follower: ['orders', 'catalog', 'frontends'],
  'all-orders': ['catalog', 'frontends'],
  catalog: ['frontends', 'orders'],
  frontend: ['catalog', 'orders'],
  server: [],
};
const losses: readonly Loss[] = ['both-ways', 'from-victim', 'to-victim'];
const killMs = { min: 300, max: 2_000 } as const;
/** The duration of a fault. The maximum exceeds every lease, timeout and deadline of the store. */
const faultDurationMs = { min: 500, max: 10_000 } as const;

/** Generates an endless sequence of faults, which is the same for the same seed. */
export function* generateFaults(
  random: Prng,
  { meanGapMs, victims, pauseShare, cutShare, sufferShare = 0 }: FaultMix,
): Generator<Fault, never> {
  for (;;) {
    const gapMs = Math.round(meanGapMs * (0.3 + 1.4 * random.next()));
    const roll = random.next();
    const victim = random.pick(victims);
    const which = random.next();
    if (victim === 'server') {
      yield { kind: 'kill', victim, which, gapMs, downMs: random.integer(killMs.min, killMs.max) };
    } else if (roll < pauseShare) {
      yield { kind: 'pause', victim, which, gapMs, downMs: generateDuration(random) };
    } else if (roll < pauseShare + cutShare) {
      const loss = random.pick(losses);
      const from = random.pick(counterparts[victim]);
      const refuse = loss === 'both-ways' && random.next() < 0.3;
      yield { kind: 'cut', victim, which, gapMs, downMs: generateDuration(random), from, loss, refuse };
    } else if (roll < pauseShare + cutShare + sufferShare && victim !== 'frontend') {
      const downMs = generateDuration(random);
      yield { kind: 'suffer', victim, which, gapMs, downMs, ailment: generateProcessFaults(random, victim, downMs) };
    } else {
      yield { kind: 'kill', victim, which, gapMs, downMs: random.integer(killMs.min, killMs.max) };
    }
  }
}

/**
 * Removes pauses from the fault mix, for platforms without SIGSTOP. The other kinds of fault keep their proportions. A
 * mix of only pauses becomes one of only kills.
 */
export function withoutPauses(mix: FaultMix): FaultMix {
  const { pauseShare, cutShare, sufferShare = 0 } = mix;
  const scale = pauseShare < 1 ? 1 / (1 - pauseShare) : 0;
  return { ...mix, pauseShare: 0, cutShare: cutShare * scale, sufferShare: sufferShare * scale };
}

/** Picks a duration from a log-uniform distribution. */
function generateDuration(random: Prng): number {
  return Math.round(faultDurationMs.min * (faultDurationMs.max / faultDurationMs.min) ** random.next());
}
