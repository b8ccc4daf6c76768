import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { SystemClock } from './clock.js';

const day = 86_400_000;

beforeEach(() => {
  jest.useFakeTimers();
});

afterEach(() => {
  jest.useRealTimers();
});

describe('SystemClock', () => {
  it("supports delays beyond the 24.8-day limit of Node's timers", () => {
    const clock = new SystemClock();
    const fired: string[] = [];
    clock.setTimer(clock.now() + 60 * day, () => fired.push('60 days'));
    clock.setTimer(clock.now() + 60 * day, () => fired.push('cancelled')).cancel();
    const late = clock.setTimer(clock.now() + 60 * day, () => fired.push('cancelled late'));

    jest.advanceTimersByTime(59 * day);
    const early = [...fired];
    late.cancel();
    jest.advanceTimersByTime(2 * day);

    expect([early, fired]).toEqual([[], ['60 days']]);
  });

  it('measures how long the machine was suspended as the time by which the wall clock advanced more than the monotonic clock', () => {
    const clock = new SystemClock();
    const before = clock.now();
    jest.advanceTimersByTime(10);

    jest.setSystemTime(Date.now() + 60_000);

    expect(clock.sleptSince(before)).toBeCloseTo(60_000, -1);
    expect(clock.sleptSince(clock.now())).toBe(0);
  });
});
