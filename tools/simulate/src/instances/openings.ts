import type { Prng } from '../world/prng.js';
import { changeMs, manners, type ChangeStep, type InstancesPlan, type Step } from './plan.js';

type Opening = (random: Prng) => Pick<InstancesPlan, 'instances' | 'sharesAddress' | 'steps'>;

const instances = ['serves', 'serves', 'serves'] as const;
const read: Step = { kind: 'read', toy: 'tux' };
const wait = (ms: number): Step => ({ kind: 'wait', ms });
const elect = (...heardAfterMs: number[]): Step => ({ kind: 'elect', at: 1, heardAfterMs });
const cut = (at: number, ms = 9_000): Step => ({ kind: 'cut', at, ms });
const sever = (at: number, from: number): Step => ({ kind: 'sever', at, from, ms: 9_000 });

function change(at: number, manner: ChangeStep['manner'] = 'plain', lastsMs = 0): ChangeStep {
  return { kind: 'change', at, toy: 'tux', manner, names: 'key', lastsMs };
}

/**
 * Makes one early write on each writer, so that its heartbeats announce writes to the collection (a standing note, see
 * docs/internals/protocols.md#several-instances). Its next writes then start without waiting for the leader.
 */
export function earlierChanges(writers: readonly number[], lastsMs = 1.5): readonly Step[] {
  return [...writers.map((at) => change(at, 'plain', lastsMs)), wait(lastsMs + 1_000)];
}

const repeated = (count: number, steps: () => readonly Step[]): Step[] => Array.from({ length: count }).flatMap(steps);

/** Opening steps that random plans rarely produce, with randomized timing. Instance 0 is the first leader. */
export const openings: Readonly<Record<string, Opening>> = {
  /** An instance writes under a leader that does not know of its successor and has no lease to wait for. */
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
  /** A reader renews its lease at a deposed leader. The restart shifts its heartbeats against the leadership checks. */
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
  /** Two writers suspend caching of their keys on other instances. A short suspension begins during a long one. */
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
   * A writer is partitioned. The leader knows of the write only because the writer's heartbeats announced writes to the
   * collection in advance. That announcement may be recent or old.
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
  /** A writer loses only its link to a peer or to the leader, while both keep serving. */
  'severed writer': (random) => ({
    instances,
    steps: [
      ...earlierChanges([1], random.pick([1.5, 10])),
      ...[read, wait(10), sever(1, random.pick([0, 2, 2])), wait(random.pick([0, 0, 2_000]))],
      change(1, 'plain', random.pick([0, 8])),
    ],
  }),
  /** A writer crashes, so its peer misses an invalidation that the writer, not the leader, was to send. */
  'dying teller': () => ({
    instances,
    steps: [change(1, 'nested'), wait(1_500), read, wait(10), sever(1, 2), change(1, 'dies while it tells')],
  }),
  'shared address': () => ({
    instances,
    sharesAddress: true,
    steps: [...earlierChanges([1]), ...repeated(6, () => [change(1), wait(700)])],
  }),
  /** One write of many keys, or several that pile up, while derived entries (offers) are rebuilt from cached prices. */
  'many keys': (random) => ({
    instances,
    steps: [
      ...random.pick([[300], [200, 200]]).map((otherKeys, at) => ({ ...change(at), otherKeys })),
      { kind: 'browse', toy: 'tux' },
    ],
  }),
  /**
   * A writer crashes during a nested write. It has announced the writes of a price and of the entry derived from it
   * (the offer) to the leader separately, and the two announcements expire one after the other.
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
