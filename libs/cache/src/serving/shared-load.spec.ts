import { AsyncLocalStorage } from 'node:async_hooks';

import { describe, expect, it } from '@jest/globals';

import { inOneProcess } from '../../test/caches-in-memory.js';
import { createTestingCache } from '../testing/coherent-cache-testing.module.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';
import type { CoherentCache } from './coherent-cache.service.js';
import type { LookUp } from './look-up-terms.js';

const key = 'reports/sales';
const at = (sequence: number) => ({ epoch: 1, sequence });
const modes: Record<string, (scheduler: ManualScheduler) => CoherentCache> = {
  'in one process': (scheduler) => inOneProcess(scheduler).reader,
  'with an owner': (scheduler) => createTestingCache({ scheduler }),
};

/** Each caller's load returns that caller's name, and runs until the test ends it. */
function start(create: (scheduler: ManualScheduler) => CoherentCache) {
  const time = new ManualScheduler();
  const cache = create(time);
  const context = new AsyncLocalStorage<string>();
  const loads = new Map<string, { signal: AbortSignal; end: (outcome: Error | number) => void }>();
  const results: Record<string, unknown> = {};
  const read = async (name: string, how: LookUp = {}): Promise<void> => {
    const load = async (signal: AbortSignal) => {
      expect(context.getStore()).toBe(name);
      const outcome = await new Promise<Error | number>((end) => loads.set(name, { signal, end }));
      if (outcome instanceof Error) throw outcome;
      return { value: name, ...at(outcome) };
    };
    context
      .run(name, async () => cache.lookUp(key, load, how))
      .then(
        ({ entry }) => (results[name] = entry.kind === 'value' && entry.value.value),
        (error: Error) => (results[name] = error.name),
      );
    await wait(0);
  };
  const wait = async (ms: number): Promise<void> => {
    for (const step of [0, ms, 0]) await time.advance(step);
  };
  const end = (name: string, outcome: Error | number = 1) => (loads.get(name)?.end(outcome), wait(0));
  const readAll = async (names: string, how?: LookUp): Promise<void> => {
    for (const name of names) await read(name, how);
  };
  return { cache, loads, results, read: readAll, wait, end, loaders: () => [...loads.keys()].join('') };
}

