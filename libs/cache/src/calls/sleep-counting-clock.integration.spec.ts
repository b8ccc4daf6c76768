import { describe, expect, it, jest } from '@jest/globals';
import { Test } from '@nestjs/testing';

import { leaseInForce } from '../core/lease.js';
import { CoherentCacheModule } from '../module/coherent-cache.module.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { holdLease } from '../testing/hold-lease.js';
import { systemScheduler } from './scheduler.js';
import { sleepCountingClock } from './sleep-counting-clock.js';

function setUp() {
  const time = { monotonicMs: 1000, epochMs: 5_000_000 };
  const now = sleepCountingClock(
    () => time.monotonicMs,
    () => time.epochMs,
  );
  const pass = (monotonicMs: number, epochMs = monotonicMs): number => {
    time.monotonicMs += monotonicMs;
    time.epochMs += epochMs;
    return now();
  };
  return { now, pass };
}

describe('sleepCountingClock', () => {
  it('counts time in which the machine is suspended', () => {
    const { now, pass } = setUp();
    const before = now();

    expect([pass(100) - before, pass(1, 60_000) - before, pass(100) - before]).toEqual([100, 60_100, 60_200]);
  });

  it('advances at least as fast as both the monotonic clock and the wall clock, even if the wall clock jumps', () => {
    const { now, pass } = setUp();
    const before = now();

    expect([pass(100, -3_600_000) - before, pass(0, 3_000) - before]).toEqual([100, 3_100]);
  });

  it("does not mistake the wall clock's rounding to whole milliseconds for time in which the machine was suspended", () => {
    const { now, pass } = setUp();
    const before = now();

    for (let turn = 0; turn < 1000; turn += 1) pass(0.5, turn % 2);

    expect(now() - before).toBe(500);
  });
});

it('a cache counts time in which its machine is suspended towards lease expiry, whereas the clock that data owners use does not', async () => {
  const module = await Test.createTestingModule({
    imports: [
      CoherentCacheModule.forRoot({
        subscriberId: 'test',
        origin: { url: 'http://127.0.0.1:9', receiver: 'owner' },
        callbackUrl: 'http://127.0.0.1:9',
        auth: 'none',
        metrics: false,
        autoStart: false,
      }),
    ],
  }).compile();
  const { state, scheduler } = module.get(CoherentCache).runtime;
  holdLease(module.get(CoherentCache), { leaseMs: 600_000 });
  const inForce = (): boolean => leaseInForce(state.lease, scheduler.now());
  const before = inForce();
  const ownersTime = systemScheduler.now();

  // Simulate a suspension: the wall clock advances and the monotonic clock does not.
  const epochMs = Date.now() + 3_600_000;
  const wallClock = jest.spyOn(Date, 'now').mockReturnValue(epochMs);
  const after = inForce();
  const ownersMs = systemScheduler.now() - ownersTime;
  wallClock.mockRestore();

  expect([before, after, ownersMs < 600_000]).toEqual([true, false, true]);
});
