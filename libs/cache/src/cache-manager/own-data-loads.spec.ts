import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { createCache } from 'cache-manager';

import { acrossTwo, inOneProcess, request, stopInstances } from '../../test/caches-in-memory.js';
import { createGate } from '../testing/gate.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';
import { coherentCacheManagerOptions } from './cache-manager-options.js';

const key = 'toys/tux';
const warn = jest.spyOn(Logger.prototype, 'warn').mockImplementation(() => undefined);
const warnings = () => warn.mock.calls.map(([message]) => message);
afterEach(stopInstances);
afterEach(() => void warn.mockClear());

async function shop(caches: typeof inOneProcess) {
  const time = new ManualScheduler();
  const { reader, writer } = caches(time);
  await time.advance(100);
  const manager = createCache(coherentCacheManagerOptions(reader));
  const row = { price: 10 };
  const load = async (until?: Promise<void>) => {
    const { price } = row;
    await until;
    return price;
  };
  return {
    time,
    reader,
    writer,
    manager,
    row,
    write: (name = key) => request(() => writer.mutate(name, () => (row.price += 2))),
    /** The refresh threshold exceeds the TTL, so every hit starts a background refresh or joins one. */
    wrap: (until?: Promise<void>) => request(() => manager.wrap(key, () => load(until), 60_000, 120_000)),
    getOrLoad: (until?: Promise<void>) =>
      request(async () => (await manager.get(key)) ?? manager.set(key, await load(until))),
  };
}

