import type { Prng } from '../world/prng.js';
import { changeMs, manners, type ChangeStep, type InstancesPlan, type Step } from './plan.js';

export type Opening = (random: Prng) => Pick<InstancesPlan, 'instances' | 'sharesAddress' | 'steps'>;

export const instances = ['serves', 'serves', 'serves'] as const;
const read: Step = { kind: 'read', toy: 'tux' };
export const wait = (ms: number): Step => ({ kind: 'wait', ms });
const elect = (...heardAfterMs: number[]): Step => ({ kind: 'elect', at: 1, heardAfterMs });
export const cut = (at: number, ms = 9_000): Step => ({ kind: 'cut', at, ms });
const sever = (at: number, from: number): Step => ({ kind: 'sever', at, from, ms: 9_000 });

export function change(at: number, manner: ChangeStep['manner'] = 'plain', lastsMs = 0): ChangeStep {
  return { kind: 'change', at, toy: 'tux', manner, names: 'key', lastsMs };
}

/**
 * Makes one early write on each writing instance. Its heartbeats then tell the leader to expect more writes to the
 * collection, so that these start without waiting for the leader. See docs/internals/protocols.md#several-instances.
 */
export function earlierChanges(writers: readonly number[], lastsMs = 1.5): readonly Step[] {
  return [...writers.map((at) => change(at, 'plain', lastsMs)), wait(lastsMs + 1_000)];
}

export const repeated = (count: number, steps: () => readonly Step[]): Step[] =>
  Array.from({ length: count }).flatMap(steps);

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
  /**
   * A writer commits before, near and after the end of its hold-off, the short period in which the other instances do
   * not cache the written keys.
   */
  'quick writer': (random) => ({
    instances,
    steps: [
      ...earlierChanges([1]),
      ...repeated(6, () => [
        {
          ...change(1, random.chance(0.6) ? 'plain' : random.pick(manners), random.pick([0, 1.5, 1.5, 3, 8])),
          names: random.pick(['key', 'key', 'collection', 'group'] as const),
        },
        wait(random.pick([1, 100, 700])),
      ]),
    ],
  }),
  /** Two writes overlap, so a short suspension of caching for the written keys begins during a long one. */
  'two quick writers': (random) => ({
    instances,
    steps: [
      ...earlierChanges([0], 0),
      ...earlierChanges([1]),
      change(1, 'plain', 3),
      wait(random.between(0.2, 1)),
      change(0),
    ],
  }),
  /** A reader gets its first lease while a writer has suspended caching of the keys that it writes. */
  'new reader': (random) => ({
    instances,
    steps: [...earlierChanges([1]), change(1, 'plain', 3), wait(random.between(0, 1)), { kind: 'restart', at: 2 }],
  }),
  /**
   * A writing instance is partitioned and cannot report its write. The leader knows only from its earlier heartbeats,
   * recent or old, that it might write to the collection.
   */
  'cut quick writer': (random) => ({
    instances,
    steps: [
      ...[
        change(1, 'plain', random.pick([0, 0, 10])),
        wait(random.pick([50, 1_000, 1_000])),
        cut(1, random.pick([1_000, 9_000])),
      ],
      wait(random.pick([0, 0, 1_900])),
      random.pick([
        change(1),
        change(1, 'dies after its commit'),
        change(1, 'throws before a late commit'),
        change(1, 'dies before a late commit', 2_200),
      ]),
    ],
  }),
  /** A deposed leader's write lasts long enough for its successor to grant leases. */
  'deposed slow writer': () => ({
    instances,
    steps: [
      ...earlierChanges([0], 900),
      change(0, 'plain', 900),
      wait(20),
      elect(6_000, 0, 0),
      { kind: 'restart', at: 2 },
    ],
  }),
  /** A writing instance loses one link, to the leader or to another instance. Both ends keep serving requests. */
  'severed writer': (random) => ({
    instances,
    steps: [
      ...earlierChanges([1], random.pick([1.5, 10])),
      ...[read, wait(10), sever(1, random.pick([0, 2, 2])), wait(random.pick([0, 0, 2_000]))],
      change(1, 'plain', random.pick([0, 8])),
    ],
  }),
  /** A writing instance crashes while it sends an invalidation directly to another instance, which never gets it. */
  'dying teller': () => ({
    instances,
    steps: [change(1, 'nested'), wait(1_500), read, wait(10), sever(1, 2), change(1, 'dies while it tells')],
  }),
  'shared address': () => ({
    instances,
    sharesAddress: true,
    steps: [...earlierChanges([1]), ...repeated(6, () => [change(1), wait(700)])],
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
