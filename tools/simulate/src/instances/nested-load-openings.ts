import { change, cut, instances, wait, type Opening } from './openings.js';
import { readPaths, type CountStep, type ReadPath, type RestockStep } from './plan.js';

function count(at: number, paths: readonly ReadPath[] = readPaths, lastsMs = 0): CountStep {
  return { kind: 'count', at, toy: 'tux', paths, lastsMs };
}

function restock(at: number, quantity = 1, lastsMs = 0): RestockStep {
  return { kind: 'restock', at, toy: 'tux', path: 'mutate', quantity, lastsMs, readsDuring: [], readsAfter: [] };
}

/** Scripted first steps of the variant `nested`. Instance 0 leads first, and the quantity starts at 0. */
export const nestedLoadOpenings: Readonly<Record<string, Opening>> = {
  /** A load outlasts a failover, during which its instance receives no invalidation. */
  'load across a failover': (random) => ({
    instances,
    steps: [
      count(2, [random.pick(readPaths)], 4_500),
      cut(2, 3_000),
      { kind: 'elect', at: 1, heardAfterMs: [0, 0, 3_000] },
      restock(1),
      wait(5_000),
      count(2),
    ],
  }),
  /** A write commits between a load's two reads of one key. */
  'two reads in a load': () => ({
    instances,
    steps: [count(2, ['around get and wrap'], 20), wait(5), restock(2), wait(500)],
  }),
  /** Several loads of the old value end after a write. */
  'slow readers': (random) => ({
    instances,
    steps: [
      count(2, ['wrap'], 100),
      count(2, [random.pick(readPaths)], 200),
      wait(20),
      restock(1),
      wait(1_000),
      count(2),
    ],
  }),
  /** A write that an earlier one has started loses the leader before it commits. */
  'left-behind writer': () => ({
    instances,
    steps: [change(1, 'left behind by another', 8_000), wait(500), cut(1, 15_000)],
  }),
};
