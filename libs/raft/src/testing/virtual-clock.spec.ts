import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { VirtualClock } from './virtual-clock.js';

describe('VirtualClock', () => {
  it('runs events in time order, and events with equal times in the order in which they were scheduled', async () => {
    await fc.assert(
      fc.property(fc.array(fc.integer({ min: 0, max: 20 })), (times) => {
        const clock = new VirtualClock();
        const run: { at: number; order: number }[] = [];
        times.forEach((at, order) => clock.schedule(at, () => run.push({ at: clock.now, order })));

        clock.runUntil(100);

        const expected = times
          .map((at, order) => ({ at, order }))
          .sort((left, right) => left.at - right.at || left.order - right.order);
        expect(run).toEqual(expected);
        expect(clock.now).toBe(100);
      }),
    );
  });

  it('lets an event schedule other events, but never in the past', () => {
    const clock = new VirtualClock();
    const times: number[] = [];
    clock.schedule(10, () => clock.schedule(5, () => times.push(clock.now)));

    clock.runUntil(50);

    expect(times).toEqual([10]);
  });
});
