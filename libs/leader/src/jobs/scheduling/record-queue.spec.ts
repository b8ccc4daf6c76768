import { describe, expect, it } from '@jest/globals';
import { Prng } from '@quorumkit/raft/testing';
import { RecordQueue } from './record-queue.js';

describe('RecordQueue', () => {
  it.each([1, 2, 3])('keeps the order and times of a Map through random additions and deletions (seed %i)', (seed) => {
    const random = new Prng(seed);
    const queue = new RecordQueue();
    const model = new Map<string, number>();

    for (let now = 0; now < 2000; now++) {
      const name = `job ${random.integer(1, 5)}`;
      if (random.integer(0, 1) === 0) {
        queue.add(name, now);
        model.set(name, model.get(name) ?? now);
      } else {
        queue.delete(name);
        model.delete(name);
      }

      const [first = [undefined, undefined]] = model;
      expect([queue.first?.name, queue.first?.addedAt]).toEqual(first);
      expect([queue.size, queue.addedAt(name)]).toEqual([model.size, model.get(name)]);
    }
  });
});
