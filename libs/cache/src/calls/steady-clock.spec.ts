import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { setTimeout as sleep } from 'node:timers/promises';

import { leaseholderScheduler, systemScheduler } from './scheduler.js';

describe.each([
  ['grants leases', systemScheduler],
  ['holds a lease', leaseholderScheduler],
])('the clock of a process that %s, under fake timers', (_, { now }) => {
  afterEach(() => void jest.useRealTimers());

  it.each(['2000-01-01', '2100-01-01'])('never goes back when they are set to %s and then removed', (date) => {
    const readings = [now()];

    jest.useFakeTimers({ now: new Date(date) });
    readings.push(now());
    jest.setSystemTime(0);
    readings.push(now());
    jest.useRealTimers();
    readings.push(now());

    expect(readings).toEqual([...readings].sort((one, other) => one - other));
  });

  it('counts real time while they stand still', async () => {
    jest.useFakeTimers();
    const before = now();

    await sleep(5);

    expect(now()).toBeGreaterThan(before);
  });

  it('counts the time by which a test advances them', () => {
    jest.useFakeTimers();
    const before = now();

    jest.advanceTimersByTime(60_000);

    expect(Math.round(now() - before)).toBeGreaterThanOrEqual(60_000);
  });
});
