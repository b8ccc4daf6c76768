import 'reflect-metadata';

import { beforeEach, describe, expect, it } from '@jest/globals';
import { Controller, Get, Module, Param, Query, UseInterceptors, type ModuleMetadata } from '@nestjs/common';
import { APP_INTERCEPTOR } from '@nestjs/core';

import { startFastify } from '../../test/fastify-application.js';
import { cacheGroup, wholeCollection, type CacheKey } from '../core/cache-key.js';
import { CacheInterceptor } from '../interceptor/cache.interceptor.js';
import { Cached } from '../interceptor/cached.decorator.js';
import { ForeignDataError } from '../serving/cache-errors.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { versioned } from '../serving/loaded.js';
import { createTestingCache } from '../testing/coherent-cache-testing.module.js';
import { CoherentCacheModule } from './coherent-cache.module.js';

/** The application's own data, as one object that the application keeps mutating. */
const toys = { tux: { name: 'tux', price: 10, tags: ['sea'] } };
const shop = { reads: 0 };

@Controller('toys')
@UseInterceptors(CacheInterceptor)
class ToysController {
  @Get()
  @Cached({ groups: ['prices'] })
  list(@Query('page') page = '1') {
    shop.reads += 1;
    return { page, toys: [toys.tux] };
  }

  @Get(':name')
  @Cached({ ttlMs: 3_600_000 })
  async toy(@Param('name') name: string) {
    shop.reads += 1;
    const { price } = toys.tux;
    return versioned(name === 'tux' ? { ...toys.tux, price } : null, undefined, { groups: ['plush'] });
  }
}