describe.each([
  ['in one process', inOneProcess],
  ['across instances', acrossTwo],
])("Nest's CACHE_MANAGER backed by CoherentCache, %s", (_, caches) => {
  it('bypasses the cache inside a mutate() callback, so other requests never see uncommitted values', async () => {
    const { reader, manager, row, wrap } = await shop(caches);
    await wrap();

    const [inside, outside] = await request(() =>
      reader.mutate('orders/', async () => {
        row.price = 99;
        const uncommitted = await manager.wrap(key, async () => row.price);
        return [uncommitted, await request(() => manager.get(key))];
      }),
    );

    expect([inside, outside ?? undefined]).toEqual([99, undefined]);
  });

  it('removes the old entry when set() is given a value that cannot be deep-copied', async () => {
    const { reader, manager, wrap } = await shop(caches);
    await wrap();
    class Toy {
      #price = 12;
      get price() {
        return this.#price;
      }
    }

    await request(() => manager.set(key, new Toy()));

    expect(reader.get(key)).toBeUndefined();
  });

  it('stores the result of a background refresh that several cache hits share', async () => {
    const { time, reader, row, wrap } = await shop(caches);
    const refresh = createGate();
    await wrap();
    row.price = 11;

    await wrap(refresh.passed);
    await wrap();
    refresh.open();
    await time.advance(1);

    expect(reader.get(key)).toBe(11);
  });

  it.each([key, 'toys/'])(
    'does not store a background refresh that began before a write invalidated %s',
    async (name) => {
      const { time, reader, write, wrap } = await shop(caches);
      const refresh = createGate();
      await wrap();
      await wrap(refresh.passed);

      await write(name);
      refresh.open();
      await time.advance(1);

      expect(reader.get(key)).toBeUndefined();
    },
  );

  it('does not store the result of a background refresh that began before a write, even if a later request joins that refresh', async () => {
    const { time, reader, write, wrap } = await shop(caches);
    const refresh = createGate();
    await wrap();
    await wrap(refresh.passed);
    await write();

    await wrap();
    await wrap();
    refresh.open();
    await time.advance(1);

    expect(reader.get(key)).toBe(12);
  });

  it.each(['before', 'after'])(
    'does not keep the stale result of a 7 s load that spans a write and ends %s a newer load',
    async (order) => {
      const { time, reader, write, getOrLoad } = await shop(caches);
      const [slow, quick] = [createGate(), createGate()];
      const slowLoad = getOrLoad(slow.passed);
      await time.advance(300);
      await write();
      await time.advance(6_700);
      const quickLoad = getOrLoad(quick.passed);
      await time.advance(1);

      if (order === 'after') await Promise.all([quick.open(), quickLoad]);
      await Promise.all([slow.open(), slowLoad]);

      expect(reader.get(key)).not.toBe(10);
    },
  );

  it('does not store a value that was read before a write, even if the request exceeds the limit of 10,000 tracked reads', async () => {
    const { reader, manager, write } = await shop(caches);

    await request(async () => {
      await manager.mget([key, ...Array.from({ length: 10_001 }, (_, at) => `shelves/${at}`)]);
      await write();
      await manager.set(key, 10);
    });

    expect(reader.get(key)).toBeUndefined();
  });

  it('stores a loaded value if only unrelated keys and groups were invalidated during the load', async () => {
    const { time, reader, write, getOrLoad } = await shop(caches);
    const gate = createGate();
    const loading = getOrLoad(gate.passed);
    await time.advance(1);

    await Promise.all(['toys/fox', 'shelves/', 'groups/birds'].map(write));
    await Promise.all([gate.open(), loading]);

    expect(reader.get(key)).toBe(10);
  });

  it.each(['del', 'set'] as const)(
    "does not store a load's stale result if the same request has meanwhile written the key and called %s",
    async (method) => {
      const { time, reader, manager, write } = await shop(caches);
      const gate = createGate();

      await request(async () => {
        const loading = manager.wrap(key, () => gate.passed.then(() => 10));
        await time.advance(1);
        await write();
        await manager[method](key, 12);
        await Promise.all([gate.open(), loading]);
      });

      expect(reader.get(key)).not.toBe(10);
    },
  );

  it('does not store a background load that has lost its context and spans a write', async () => {
    const { reader, manager, write } = await shop(caches);
    await request(() => manager.get(key));

    await write();
    await request(() => manager.set(key, 10));

    expect(reader.get(key)).toBeUndefined();
  });

  it.each([false, true])(
    'stores each value of a job whose readers never call set (it deletes first: %s)',
    async (deletes) => {
      const { manager } = await shop(caches);
      const found = [];
      for (let count = 0; count < 5; count++) await request(() => manager.get(key));

      for (const price of [1, 2, 3]) {
        await request(async () => {
          if (deletes) await manager.del(key);
          await manager.set(key, price);
        });
        found.push(await request(() => manager.get(key)));
      }

      expect(found).toEqual([1, 2, 3]);
    },
  );

  it.each([
    ['links/aB', 'links/Ab', 10],
    ['toys/007', 'toys/7', undefined],
    ['toys/65F2B8C10A4D4E6B9C0F5D1A', 'toys/65f2b8c10a4d4e6b9c0f5d1a', undefined],
  ])('has under %s, after a set of %s, the value %s', async (held, written, expected) => {
    const { writer, manager } = await shop(caches);
    await writer.wrap(held, () => 10);

    await request(() => manager.set(written, 12));

    expect(writer.get(held as typeof key)).toBe(expected);
  });

  it('stores both values of a caller that has missed twice', async () => {
    const { reader, manager } = await shop(caches);

    await request(async () => {
      for (const _ of [1, 2]) await manager.get(key);
      for (const price of [10, 12]) await manager.set(key, price);
    });

    expect(reader.get(key)).toBe(12);
  });

  it('does not store a load that spans a set, although its get had to wait for other loads', async () => {
    const { time, reader, manager, getOrLoad } = await shop(caches);
    const [others, last, slow] = [createGate(), createGate(), createGate()];
    for (let at = 0; at < 8; at++)
      void request(
        async () => (await manager.get(key), await (at < 7 ? others : last).passed, manager.set(key, { at })),
      );
    await time.advance(0);
    await time.advance(50);
    others.open();
    await time.advance(1);
    const loading = getOrLoad(slow.passed);
    await time.advance(1);
    last.open();
    await time.advance(20);

    await request(() => manager.set(key, 12));
    await Promise.all([slow.open(), loading]);

    expect(reader.get(key)).not.toBe(10);
  });

  it('stops loading a value with a timestamp under steady traffic, and warns once', async () => {
    const { time, manager } = await shop(caches);
    let loads = 0;
    const load = () => new Promise((resolve) => time.after(50, () => resolve({ at: ++loads })));
    const reads = [];

    for (let count = 0; count < 200; count++) {
      reads.push(request(async () => (await manager.get(key)) ?? manager.set(key, await load())));
      await time.advance(5);
    }

    expect(loads).toBeLessThan(25);
    expect(await Promise.all(reads)).toHaveLength(200);
    expect(warnings()).toEqual([expect.stringContaining('Use CoherentCache.wrap')]);
  });

  it.each(['eviction', 'expiry'])('warns once, without the key, if a flag is lost by %s', async (cause) => {
    const { time, reader, manager } = await shop(caches);
    await request(async () => (await manager.get('revoked/secret')) ?? manager.set('revoked/secret', true));

    if (cause === 'expiry') await time.advance(60_000);
    else for (let id = 0; id < 1_000; id++) await reader.wrap(`toys/${id}`, () => id);
    await request(() => manager.mget(['revoked/secret', 'revoked/secret']));

    expect(warnings()).toEqual([expect.stringMatching(/^(?!.*secret).*revoked tokens/)]);
  });

  it('does not warn of values that expire as requested, or that are invalidated', async () => {
    const { time, manager, write } = await shop(caches);
    const read = () => request(() => manager.wrap(key, () => 10, 100));

    for (const step of [read, () => time.advance(100), read, write, read, () => manager.clear(), read]) await step();

    expect(warnings()).toEqual([]);
  });

  it('warns once of further bridges to the same cache', async () => {
    const { reader } = await shop(caches);

    for (let count = 0; count < 2; count++) coherentCacheManagerOptions(reader);

    expect(warnings()).toEqual([expect.stringContaining('share all keys')]);
  });

  it('lets set() replace a value that the same request has just read from the cache with wrap(), and no instance keeps the old value', async () => {
    const { reader, writer, manager, wrap } = await shop(caches);
    await wrap();
    await writer.wrap(key, () => 10);

    await request(async () => {
      await manager.wrap(key, () => 10);
      await manager.set(key, 12);
    });

    expect(reader.get(key)).toBe(12);
    expect(writer.get(key)).not.toBe(10);
  });
});

it("CACHE_MANAGER across instances does not store a slow load's stale value even if its async context is lost", async () => {
  const { time, reader, manager, write, getOrLoad } = await shop(acrossTwo);
  await request(() => manager.get(key));
  await write();
  await time.advance(6_000);
  await getOrLoad();

  await request(() => manager.set(key, 10));

  expect(reader.get(key)).toBeUndefined();
});

it('CACHE_MANAGER in one process does not treat a set() as stale when the same request deleted the key after its cache miss', async () => {
  const { reader, manager } = await shop(inOneProcess);

  await request(async () => {
    await manager.get(key);
    await manager.del(key);
    await manager.set(key, 12);
  });

  expect(reader.get(key)).toBe(12);
});

it('CACHE_MANAGER across instances leaves unrelated entries in place when one mset has 10,000 keys', async () => {
  const { writer, manager } = await shop(acrossTwo);
  for (const name of [key, 'shelves/9999']) await writer.wrap(name, () => 10);

  await request(() => manager.mset(Array.from({ length: 10_000 }, (_, at) => ({ key: `shelves/${at}`, value: 1 }))));

  expect(writer.stats().keys).toEqual([key]);
  expect(warnings()).toEqual([expect.stringContaining('not visible to other instances')]);
});
