import { describe, expect, it, jest } from '@jest/globals';

import { systemScheduler } from '../calls/scheduler.js';
import { cacheGroup, type CacheKey } from '../core/cache-key.js';
import { noLease } from '../core/lease.js';
import { chooseMode } from '../module/choose-mode.js';
import { createGate } from '../testing/gate.js';
import { Prng } from '../testing/prng.js';
import { arrive } from './arrival.js';
import type { KeepingOptions } from './cache-options.js';
import { createRuntime } from './cache-runtime.js';
import { createStore } from './cache-store.js';
import { CoherentCache } from './coherent-cache.service.js';
import { parseCacheOptions } from './parse-cache-options.js';

function ownCache(options: KeepingOptions = {}): CoherentCache {
  const cacheStore = createStore(parseCacheOptions({ instances: 'one', metrics: false, ...options }), systemScheduler);
  const runtime = createRuntime(cacheStore, chooseMode(cacheStore));
  for (const advice of ['written', 'uncopyable'] as const) jest.spyOn(runtime.advice, advice).mockReturnValue();
  return new CoherentCache(runtime);
}

describe('a write through mutate() or invalidate()', () => {
  it('keeps the error of a load that began before the invalidation from reaching a later wrap() caller, which runs its own loader instead', async () => {
    const cache = ownCache();
    const mayFail = createGate();
    const early = cache.wrap('toys/tux', () => mayFail.passed.then(() => Promise.reject(new Error('not found'))));

    cache.invalidate(cacheGroup('toys'));
    const late = cache.wrap('toys/tux', () => 10);
    mayFail.open();

    expect(await Promise.all([early.catch(String), late])).toEqual(['Error: not found', 10]);
  });

  it.each<[string, (cache: CoherentCache) => unknown]>([
    ['mutate', (cache) => cache.mutate('toys/tux', () => undefined)],
    ['invalidate', (cache) => cache.invalidate('toys/tux')],
    ['clear', (cache) => cache.clear()],
  ])(
    'repeats the invalidation of a nested %s() call when the outer mutate() finishes, so that values loaded in between do not stay cached',
    async (_, inner) => {
      const cache = ownCache();
      const [done, commit] = [createGate(), createGate()];
      let price = 10;
      const write = cache.mutate([], async () => {
        await inner(cache);
        done.open();
        await commit.passed;
        price = 12;
      });
      await done.passed;

      await cache.wrap('toys/tux', () => price);
      commit.open();
      await write;

      expect(await cache.wrap('toys/tux', () => price)).toBe(12);
    },
  );

  it('bypasses the cache for reads inside the mutate() callback: they are not hits, not stored and not shared', async () => {
    const cache = ownCache();
    const [loading, proceed] = [createGate(), createGate()];
    await cache.wrap('toys/tux', () => 'committed');
    const uncommitted = () => (loading.open(), proceed.passed.then(() => 'uncommitted'));
    const write = cache.mutate('other/row', () =>
      Promise.all([cache.get('toys/tux'), cache.wrap('toys/tux', uncommitted), cache.wrap('toys/fox', uncommitted)]),
    );
    await loading.passed;

    const concurrent = await cache.wrap('toys/fox', () => 'committed');
    proceed.open();

    expect(await write).toEqual([undefined, 'uncommitted', 'uncommitted']);
    expect([concurrent, cache.get('toys/tux'), cache.get('toys/fox')]).toEqual(['committed', 'committed', 'committed']);
  });
});

describe('a load started by wrap()', () => {
  it('is still shared between callers and cached if an unrelated group of cache entries is invalidated while it runs', async () => {
    const cache = ownCache();
    const gate = createGate();
    const load = jest.fn(() => (cache.dependsOn('reports'), gate.passed.then(() => 'report')));
    const first = cache.wrap('reports/daily', load);

    cache.invalidate(cacheGroup('orders'));
    const second = cache.wrap('reports/daily', load);
    gate.open();
    await Promise.all([first, second]);

    expect([load.mock.calls.length, cache.get('reports/daily')]).toEqual([1, 'report']);
  });

  it('is not joined by later callers while the cache has no lease; those callers share a second load, which runs the last caller’s loader', async () => {
    const cache = ownCache();
    const gate = createGate();
    cache.runtime.state.lease = noLease;

    const all = [1, 2, 3].map((read) => cache.wrap('toys/tux', () => gate.passed.then(() => read)));
    gate.open();

    expect(await Promise.all(all)).toEqual([1, 3, 3]);
  });

  it('runs separately for each caller if the value cannot be deep-copied', async () => {
    const cache = ownCache();
    const load = jest.fn(async () => new URLSearchParams('price=10'));

    const [first, second] = await Promise.all([cache.wrap('toys/tux', load), cache.wrap('toys/tux', load)]);

    expect([first === second, load.mock.calls.length, cache.get('toys/tux')]).toEqual([false, 2, undefined]);
  });
});

