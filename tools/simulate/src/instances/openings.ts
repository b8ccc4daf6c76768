import type { Prng } from '../world/prng.js';
import { changeMs, type ChangeStep, type InstancesPlan, type Step } from './plan.js';

type Opening = (random: Prng) => Pick<InstancesPlan, 'instances' | 'steps'>;

const instances = ['serves', 'serves', 'serves'] as const;
const read: Step = { kind: 'read', toy: 'tux' };
const wait = (ms: number): Step => ({ kind: 'wait', ms });
const elect = (...heardAfterMs: number[]): Step => ({ kind: 'elect', at: 1, heardAfterMs });
const cut = (at: number): Step => ({ kind: 'cut', at, ms: 9_000 });

function change(at: number, manner: ChangeStep['manner'] = 'plain', lastsMs = 0): Step {
  return { kind: 'change', at, toy: 'tux', manner, names: 'key', lastsMs };
}

/** Beginnings that chance alone seldom finds, with random timing. Instance 0 leads at first. */
export const openings: Readonly<Record<string, Opening>> = {
  /** Changes under a leader that does not know of its successor, and has no lease to wait for. */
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
  /** Renews its lease there; the restart shifts its heartbeats against the leader's proofs. */
  'deposed reader': (random) => ({
    instances,
    steps: [
      ...[wait(random.integer(0, 500)), { kind: 'restart', at: 2 } as const, wait(random.integer(500, 1_000))],
      ...[read, elect(6_000, 0, 6_000), change(1)],
    ],
  }),
  /** Is cut off just before a new leader empties the caches. */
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
  'first deployment': () => ({ instances: ['tells', 'tells', 'unaware'], steps: [change(2)] }),
};
