import { cut, instances, wait, type Opening } from './openings.js';
import { readPaths, type CountStep, type ReadPath, type RestockStep, type WritePath } from './plan.js';

function count(at: number, path: ReadPath = 'cache-aside', lastsMs = 0): CountStep {
  return { kind: 'count', at, toy: 'tux', paths: [path], lastsMs };
}

function restock(at: number, path: WritePath, quantity = 1, lastsMs = 0): RestockStep {
  return { kind: 'restock', at, toy: 'tux', path, quantity, lastsMs, readsDuring: [], readsAfter: readPaths };
}

/** Writes without the reads that usually follow, because their `set` calls would remove stale copies. */
const unobserved = (step: RestockStep): RestockStep => ({ ...step, readsAfter: [] });

/** Scripted first steps of the variant `bridge`. Instance 0 leads first, and the quantity starts at 0. */
export const bridgeOpenings: Readonly<Record<string, Opening>> = {
  /** An instance reads at the start of a partition, and again long after it has noticed it. */
  'partitioned reader': () => ({
    instances,
    steps: [
      cut(1, 15_000),
      count(1, 'around cache-aside', 2_000),
      count(1, 'cache-aside in an interceptor', 2_000),
      wait(8_000),
      { ...count(1), withinMs: 500 },
      wait(500),
    ],
  }),
  'partitioned setter': (random) => ({
    instances,
    steps: [
      count(2),
      wait(500),
      cut(1),
      unobserved(restock(1, random.pick(['set', 'get, then set']))),
      wait(6_000),
      count(2),
      wait(5_000),
    ],
  }),
  /** Slow readers set the old value before and after a write, while a paused instance delays their invalidations. */
  'merged sets': (random) => ({
    instances,
    steps: [
      ...[count(2), wait(500), { kind: 'pause', at: 2, ms: 400 } as const],
      ...[count(1, 'cache-aside', 5), count(random.integer(0, 1), 'cache-aside', 100), wait(20)],
      ...[restock(1, random.pick(['set', 'mutate'])), wait(1_000)],
    ],
  }),
  /** A load outlasts a failover, during which its instance receives no invalidation. */
  'load across a failover': () => ({
    instances,
    steps: [
      count(2, 'cache-aside', 4_500),
      cut(2, 3_000),
      { kind: 'elect', at: 1, heardAfterMs: [0, 0, 3_000] },
      unobserved(restock(1, 'set')),
      wait(5_000),
      count(2),
    ],
  }),
  /** A write commits between a load's two reads of one key. */
  'two reads in a load': () => ({
    instances,
    steps: [count(2, 'around get and wrap', 20), wait(5), unobserved(restock(2, 'set')), wait(500)],
  }),
  /** Several loads of the old value end after a write. */
  'slow readers': (random) => ({
    instances,
    steps: [
      ...[count(2, 'cache-aside', 100), count(2, random.pick(readPaths), 200), wait(20)],
      ...[unobserved(restock(1, random.pick(['set', 'del']))), wait(1_000), { ...count(2), paths: readPaths }],
    ],
  }),
  /** A read or a `set` begins during the hold-off of a write, and ends during or after it. */
  'held-off stock': (random) => ({
    instances,
    steps: [
      ...[unobserved(restock(1, 'mutate', 0, 1.5)), wait(1_000), unobserved(restock(1, 'mutate', 1, 2.5)), wait(1)],
      random.pick([
        count(2, 'cache-aside', 10),
        count(2, random.pick(readPaths), random.pick([0, 10])),
        unobserved(restock(2, 'set', 2)),
      ]),
      ...[wait(100), { ...count(2), paths: readPaths }],
    ],
  }),
};
