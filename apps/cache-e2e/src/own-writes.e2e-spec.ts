import 'reflect-metadata';

import { describe, expect, it } from '@jest/globals';
import { hasPostgres } from '@toystore/harness';

import { withTestBed } from './test-bed-hooks.js';
import { platforms, until, type Request, type Setup, type TestBed } from './test-bed.js';

const price = 'select price from toys where id = 1';
const raise = 'update toys set price = 12';

(hasPostgres ? describe : describe.skip)(
  'a request whose guard has written, when the cache follows PostgreSQL,',
  () => {
    let bed: TestBed;
    withTestBed((opened) => (bed = opened));

    /** The guard runs the SQL in a header that is not part of the key. */
    const start = (setup: Setup = {}) =>
      bed.start({
        ignoreHeaders: ['x-sql'],
        guard: async ({ headers }: Request) => headers['x-sql'] && bed.read(headers['x-sql']),
        ...setup,
      });

    it.each(platforms.flatMap((platform) => [raise, `begin; ${raise}; commit`].map((sql) => ({ platform, sql }))))(
      'receives no hit after $sql, on $platform',
      async ({ platform, sql }) => {
        const guard = async ({ headers }: Request) => headers['x-sql'] && bed.pool.query(headers['x-sql']);
        const instance = await start({ platform, guard });
        await instance.warm('price');

        const { value, cacheStatus } = await instance.get('price', { 'x-sql': sql });

        expect([value, cacheStatus]).toEqual([12, expect.stringContaining('detail=write')]);
        expect(await instance.warm('price')).toBe(12);
      },
    );

    it('joins no load', async () => {
      const { promise: released, resolve: release } = Promise.withResolvers<void>();
      let loads = 0;
      const handler = async () => {
        const value = await bed.read(price);
        if (++loads === 1) await released;
        return value;
      };
      const instance = await start({ routes: { price: handler } });
      const earlier = instance.get('price');
      await until(() => loads === 1);

      const { value } = await instance.get('price', { 'x-sql': raise });
      release();
      await earlier;

      expect([value, instance.cache.stats().collapsed]).toEqual([12, 0]);
    });

    it.each<[string, Setup]>([
      ['the module', { ignoreTables: ['sessions'] }],
      ['the route', { routes: { price: { handler: price, ignoreTables: ['sessions'] } } }],
    ])('receives a hit if %s ignores the table', async (_, setup) => {
      const instance = await start(setup);
      await instance.warm('price');

      expect((await instance.get('price', { 'x-sql': 'update sessions set seen = 1' })).isHit).toBe(true);
    });

    it('receives a hit after a call of a function, unless that has changed the data', async () => {
      await bed.sql(`create function raise_by(amount int) returns void language sql
      as 'update toys set price = price + amount where amount > 0'`);
      const instance = await start();
      await instance.warm('price');

      const unchanged = await instance.get('price', { 'x-sql': 'select raise_by(0)' });
      const changed = await instance.get('price', { 'x-sql': 'select raise_by(2)' });

      expect([unchanged.isHit, changed.value]).toEqual([true, 12]);
    });

    it('sees its write through wrap, even with maxStalenessMs, and still hits other entries', async () => {
      const { cache, inRequest } = await start({ maxStalenessMs: 60_000 });
      const read = (key: string, sql: string) => cache.wrap(key, () => bed.read(sql), { tables: [] });
      const readBoth = async () => [await read('toys/1', price), await read('users/1', 'select name from users')];
      await until(async () => (await inRequest(readBoth), cache.stats().hits >= 2));
      const { hits } = cache.stats();

      const values = await inRequest(() => bed.read(raise).then(readBoth));

      expect([values, cache.stats().hits - hits]).toEqual([[12, 'Ada'], 1]);
    });
  },
);
