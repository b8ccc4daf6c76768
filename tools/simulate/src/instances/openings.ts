import type { Prng } from '../world/prng.js';
import { changeMs, type ChangeStep, type InstancesPlan, type Step } from './plan.js';

export type Opening = (random: Prng) => Pick<InstancesPlan, 'instances' | 'steps'>;

export const instances = ['serves', 'serves', 'serves'] as const;
const read: Step = { kind: 'read', toy: 'tux' };
export const wait = (ms: number): Step => ({ kind: 'wait', ms });
const elect = (...heardAfterMs: number[]): Step => ({ kind: 'elect', at: 1, heardAfterMs });
export const cut = (at: number, ms = 9_000): Step => ({ kind: 'cut', at, ms });

export function change(at: number, manner: ChangeStep['manner'] = 'plain', lastsMs = 0): ChangeStep {
  return { kind: 'change', at, toy: 'tux', manner, names: 'key', lastsMs };
}

const repeated = (count: number, steps: () => readonly Step[]): Step[] => Array.from({ length: count }).flatMap(steps);

/** Scripted first steps of a simulation, for cases that random steps rarely reach. Instance 0 leads first. */
export const openings: Readonly<Record<string, Opening>> = {
  /** A write goes through a leader that is unaware of being deposed, and has no other lease holder to wait for. */
  'deposed writer': (random) => ({
    instances: ['serves', 'serves', 'tells'],
    steps: [
      cut(1),
      wait(random.integer(2_000, 3_500)),
      change(0, 'plain', random.integer(100, 1_000)),
      wait(10),
      elect(6_000, 0, 0),
    ],
  }),
  /**
   * A caching instance renews its lease with a deposed leader. It first restarts at a random time, to vary when its
   * renewals arrive relative to that leader's checks of its own leadership.
   */
  'deposed reader': (random) => ({
    instances,
    steps: [
      ...[wait(random.integer(0, 500)), { kind: 'restart', at: 2 } as const, wait(random.integer(500, 1_000))],
      ...[read, elect(6_000, 0, 6_000), change(1)],
    ],
  }),
  /** A reader is partitioned just before a new leader empties the caches. */
  'voided reader': (random) => ({
    instances,
    steps: [elect(), wait(changeMs + random.integer(0, 500)), read, cut(2), wait(1_000), change(0)],
  }),
  'lost writer': (random) => {
    const manner = random.pick([
      'dies after its commit',
      'dies before a late commit',
      'throws before a late commit',
    ] as const);
    return {
      instances,
      steps: [wait(random.integer(0, 500)), change(random.integer(0, 1), manner, random.pick([0, 8_000]))],
    };
  },
  'cut writer': (random) => ({
    instances: ['serves', random.pick(['serves', 'proceeds'] as const), 'serves'],
    steps: [cut(1), change(1, random.pick(['plain', 'invalidate', 'dies after its commit'] as const))],
  }),
  /** Hundreds of keys are invalidated by one or two writes, while entries derived from cached prices are rebuilt. */
  'many keys': (random) => ({
    instances,
    steps: [
      ...random.pick([[300], [200, 200]]).map((otherKeys, at) => ({ ...change(at), otherKeys })),
      { kind: 'browse', toy: 'tux' },
    ],
  }),
  /**
   * An instance crashes in nested `mutate` calls, for a price and for an entry derived from it. It has registered the
   * two writes with the leader separately, so they time out there one after the other.
   */
  'lost nested writer': (random) => ({
    instances,
    steps: [
      ...[wait(random.integer(0, 500)), change(1, 'nested, and dies before a late commit', random.integer(50, 400))],
      ...repeated(80, () => [read, wait(100)]),
    ],
  }),
  'first deployment': () => ({ instances: ['tells', 'tells', 'unaware'], steps: [change(2)] }),
};
