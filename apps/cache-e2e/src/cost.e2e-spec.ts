import 'reflect-metadata';
import { describe, expect, it, jest } from '@jest/globals';

import { selfContained, platforms, type TestBed, type Instance } from './test-bed.js';
import { withTestBed } from './test-bed-hooks.js';
import * as postgres from '@quorumkit/cache/postgres';
import { hasPostgres } from '@toystore/harness';

const price = 'select price from toys where id = 1';

/**
 * Repeats a request, 50 ms apart on the cache's clock, until its cache status shows that caching of the route is
 * paused. Returns the number of requests.
 */
async function requestUntilPaused({ advanceClock }: Instance, request: (count: number) => Promise<string>) {
  let count = 0;
  while (count < 1000 && !(await request(++count)).includes('paused')) advanceClock(50);
  return count;
}

(hasPostgres ? describe : describe.skip)('a cache that is invalidated by PostgreSQL writes (followPostgres)', () => {
  let bed: TestBed;
  withTestBed((opened) => (bed = opened));

  describe.each(platforms)('on %s', (platform) => {
    it('caches the very first response after a write, even if a guard reads the written table before the handler runs', async () => {
      const { get } = await bed.start({ platform, guard: () => bed.read(price) });

      for (let write = 0; write < 5; write++) {
        await bed.read('update toys set price = price + 1');
        expect((await get('price')).cacheStatus).toBe('cache; fwd=uri-miss; stored');
      }
    });

    it('temporarily stops caching a route that gets no hits because its table is written before every read', async () => {
      const instance = await bed.start({ platform });

      const requests = await requestUntilPaused(instance, async () => {
        await bed.read('update toys set price = price + 1');
        return (await instance.get('price')).cacheStatus;
      });

      expect(await instance.get('price')).toMatchObject({
        value: 10 + requests,
        cacheStatus: 'cache; fwd=bypass; detail=paused',
      });
      expect(bed.logged(/not cached/)).toEqual([
        expect.stringMatching(/^Shop.price .* only 0 % of its requests were hits: public.toys is written too often/),
      ]);
      expect(instance.cache.explain('price/index').because).toContain('public.toys is written too often');
      instance.advanceClock(10_000);
      await instance.get('price');
      expect((await instance.get('price')).isHit).toBe(true);
    });
  });

  it('logs a request header whose changing value prevents cache hits, and serves hits once that header is listed in ignoreHeaders', async () => {
    const routes = { price: { handler: price, ttlMs: 1000 }, lenient: { handler: price, ignoreHeaders: ['X-Job'] } };
    const instance = await bed.start({ routes, ignoreHeaders: ['X-Span'] });
    const get = (route: string, count: number) => instance.get(route, { 'x-job': `${count}`, 'x-span': `${count}` });
    await get('lenient', 1);
    expect((await get('lenient', 2)).isHit).toBe(true);

    await requestUntilPaused(instance, async (count) => (await get('price', count)).cacheStatus);

    expect(bed.logged(/not cached/)).toEqual([expect.stringContaining('the header x-job differs')]);
  });

  it('still invalidates a cached route that uses a wrap() result while the caching of that result is paused for lack of hits', async () => {
    const wrap = () => instance.cache.wrap('toys/1', () => bed.sql(price), { tables: ['toys'] });
    const instance = await bed.start({ routes: { menu: async () => [await bed.read('table users'), await wrap()] } });

    await requestUntilPaused(instance, async () => {
      await bed.read('update toys set price = price + 1');
      await instance.cache.wrap('toys/2', () => bed.read(price), selfContained);
      return instance.cache
        .explain('toys/2')
        .pastRequests.map(({ reason }) => reason)
        .join();
    });
    await instance.warm('menu');
    await bed.sql('update toys set price = 0');

    expect(bed.logged(/not cached/)).toEqual([expect.stringMatching(/^wrap\(toys\) is not cached for now/)]);
    expect((await instance.get('menu')).value).toEqual([1, 0]);
  });

  it('pauses a route that gets two hits for every three misses', async () => {
    const { cache, advanceClock } = await bed.start();

    for (let round = 0; round < 10; round++) {
      for (const keys of [60, 40])
        await Promise.all(
          Array.from({ length: keys }, (_, id) => cache.wrap(`toys/${id}`, () => bed.read(price), selfContained)),
        );
      await bed.read('update toys set price = price + 1');
      advanceClock(1000);
    }

    expect(bed.logged(/not cached/)).toEqual([expect.stringContaining('public.toys is written too often')]);
  });

  it.each([
    [1, 1],
    [10, 2],
  ])(
    'caches every tenant after a cold start with one schema for each, at a concurrency of %i',
    async (concurrency, passes) => {
      const tenants = Array.from({ length: 300 }, (_, id) => `tenant${id}`);
      await bed.sql(tenants.map((name) => `create schema ${name}; create table ${name}.shop (id int);`).join(''));
      await bed.sql(postgres.installSql({ tables: 'all' }));
      const { cache, advanceClock } = await bed.start();
      const read = (name: string) =>
        cache.wrap(`shops/${name}`, () => bed.read(`table ${name}.shop`), {
          ...selfContained,
          keep: { ttlMs: 600_000 },
        });
      const readAll = async () => {
        for (let first = 0; first < tenants.length; first += concurrency) {
          await Promise.all(tenants.slice(first, first + concurrency).map(read));
          if (first % 50 === 0) advanceClock(2000);
        }
      };

      for (let pass = 0; pass < passes; pass++) await readAll();

      expect([cache.stats().keys.length, bed.logged(/not cached/)]).toEqual([300, []]);
    },
  );

  it.each(['2000-01-01', '2100-01-01'])(
    'serves a fresh response after a write while fake timers are set to %s',
    async (date) => {
      const { get, warm } = await bed.start();
      await warm('price');
      jest.useFakeTimers({ now: new Date(date), doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate'] });
      bed.onClose(() => jest.useRealTimers());

      await bed.sql('update toys set price = 11');

      expect((await get('price')).value).toBe(11);
    },
  );

  it('does not reload an entry in the background to check it for staleness if its route sets ttlMs', async () => {
    let loads = 0;
    const { get, warm, advanceClock } = await bed.start({
      routes: { count: { handler: () => ++loads, ttlMs: 60_000 } },
    });
    await warm('count');

    advanceClock(30_000);

    expect([(await get('count')).isHit, loads]).toEqual([true, 1]);
  });

  it('checks only once per connection which PostgreSQL server it is connected to, even if the application runs its own SQL on connect', async () => {
    const pool = bed.newPool({ max: 1 });
    pool.on('connect', (client) => void client.query(`set application_name = 'shop'`));
    const { get } = await bed.start({ routes: { price: () => bed.read(price, pool) } });
    const lastQuery = () => bed.sql(`select query from pg_stat_activity where application_name = 'shop'`);

    const first = [(await get('price')).cacheStatus, await lastQuery()];
    await get('price?again');

    expect(first).toEqual([expect.stringContaining('stored'), expect.stringContaining('pg_postmaster_start_time')]);
    expect(await lastQuery()).toBe(price);
  });
});