describe.each(Object.entries(modes))('a load without fillTimeoutMs %s', (_, create) => {
  it('is neither failed nor aborted, and is stored however long it takes', async () => {
    const { cache, loads, results, read, wait, end } = start(create);
    await read('a');

    await wait(3_600_000);
    await end('a');

    expect([results, cache.get(key), loads.get('a')?.signal.aborted]).toEqual([{ a: 'a' }, 'a', false]);
  });

  it('lets one waiter start its own load after 5 s, and the next after twice that time', async () => {
    const { read, wait, loaders } = start(create);
    await read('abcde');
    const seen: string[] = [];

    for (const ms of [4_999, 1, 9_999, 1, 19_999, 1]) seen.push(await wait(ms).then(loaders));

    expect(seen).toEqual(['a', 'ab', 'ab', 'abc', 'abc', 'abcd']);
  });

  it('does not delay a request that arrives when it is already overdue', async () => {
    const { results, read, wait, end } = start(create);
    await read('a');
    await wait(5_000);

    await read('b');
    await end('b');

    expect(results).toEqual({ b: 'b' });
  });

  it.each([
    ['a', {}, { a: 'a', b: 'a', c: 'a', d: 'a' }],
    ['b', {}, { b: 'b', c: 'b', d: 'b' }],
    ['a', { routeOptions: {} }, { a: 'a', c: 'a', d: 'a' }],
  ])('gives waiters the first result, from %s, unless a route runs its own load: %j', async (first, how, expected) => {
    const { cache, results, read, wait, end } = start(create);
    await read('abc', how);
    await wait(5_000);
    await read('d', how);

    await end(first);

    expect([results, cache.get(key), cache.stats().lateJoinsPrevented]).toEqual([expected, first, 0]);
  });

  it.each([false, true])(
    'discards a load whose caller has taken an earlier result (written: %s)',
    async (isWritten) => {
      const { cache, loads, results, read, wait, end } = start(create);
      await read('ab');
      if (isWritten) cache.invalidate(key);
      await wait(5_000);
      await read('c');

      await end('a');
      await end('b');

      expect([loads.get('b')?.signal.aborted, results['b']]).toEqual([true, 'a']);
      expect([results['c'], cache.get(key)]).toEqual(isWritten ? [undefined, undefined] : ['a', 'a']);
    },
  );

  it('does not replace the result of a later load', async () => {
    const { cache, results, read, wait, end } = start(create);
    await read('ab');
    await wait(5_000);

    await end('b');
    await end('a');

    expect([results, cache.get(key), cache.stats().fillsInFlight]).toEqual([{ a: 'a', b: 'b' }, 'b', 0]);
  });

  it.each([
    ['a', { a: 'Error', b: 'b', c: 'b' }],
    ['b', { a: 'a', b: 'Error', c: 'Error' }],
  ])('passes only the error of the latest load to waiters, if that of %s fails', async (failing, expected) => {
    const { results, read, wait, end } = start(create);
    await read('abc');
    await wait(5_000);

    await end(failing, new Error());
    await end(failing === 'a' ? 'b' : 'a');

    expect(results).toEqual(expected);
  });

  describe.each([key, 'reports/', 'groups/sales'])('and a write of %s', (written) => {
    it.each([1_000, 6_000])('after %i ms is not stored, and reaches no later caller', async (ms) => {
      const { cache, results, read, wait, end } = start(create);
      const how = { groups: ['sales'] };
      await read('ab', how);
      await wait(ms);

      cache.invalidate(written);
      await read('c', how);
      await wait(6_000 - ms);
      await end('a');

      expect([results['a'], results['c'], cache.get(key)]).toEqual(['a', undefined, undefined]);
    });
  });

  it('reaches the waiters from before a write, although it is overdue', async () => {
    const { cache, results, read, wait, end } = start(create);
    await read('abc');
    cache.invalidate(key);
    await wait(5_000);

    await end('a');

    expect(results).toEqual({ a: 'a', b: 'a', c: 'a' });
  });

  it('is stored although it is overdue and an unrelated group has been written', async () => {
    const { cache, read, wait, end } = start(create);
    await read('ab');
    await wait(5_000);

    cache.invalidate('groups/toys');
    await end('a');

    expect(cache.get(key)).toBe('a');
  });
});

describe("a hung load of another service's data", () => {
  it('gives no waiter a result below its minimum version', async () => {
    const { results, read, wait, end } = start((scheduler) => createTestingCache({ scheduler }));
    await read('a');
    await read('bc', { minimum: at(2) });
    await wait(5_000);

    await end('a', 1);

    expect(results).toEqual({ a: 'a' });
  });

  it('does not block the loads that are queued behind it without a lease', async () => {
    const { results, read, wait, end, loaders } = start((scheduler) => createTestingCache({ scheduler, leaseMs: 1 }));
    await read('abc');
    const seen: string[] = [];

    for (const ms of [4_999, 1, 9_999, 1]) seen.push(await wait(ms).then(loaders));
    await end('a');
    await end('b');

    expect([seen, results]).toEqual([['a', 'ac', 'ac', 'acb'], { a: 'a', b: 'b' }]);
  });

  it('does not block a caller whose own result was too old', async () => {
    const { cache, read, wait, end, loads } = start((scheduler) => createTestingCache({ scheduler }));
    await read('a');
    cache.invalidate(key, at(2));
    await read('b');
    await end('a', 1);
    loads.delete('a');

    await wait(5_000);

    expect(loads.has('a')).toBe(true);
  });

  it('stays the only one until fillTimeoutMs, if that is set', async () => {
    const { loads, results, read, wait, loaders } = start((scheduler) =>
      createTestingCache({ scheduler, fillTimeoutMs: 30_000 }),
    );
    await read('ab');

    await wait(30_000);

    expect([loaders(), loads.get('a')?.signal.aborted]).toEqual(['a', true]);
    expect(results).toEqual({ a: 'FillTimeoutError', b: 'FillTimeoutError' });
  });
});
