import 'reflect-metadata';

import { beforeEach, describe, expect, it } from '@jest/globals';
import { CACHE_MANAGER, CacheModule, type Cache } from '@nestjs/cache-manager';
import type { DynamicModule } from '@nestjs/common';
import { Test } from '@nestjs/testing';

import { acrossInstances } from '../leader/across-instances.js';
import { CoherentCacheModule } from '../module/coherent-cache.module.js';
import { followPostgres } from '../postgres/follow-postgres.js';
import type { OwnDataCacheOptions } from '../serving/cache-options.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { versioned } from '../serving/loaded.js';
import { CoherentCacheTestingModule, createTestingCache } from '../testing/coherent-cache-testing.module.js';
import { createGate } from '../testing/gate.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';
import { coherentCacheManagerOptions, createCoherentKeyv } from './cache-manager-options.js';

const at = (sequence: number) => ({ epoch: 1, sequence });

describe("Nest's CACHE_MANAGER backed by a CoherentCache of another service's data", () => {
  let cache: CoherentCache;
  let manager: Cache;
  let scheduler: ManualScheduler;

  beforeEach(async () => {
    scheduler = new ManualScheduler();
    const module = await Test.createTestingModule({
      imports: [
        CoherentCacheTestingModule.forRoot({ isGlobal: true, capacity: 7, scheduler, leaseMs: 2_000 }),
        CacheModule.registerAsync({ inject: [CoherentCache], useFactory: coherentCacheManagerOptions }),
      ],
    }).compile();
    cache = module.get(CoherentCache);
    manager = module.get<Cache>(CACHE_MANAGER);
  });

  const load = (name: string, sequence = 1) =>
    cache.fetch(`products/${name}`, async () => ({ value: { name }, ...at(sequence) }));
  it("stores values apart from shared entries when its scope is 'private', so that they evict no shared entry", async () => {
    const small = createTestingCache({ capacity: 1 });
    const keyv = createCoherentKeyv(small, { scope: 'private' });
    await small.fetch('products/tux', async () => ({ value: 1, ...at(1) }));

    await keyv.set('hints/tux', versioned('hint', at(1)));

    expect([small.stats().keys, await keyv.get('hints/tux')]).toEqual([['products/tux'], 'hint']);
  });

  const list = async () => {
    const names: string[] = [];
    for await (const [key] of manager.stores[0]?.iterator() as AsyncGenerator<[string]>) names.push(key);
    return names;
  };

  it('returns a cached value from get, and undefined for an uncached key', async () => {
    await load('tux');

    expect(await manager.get('products/tux')).toEqual({ name: 'tux' });
    expect(await manager.get('products/fox')).toBeUndefined();
    expect(await manager.get('no key of this cache')).toBeUndefined();
  });

  it('lists the entries in eviction order, and counts a read as a use', async () => {
    for (const name of ['a', 'b', 'c', 'd', 'e', 'f', 'g']) await load(name);
    await manager.get('products/a');
    await load('h');

    expect(await list()).toEqual(['c', 'd', 'e', 'f', 'g', 'a', 'h'].map((name) => `products/${name}`));
  });

  it("returns no entries once the cache's lease from the data owner has expired", async () => {
    await load('tux');

    await scheduler.advance(1_950);

    expect(await manager.get('products/tux')).toBeUndefined();
    expect(await list()).toEqual([]);
  });

  it('removes a cached entry on del(), and prevents a load in flight for a deleted key from storing its result', async () => {
    await load('tux');
    expect(await manager.del('products/tux')).toBe(true);
    const gate = createGate();
    const loading = cache.fetch('products/fox', async () => {
      await gate.passed;
      return { value: 'old', ...at(1) };
    });

    await manager.del('products/fox');
    gate.open();

    expect(await loading).toBe('old');
    expect(await list()).toEqual([]);
  });

  it('removes all entries on clear', async () => {
    await load('tux');
    await load('fox');

    await manager.clear();

    expect(cache.stats().keys).toEqual([]);
  });

  it.each([
    { what: 'a value without a version', key: 'products/tux', problem: 'The value for products/tux has no version' },
    { what: 'no version under a key without a collection', key: 'tux', problem: 'tux has no version' },
    {
      what: 'a value that the owner may never invalidate',
      key: 'related/tux',
      problem: 'Do not cache this value unless',
    },
  ])('rejects set() when it is given $what', async ({ key, problem }) => {
    await expect(manager.set(key, { name: 'tux' })).rejects.toThrow(problem);

    expect(await manager.get(key)).toBeUndefined();
  });

  it('returns the same versioned value from `wrap` on a miss and on a hit', async () => {
    let loads = 0;
    const read = () => manager.wrap('products/tux', async () => versioned({ load: ++loads }, at(1)));

    const [missed, hit] = [await read(), await read()];

    expect([missed, hit]).toEqual([versioned({ load: 1 }, at(1)), versioned({ load: 1 }, at(1))]);
    expect(await manager.get('products/tux')).toEqual({ load: 1 });
  });

  it.each([
    { sequence: 4, stored: false, why: 'older than the last invalidation' },
    { sequence: 5, stored: true, why: 'as new as the last invalidation' },
  ])(
    'stores a versioned value only if it is not older than the last invalidation: $why',
    async ({ sequence, stored }) => {
      cache.invalidate('products/tux', at(5));

      await manager.set('products/tux', versioned('given', at(sequence)));

      expect(await manager.get('products/tux')).toBe(stored ? 'given' : undefined);
    },
  );
});

describe.each<[string, OwnDataCacheOptions]>([
  ['in one process', { instances: 'one' }],
  ['across instances', { instances: acrossInstances() }],
  ['in PostgreSQL', { database: followPostgres('postgres://127.0.0.1:9/unused', { tables: 'all' }) }],
])("a cache of the application's own data %s", (_, mode) => {
  const compile = (cacheManager: DynamicModule) =>
    Test.createTestingModule({
      imports: [CoherentCacheModule.forRoot({ ...mode, metrics: false, isGlobal: true }), cacheManager],
    }).compile();

  it('does not start with the bridge', async () => {
    const bridge = CacheModule.registerAsync({ inject: [CoherentCache], useFactory: coherentCacheManagerOptions });

    await expect(compile(bridge)).rejects.toMatchObject({
      name: 'CacheOptionsError',
      message: expect.stringContaining('CoherentCache.wrap'),
    });
  });

  it('leaves the state in a stock CacheModule alone', async () => {
    const module = await compile(CacheModule.register());
    await module.get<Cache>(CACHE_MANAGER).set('revoked/abc', true);

    module.get(CoherentCache).clear();

    expect(await module.get<Cache>(CACHE_MANAGER).get('revoked/abc')).toBe(true);
  });
});

describe("the Keyv adapter exported by the package's main entry point", () => {
  it('works as a Keyv instance without cache-manager', async () => {
    const keyv = createCoherentKeyv(createTestingCache());

    await keyv.set('products/tux', versioned('given', at(1)));

    expect(await keyv.get('products/tux')).toBe('given');
  });
});
