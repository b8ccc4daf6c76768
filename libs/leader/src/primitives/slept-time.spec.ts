import { describe, expect, it } from '@jest/globals';
import { SleptTime } from './slept-time.js';

/**
 * Feeds readings to a `SleptTime`. Each one is a monotonic time and the amount by which the wall clock is ahead of it.
 */
function seen(...readings: readonly (readonly [now: number, ahead: number])[]): SleptTime {
  let [now, ahead] = readings[0] ?? [0, 0];
  const slept = new SleptTime(
    () => now,
    () => now + ahead,
  );
  for ([now, ahead] of readings) slept.now();
  return slept;
}

describe('SleptTime, which estimates how long the machine was suspended,', () => {
  it('counts how far the wall clock has advanced beyond the monotonic clock since a given instant', () => {
    const slept = seen([0, 0], [10, 5000], [20, 5000], [30, 7000]);

    expect([5, 10, 25, 30].map((instant) => slept.since(instant))).toEqual([7000, 2000, 2000, 0]);
  });

  it('subtracts nothing when the wall clock is set back, and counts a later suspension in full', () => {
    const slept = seen([0, 0], [10, 5000], [20, -60_000], [30, -58_000]);

    expect(slept.since(0)).toBe(7000);
  });

  it('does not accumulate rounding differences between the wall clock and the monotonic clock', () => {
    const slept = seen(...Array.from({ length: 1000 }, (_, at) => [at, (at % 2) * 0.9] as const));

    expect(slept.since(0)).toBe(0);
  });

  it('does not count a pause between reading the wall clock and reading the monotonic clock as a suspension', () => {
    let now = 0;
    let interruptedMs = 0;
    const slept = new SleptTime(
      () => now,
      () => {
        now += interruptedMs;
        interruptedMs = 0;
        return now;
      },
    );

    interruptedMs = 3000;
    slept.now();

    expect(slept.since(-1)).toBe(0);
  });
});