describe('cache entries', () => {
  it('share one maxBytes limit, and the scope (shared or private) that uses more memory is evicted first', async () => {
    const cache = ownCache({ maxBytes: 100_000 });
    const value = () => 'x'.repeat(5000);
    await cache.wrap('toys/tux', value);

    for (let user = 0; user < 100; user++) await cache.wrap(`carts/${user}`, value, { keep: { scope: 'private' } });
    await cache.wrap('toys/all', () => 'x'.repeat(100_000));

    expect(cache.stats()).toMatchObject({ keys: ['toys/tux'], privateEntries: 8, evictions: 92 });
    expect(cache.stats().bytes).toBeLessThanOrEqual(100_000);
    for (const key of ['toys/', 'carts/']) cache.invalidate(key);
    expect([cache.stats().bytes, cache.runtime.state.members.size]).toEqual([0, 0]);
  });

  it('are invalidated by group or collection without scanning the whole cache', async () => {
    const cache = ownCache();
    for (let row = 0; row < 10; row++) await cache.wrap(`toys/${row}`, () => row, { groups: [`shelf-${row % 2}`] });
    const scans = jest.spyOn(cache.runtime.state.values, 'entries');

    await cache.mutate([cacheGroup('shelf-0'), 'carts/'], () => undefined);

    expect([scans.mock.calls.length, cache.stats().keys.length]).toEqual([0, 5]);
  });
});

describe('the cache under random interleavings of reads in Nest guards, nested loads and writes', () => {
  /**
   * Returns the number of stale responses and of hits. The run uses promises and no timers, so each seed is
   * deterministic.
   */
  async function play(seed: number): Promise<{ stale: number; hits: number }> {
    const random = new Prng(seed);
    const cache = ownCache({ capacity: 4 });
    const rows = [0, 0, 0];
    const acknowledged = [0, 0, 0];
    const pick = (count: number): number => random.integer(0, count - 1);
    const pause = async (most: number): Promise<void> => {
      for (let turn = pick(most); turn > 0; turn--) await undefined;
    };
    const read = async (row: number): Promise<number> => {
      const value = rows[row] as number;
      cache.dependsOn(`row-${row}`);
      await pause(60);
      return value;
    };
    let stale = 0;

    const request = async (): Promise<void> => {
      const [row, route] = [pick(3), pick(3)];
      const [atLeast, since, early] = [acknowledged[row] as number, arrive(cache.runtime), rows[row] as number];
      await pause(40);
      const handlers = [
        () => pause(30).then(() => early),
        () => read(row).then(() => early),
        () => cache.wrap(`parts/${row}`, () => read(row)),
      ];
      if ((await cache.wrap(`route-${route}/${row}`, handlers[route] as () => Promise<number>, { since })) < atLeast)
        stale++;
    };
    const write = async (): Promise<void> => {
      const row = pick(3);
      const keys: CacheKey[] = [`route-0/${row}`, cacheGroup(`row-${row}`)];
      const written = await cache.mutate(keys, () => pause(10).then(() => (rows[row] = (rows[row] as number) + 1)));
      acknowledged[row] = Math.max(acknowledged[row] as number, written);
      await pause(300);
    };
    const repeat = async (count: number, work: () => Promise<void>): Promise<void> => {
      for (let turn = 0; turn < count; turn++) await work();
    };
    await Promise.all([repeat(12, write), ...[1, 2, 3, 4, 5, 6].map(() => repeat(25, request))]);
    return { stale, hits: cache.stats().hits };
  }

  it('serves no response older than a completed write, and still serves hits', async () => {
    for (let seed = 1; seed <= 40; seed++) {
      const { stale, hits } = await play(seed);
      expect({ seed, stale, hasHits: hits > 10 }).toEqual({ seed, stale: 0, hasHits: true });
    }
  });
});