describe('a cache of data that the application itself owns and writes', () => {
  async function start(metadata: ModuleMetadata = {}) {
    const imports = [CoherentCacheModule.forRoot({ instances: 'one' })];
    const app = await startFastify({ imports, controllers: [ToysController], ...metadata });
    return {
      app,
      cache: app.get(CoherentCache, { strict: false }),
      get: async (url: string, headers: Record<string, string> = {}) => {
        const response = await app.inject({ url, headers });
        return {
          status: response.statusCode,
          body: response.payload,
          how: String(response.headers['cache-status']),
          headers: response.headers,
        };
      },
    };
  }

  beforeEach(() => {
    toys.tux = { name: 'tux', price: 10, tags: ['sea'] };
    shop.reads = 0;
  });

  it('caches from the first request on, and reloads immediately after a write', async () => {
    const { cache, get } = await start();
    const first = await get('/toys/tux');
    expect([first.how, (await get('/toys/tux')).how]).toEqual([
      'cache; fwd=uri-miss; stored',
      expect.stringMatching(/^cache; hit; ttl=3[56]\d\d$/),
    ]);

    const changed = await cache.mutate('toys/tux', async () => (toys.tux.price = 11));

    const after = await get('/toys/tux');
    expect([changed, after.status, JSON.parse(after.body).price]).toEqual([11, 200, 11]);
  });

  it.each<{ what: string; key: CacheKey; ended: string[] }>([
    { what: 'a toy', key: 'toys/tux', ended: ['/toys/tux', '/toys/tux?lang=de'] },
    { what: 'a list route with all its query strings', key: 'toys/index', ended: ['/toys', '/toys?page=2'] },
    { what: 'a group that the route declares', key: cacheGroup('prices'), ended: ['/toys', '/toys?page=2'] },
    {
      what: 'a group that the returned value declares',
      key: cacheGroup('plush'),
      ended: ['/toys/tux', '/toys/tux?lang=de'],
    },
    {
      what: 'the collection',
      key: wholeCollection('toys'),
      ended: ['/toys/tux', '/toys/tux?lang=de', '/toys', '/toys?page=2'],
    },
  ])(
    'drops only the responses that the key passed to invalidate() covers, when the key names $what',
    async ({ key, ended }) => {
      const { cache, get } = await start();
      const urls = ['/toys/tux', '/toys/tux?lang=de', '/toys', '/toys?page=2'];
      for (const url of urls) await get(url);

      expect(cache.invalidate(key)).toBe('dropped');

      const missed: string[] = [];
      for (const url of urls) if (!(await get(url)).how.includes('; hit;')) missed.push(url);
      expect(missed).toEqual(ended);
    },
  );

  it('invalidates even if the write fails, because part of it may have happened', async () => {
    const { cache, get } = await start();
    await get('/toys/tux');

    const failing = cache.mutate('toys/tux', async () => {
      toys.tux.price = 11;
      throw new Error('the second step failed');
    });

    await expect(failing).rejects.toThrow('the second step failed');
    expect(JSON.parse((await get('/toys/tux')).body).price).toBe(11);
  });

  it('rejects mutate() before running the write if the key is invalid or another service owns the data', async () => {
    const { cache } = await start();
    let ran = false;
    const change = () => void (ran = true);

    await expect(cache.mutate('toys' as CacheKey, change)).rejects.toThrow('A cache key is collection/name');
    await expect(createTestingCache().mutate('toys/tux', change)).rejects.toThrow(ForeignDataError);
    expect(() => cache.invalidate('toys' as CacheKey)).toThrow('A cache key is collection/name');
    expect(ran).toBe(false);
  });

  it('keeps cached values unchanged when a reader mutates its result or the original object is mutated', async () => {
    const { cache, get } = await start();
    const first = await get('/toys');
    toys.tux.tags.push('new');
    expect((await get('/toys')).body).toBe(first.body);

    const read = () => cache.wrap('shelves/plush', async () => toys.tux);
    const [missed, hit] = [await read(), await read()];
    hit.tags.push('mine');
    missed.name = 'mine';
    (cache.get('shelves/plush') as typeof toys.tux).tags.length = 0;

    expect([await read(), cache.get('shelves/plush')]).toEqual([
      { name: 'tux', price: 10, tags: ['sea', 'new'] },
      { name: 'tux', price: 10, tags: ['sea', 'new'] },
    ]);
  });

  it.each([{ header: 'authorization' }, { header: 'cookie' }])(
    'bypasses the cache for a request that may identify a user through its $header header',
    async ({ header }) => {
      const { get } = await start();
      await get('/toys/tux');

      expect((await get('/toys/tux', { [header]: 'x=1' })).how).toBe(`cache; fwd=bypass; detail=${header}`);
    },
  );

  it('does not let a client bypass the cache by demanding a newer version in the Min-Version header', async () => {
    const { get } = await start();
    await get('/toys/tux');

    expect((await get('/toys/tux', { 'min-version': '9;9' })).how).toContain('; hit;');
  });

  it("reports a route's entry in explain() under the key derived from its URL path", async () => {
    const { cache, get } = await start();
    await get('/toys/tux');

    expect(cache.explain('toys/tux')).toMatchObject({ held: 'value', wouldServe: 'hit' });
  });

  it('runs the handler for every request if capacity is 0', async () => {
    const { cache, get } = await start({ imports: [CoherentCacheModule.forRoot({ instances: 'one', capacity: 0 })] });

    expect([(await get('/toys/tux')).how, (await get('/toys/tux')).how, shop.reads]).toEqual([
      expect.stringContaining('cache; fwd=uri-miss'),
      expect.stringContaining('cache; fwd=uri-miss'),
      2,
    ]);
    expect(cache.stats().keys).toEqual([]);
  });

  it('handles a request once if the interceptor is bound both globally and on a controller', async () => {
    const { get } = await start({
      providers: [{ provide: APP_INTERCEPTOR, useExisting: CacheInterceptor }],
    });

    expect([await get('/toys/tux'), await get('/toys/tux')].map(({ status, how }) => [status, how])).toEqual([
      [200, 'cache; fwd=uri-miss; stored'],
      [200, expect.stringContaining('cache; hit;')],
    ]);
  });

  it('is shared by modules that call forRoot with the same options, and startup fails if the options differ', async () => {
    @Controller('shelves')
    @UseInterceptors(CacheInterceptor)
    class ShelvesController {
      constructor(readonly cache: CoherentCache) {}
      @Get(':name') @Cached() shelf() {
        return {};
      }
    }
    @Module({ imports: [CoherentCacheModule.forRoot({ instances: 'one' })], controllers: [ShelvesController] })
    class ShelvesModule {}
    @Module({ imports: [CoherentCacheModule.forRoot({ instances: 'one', capacity: 5 })], controllers: [] })
    class OtherModule {}

    const { app, cache } = await start({ imports: [CoherentCacheModule.forRoot({ instances: 'one' }), ShelvesModule] });

    expect(app.get(ShelvesController, { strict: false }).cache).toBe(cache);
    await expect(start({ imports: [CoherentCacheModule.forRoot({ instances: 'one' }), OtherModule] })).rejects.toThrow(
      "CoherentCacheModule is registered twice in this application for the application's own data (name cache)",
    );
  });

  it.each([
    // @ts-expect-error A mode is required.
    ['no options', () => CoherentCacheModule.forRoot()],
    // @ts-expect-error A mode is required.
    ['other options', () => CoherentCacheModule.forRoot({ isGlobal: true, instances: undefined })],
    // @ts-expect-error A mode is required.
    ['a factory', () => CoherentCacheModule.forRootAsync({ useFactory: () => ({ capacity: 5 }) })],
  ])('does not start without a mode, and lists the choices: %s', async (_, register) => {
    await expect(start({ imports: [register()] })).rejects.toMatchObject({
      name: 'CacheOptionsError',
      message: expect.stringMatching(/instances: 'one'.*\n.*database: .*\n.*origin, /),
    });
  });

  it('serves each route from the cache of its own module if the application has two named caches', async () => {
    @Controller('toys')
    @UseInterceptors(CacheInterceptor)
    class PricesController {
      @Get(':name/price')
      @Cached({ key: ({ name }) => `toys/${name}` })
      price() {
        return { price: 10 };
      }
    }
    @Controller('shelves')
    @UseInterceptors(CacheInterceptor)
    class ShelvesController {
      @Get(':name')
      @Cached({ key: ({ name }) => `toys/${name}` })
      shelf() {
        return { shelf: 'plush' };
      }
    }
    @Module({
      imports: [CoherentCacheModule.forRoot({ instances: 'one', name: 'prices' })],
      controllers: [PricesController],
    })
    class PricesModule {}
    @Module({
      imports: [CoherentCacheModule.forRoot({ instances: 'one', name: 'shelves' })],
      controllers: [ShelvesController],
    })
    class ShelvesModule {}
    const { get } = await start({ imports: [PricesModule, ShelvesModule], controllers: [] });

    const responses = [];
    for (const url of ['/toys/tux/price', '/shelves/tux', '/toys/tux/price', '/shelves/tux'])
      responses.push((await get(url)).body);

    expect(responses).toEqual(['{"price":10}', '{"shelf":"plush"}', '{"price":10}', '{"shelf":"plush"}']);
  });
});
