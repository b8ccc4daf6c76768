import { describe, expect, it } from '@jest/globals';
import { ManualClock } from '../../testing/manual-clock.js';
import { callsInFlightMax } from './fitness-check-runner.js';
import { Fitness } from './fitness.js';

const timeoutMs = 1000;

/** A fit-to-lead check whose calls settle only when the test resolves them. */
class HeldCheck {
  readonly ends: ((isFit: boolean) => void)[] = [];
  readonly name = 'Database.isReachable';
  readonly run = (): Promise<boolean> => new Promise((resolve) => this.ends.push(resolve));
}

function setUp<C extends { readonly name: string; readonly run: () => boolean | Promise<boolean> }>(...checks: C[]) {
  const clock = new ManualClock();
  return { clock, fitness: new Fitness(checks, { clock, timeoutMs }) };
}

const throwing = (thrown: unknown) => ({
  name: 'Database.isReachable',
  run: (): boolean => {
    throw thrown;
  },
});

describe("Fitness, which runs the application's fit-to-lead check methods,", () => {
  it.each<[string, unknown, string]>([
    ['an error', new Error('no route to it'), 'no route to it'],
    ['a string', 'no route to it', 'no route to it'],
    ['the value undefined', undefined, 'undefined'],
    [
      'a value that cannot be converted to a string',
      Object.assign(Object.create(null), { code: 7 }),
      '[Object: null prototype] { code: 7 }',
    ],
    ['a very long message', new Error('x'.repeat(100_000)), `${'x'.repeat(500)}…`],
  ])('reports the member as unfit if a method throws %s', async (_, thrown, why) => {
    const { fitness } = setUp(throwing(thrown));

    expect(await fitness.unfitReason()).toBe(`Database.isReachable failed: ${why}`);
    expect(await fitness.unfitReason({ isPublic: true })).toBe('Database.isReachable failed');
  });

  it('returns the first reason if several methods report unfit, and no reason if all return true', async () => {
    const yes = { name: 'a', run: () => true };

    expect(await setUp(yes, yes).fitness.unfitReason()).toBeUndefined();
    expect(await setUp(yes, { name: 'b', run: () => false }, throwing(new Error('late'))).fitness.unfitReason()).toBe(
      'b returned false',
    );
  });

  it('runs a check method only once for concurrent callers', async () => {
    const check = new HeldCheck();
    const { clock, fitness } = setUp(check);

    const checks = Array.from({ length: 1000 }, () => fitness.unfitReason());
    await clock.settle();
    expect(check.ends).toHaveLength(1);
    check.ends[0]?.(false);

    expect(new Set(await Promise.all(checks))).toEqual(new Set(['Database.isReachable returned false']));
    const next = fitness.unfitReason();
    await clock.settle();
    check.ends[1]?.(true);
    expect(await next).toBeUndefined();
  });

  it('starts a new check instead of sharing the pending one if a caller requests a fresh result', async () => {
    const check = new HeldCheck();
    const { clock, fitness } = setUp(check);
    const before = fitness.unfitReason();
    await clock.settle();

    const fresh = fitness.unfitReason({ fresh: true });
    await clock.settle();
    check.ends[1]?.(true);
    expect(await fresh).toBeUndefined();
    check.ends[0]?.(false);

    expect(await before).toBe('Database.isReachable returned false');
  });

  it('limits the pending calls of a method that never settles, and calls the method again once a call settles', async () => {
    const check = new HeldCheck();
    const { clock, fitness } = setUp(check);
    for (let count = 1; count <= 50; count++) {
      const checks = [fitness.unfitReason(), fitness.unfitReason({ fresh: count % 2 === 0 })];
      await clock.advance(timeoutMs);
      for (const reason of await Promise.all(checks)) expect(reason).toMatch(/did not return|is not called again/);
    }
    expect(check.ends).toHaveLength(callsInFlightMax);
    expect(await fitness.unfitReason()).toBe(
      'Database.isReachable is not called again until one of its 8 pending calls ends: add a timeout to the operations that it waits for',
    );

    check.ends[0]?.(true);
    await clock.settle();
    const checks = fitness.unfitReason();
    await clock.settle();
    check.ends.at(-1)?.(true);

    expect([check.ends.length, await checks]).toEqual([callsInFlightMax + 1, undefined]);
  });

  it('does not mistake the late result of a timed-out call for the result of the next call', async () => {
    const check = new HeldCheck();
    const { clock, fitness } = setUp(check);
    const first = fitness.unfitReason();
    await clock.advance(timeoutMs);
    expect(await first).toBe('Database.isReachable did not return within 1000 ms');
    const second = fitness.unfitReason();
    await clock.settle();

    check.ends[0]?.(true);
    await clock.settle();
    check.ends[1]?.(false);

    expect(await second).toBe('Database.isReachable returned false');
  });
});
