import 'reflect-metadata';

import { afterEach, describe, expect, it } from '@jest/globals';
import { Controller, Get, UseInterceptors } from '@nestjs/common';
import { ExpressAdapter } from '@nestjs/platform-express';
import { createCache } from 'cache-manager';
import * as fc from 'fast-check';

import { acrossTwo, inOneProcess, request, stopInstances } from '../test/caches-in-memory.js';
import { routeApplication } from '../test/route-application.js';
import { coherentCacheManagerOptions } from './cache-manager/index.js';
import { listedKeyOf, storedKeyOf } from './core/stored-key.js';
import { Cached, CacheInterceptor, versioned, type CacheKey, type CoherentCache } from './index.js';
import { createTestingCache } from './testing/coherent-cache-testing.module.js';
import { createGate } from './testing/gate.js';
import { ManualScheduler } from './testing/manual-scheduler.js';

const managerOf = (cache: CoherentCache) => createCache(coherentCacheManagerOptions(cache));
const fragment = fc.constantFrom('\n', '\t', '\n\t', '\nliteral', '\nroute=1', '%0a', 'c');
const suffix = fc.string({ unit: fragment, maxLength: 4 });
afterEach(stopInstances);

describe('a key that imitates an internal entry', () => {
  const start = routeApplication(() => new ExpressAdapter());
  const [secret, planted] = [{ text: 'secret' }, { text: 'planted' }];

  @Controller('users')
  @UseInterceptors(CacheInterceptor)
  class Users {
    @Get('me') @Cached({ scope: 'private', user: () => 7 }) me() {
      return secret;
    }
    @Get('path') @Cached() path() {
      return secret;
    }
    @Get('keyed') @Cached({ key: () => 'users/keyed' }) keyed() {
      return secret;
    }
    @Get('any') @Cached({ key: (_, { key }) => key as CacheKey, ignoreHeaders: ['*'] }) any() {
      return planted;
    }
  }

  async function open() {
    const { cache, get } = await start({ controllers: [Users] });
    const readAll = async () => {
      const bodies: string[] = [];
      for (const path of ['me', 'path', 'keyed'])
        for (const headers of [{}, { 'x-tenant': 'north' }, { host: 'other' }] as Record<string, string>[])
          bodies.push((await get(`/users/${path}`, headers)).body);
      return new Set(bodies);
    };
    await readAll();
    const { values, privates } = cache.runtime.state;
    const stored = [...values.entries(), ...privates.entries()].map(([key]) => key);
    expect(stored).toHaveLength(9);
    return { cache, get, readAll, stored };
  }

  type Use = (key: CacheKey, shop: Awaited<ReturnType<typeof open>>) => unknown;
  const load = async () => ({ value: planted });
  const uses: Record<string, Use> = {
    wrap: (key, { cache }) => cache.wrap(key, () => planted),
    'wrap with a private scope': (key, { cache }) => cache.wrap(key, () => planted, { keep: { scope: 'private' } }),
    fetch: (key, { cache }) => cache.fetch(key, load),
    lookUp: (key, { cache }) => cache.lookUp(key, load),
    get: (key, { cache }) => cache.get(key),
    explain: (key, { cache }) => cache.explain(key).scope === 'private' && secret,
    invalidate: (key, { cache }) => cache.invalidate(key),
    mutate: (key, { cache }) => cache.mutate(key, () => planted),
    'groups and dependsOn': (key, { cache }) => cache.wrap('pages/1', () => cache.dependsOn(key), { groups: [key] }),
    'the key option of @Cached': (key, { get }) => get(`/users/any?key=${encodeURIComponent(key)}`),
  };

  it.each(Object.entries(uses))('neither reads nor replaces it through %s', async (_, use) => {
    const shop = await open();
    const exact = [...new Set([...shop.stored, ...shop.stored.map(listedKeyOf)])].filter((key) => /\n|~/.test(key));
    const altered = fc
      .tuple(fc.constantFrom(...exact), suffix, suffix)
      .map(([key, inside, end]) => `${key.replace('\n', `\n${inside}`)}${end}` as CacheKey);

    await fc.assert(
      fc.property(altered, async (key) => {
        shop.cache.clear();
        await shop.readAll();
        expect(JSON.stringify([await request(async () => use(key, shop))])).not.toContain('secret');

        shop.cache.clear();
        await request(async () => use(key, shop));
        expect(await shop.readAll()).toEqual(new Set([JSON.stringify(secret)]));
      }),
      { examples: exact.map((key): [CacheKey] => [key]), numRuns: exact.length + 8 },
    );
  });

  it('works in explain and invalidate if the cache has listed it', async () => {
    const { cache, readAll } = await open();

    for (const key of cache.stats().keys) {
      await readAll();
      expect(cache.explain(key)).toMatchObject({ key, wouldServe: 'hit' });
      cache.invalidate(key);
      expect(cache.stats().keys).not.toContain(key);
    }
  });

  it('keeps the entries of the bridge and of wrap apart', async () => {
    const cache = createTestingCache();
    const [manager, version] = [managerOf(cache), { epoch: 1, sequence: 1 }];
    await manager.set('user:7', versioned(secret, version));
    await cache.wrap('~keyv/user:7', () => versioned(planted, version));

    const found = await manager.mget(['user:7', '~keyv/user:7', '~keyv/user:7\nliteral']);

    expect([...found, cache.get('~keyv/user:7')]).toEqual([secret, undefined, undefined, planted]);
  });

  it('is listed as it was given', async () => {
    const key = fc.tuple(fc.constantFrom('a/b', '~keyv/b'), suffix).map((parts) => parts.join('') as CacheKey);

    await fc.assert(
      fc.property(key, (given) => {
        expect(listedKeyOf(storedKeyOf(given))).toBe(given);
      }),
    );
  });
});

describe.each(['a/b\nc', 'a/B\n\tc\nroute=1', 'a/b'.padEnd(512, '\n')] as CacheKey[])(
  'key %# with line breaks',
  (key) => {
    describe.each([inOneProcess, acrossTwo])('%p', (caches) => {
      async function start() {
        const time = new ManualScheduler();
        const started = caches(time);
        await time.advance(100);
        return started;
      }

      it('is listed, and outlives the invalidation of a longer key', async () => {
        const { reader, writer } = await start();
        await reader.wrap(key, () => 10);

        await writer.mutate(`${key.slice(0, 500)}\nd`, () => undefined);

        expect([reader.get(key), reader.stats().keys, reader.explain(key).wouldServe]).toEqual([10, [key], 'hit']);
      });

      it.each([
        ['itself', key],
        ['its first line', 'a/b'],
        ['its collection', 'a/'],
      ])('is invalidated by %s, also while it loads', async (_, target) => {
        const { reader, writer } = await start();
        const gate = createGate();
        await reader.wrap(key, () => 10);
        await writer.mutate(target, () => undefined);
        const loading = reader.wrap(key, () => gate.passed.then(() => 11));

        await writer.mutate(target, () => undefined);
        gate.open();

        expect([await loading, reader.get(key)]).toEqual([11, undefined]);
      });
    });

    it('is shared by wrap and the bridge', async () => {
      const cache = createTestingCache();

      await cache.wrap(key, () => versioned(10, { epoch: 1, sequence: 1 }));

      expect(await managerOf(cache).get(key)).toBe(10);
    });

    it("stores no value from before the owner's invalidation", async () => {
      const cache = createTestingCache();
      cache.invalidate(key, { epoch: 1, sequence: 5 });

      await managerOf(cache).set(key, versioned(10, { epoch: 1, sequence: 4 }));

      expect(cache.get(key)).toBeUndefined();
    });
  },
);
