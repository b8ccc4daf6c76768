import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { createCache } from 'cache-manager';
import fc from 'fast-check';

import { acrossTwo, inOneProcess, request, stopInstances } from '../../test/caches-in-memory.js';
import { createGate } from '../testing/gate.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';
import { coherentCacheManagerOptions } from './cache-manager-options.js';

const seed = Number(process.env['PROPERTY_SEED'] ?? 1);
const key = 'toys/tux';
const page = 'pages/tux';
jest.spyOn(Logger.prototype, 'warn').mockImplementation(() => undefined);
afterEach(stopInstances);

async function shop(caches: typeof inOneProcess) {
  const time = new ManualScheduler();
  const { reader: cache, writer } = caches(time);
  await time.advance(100);
  const manager = createCache(coherentCacheManagerOptions(cache));
  const writing = writer === cache ? manager : createCache(coherentCacheManagerOptions(writer));
  const get = async () => (await manager.get(key)) ?? null;
  const set = (ttlMs?: number) => manager.set(key, 10, ttlMs);
  return {
    time,
    cache,
    manager,
    writing,
    get,
    set,
    find: async () => (await get()) ?? set(),
    write: (price = 10) => request(() => writing.set(key, price)),
  };
}
type Shop = Awaited<ReturnType<typeof shop>>;
type Load = (shop: Shop) => Promise<unknown>;

describe.each([
  ['in one process', inOneProcess],
  ['across instances', acrossTwo],
])('a load that reads a key through CACHE_MANAGER, %s', (_, caches) => {
  async function loaded(load: Load) {
    const the = await shop(caches);
    const run = () => request(() => the.cache.wrap(page, async () => [await load(the)]));
    await run();
    return { ...the, run, isStored: () => the.cache.get(page) !== undefined };
  }

  it.each<[string, Load]>([
    ['misses once and sets the key', ({ find }) => find()],
    ["uses cache-manager's wrap twice", ({ manager }) => Promise.all([1, 2].map(() => manager.wrap(key, () => 10)))],
    ['misses once and then finds its own value', ({ find }) => find().then(find).then(find)],
    [
      'misses once and sets the same value as a writer',
      ({ get, write, set }) =>
        get()
          .then(() => write())
          .then(() => set()),
    ],
    [
      'finds the key twice',
      ({ write, set, find }) =>
        write()
          .then(() => set())
          .then(find)
          .then(find),
    ],
    ['misses a key that stays absent', ({ get }) => get().then(get).then(get)],
    ['reads it twice with CoherentCache.wrap', ({ cache }) => Promise.all([1, 2].map(() => cache.wrap(key, () => 10)))],
  ])('is stored if it %s', async (_, load) => {
    expect((await loaded(load)).isStored()).toBe(true);
  });

  it.each<[string, Load]>([
    ['its own set', ({ get, find }) => get().then(find)],
    [
      'an equal set of a writer',
      ({ get, write, set }) =>
        get()
          .then(get)
          .then(() => write())
          .then(() => set()),
    ],
    ['concurrent misses and sets', ({ find }) => Promise.all([find(), find()])],
    ['concurrent misses and one set', ({ get, find }) => Promise.all([get(), find()])],
    [
      'a first miss in an inner load',
      ({ cache, get, find }) => cache.wrap('offers/tux', async () => [await get()]).then(find),
    ],
    ['a first miss in CoherentCache.get', async ({ cache, find }) => [cache.get(key), await find()]],
    ['a failed wrap of the key', ({ cache, find }) => cache.wrap(key, () => Promise.reject(new Error())).catch(find)],
    [
      'a set between the misses',
      ({ time, get, set }) =>
        get()
          .then(() => set(5))
          .then(() => time.advance(10))
          .then(get),
    ],
  ])('is not stored if it misses twice, after %s', async (_, load) => {
    expect((await loaded(load)).isStored()).toBe(false);
  });

  it('is stored by the next load, which finds the key', async () => {
    const { run, isStored } = await loaded(({ get, find }) => get().then(find));

    await run();

    expect(isStored()).toBe(true);
  });

  it('does not count the miss that an inner entry has replaced with its own set', async () => {
    const { time, cache, get, set } = await shop(caches);
    const offer = () => cache.wrap('offers/tux', () => get().then(() => set(5)));
    await request(offer);
    await time.advance(10);

    await request(() => cache.wrap(page, async () => [await offer(), await get()]));

    expect(cache.get(page)).toEqual([10, null]);
  });

  it('is removed by a later set if it has missed twice', async () => {
    const { write, isStored } = await loaded(({ get }) => get().then(get));

    await write();

    expect(isStored()).toBe(false);
  });

  it('never leaves an outdated price or absence in the cache under random traffic', async () => {
    const reads = fc.array(fc.constantFrom('direct', 'nested'), { minLength: 1, maxLength: 3 });
    const step = fc.oneof(
      { weight: 2, arbitrary: fc.record({ page: fc.nat(2), reads, isConcurrent: fc.boolean() }) },
      { weight: 5, arbitrary: fc.record({ resume: fc.nat(5) }) },
      { weight: 2, arbitrary: fc.record({ price: fc.constantFrom(null, 10, 12) }) },
    );
    const traffic = fc.asyncProperty(fc.array(step, { minLength: 10, maxLength: 30, size: 'max' }), async (steps) => {
      const { time, cache, manager, writing, get, write } = await shop(caches);
      const paused: (() => void)[] = [];
      const pause = () => {
        const gate = createGate();
        paused.push(gate.open);
        return gate.passed;
      };
      let row: number | null = null;
      const direct = async () => {
        const hit = await get();
        if (hit !== null) return hit;
        const price = await pause().then(() => row);
        await pause();
        return price && manager.set(key, price);
      };
      const find = { direct, nested: async () => (await cache.wrap('offers/tux', async () => [await direct()]))[0] };

      for (const each of steps) {
        if ('resume' in each) paused.splice(each.resume % paused.length, 1)[0]?.();
        else if ('price' in each) await ((row = each.price) === null ? request(() => writing.del(key)) : write(row));
        else
          void request(() =>
            cache.wrap(`pages/${each.page}`, async () => {
              const prices = [];
              for (const read of each.reads) prices.push(each.isConcurrent ? find[read]() : await find[read]());
              return Promise.all(prices);
            }),
          );
        await time.advance(0);

        const cached = (['pages/0', 'pages/1', 'pages/2'] as const).flatMap((name) => cache.get(name) ?? []);
        expect(cached).toEqual(cached.map(() => row));
      }
      stopInstances();
    });

    await fc.assert(traffic, { seed, numRuns: 300 });
  });
});
