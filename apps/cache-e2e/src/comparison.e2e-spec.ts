import 'reflect-metadata';
import { describe, expect, it } from '@jest/globals';
import { ForbiddenException, StreamableFile } from '@nestjs/common';

import { createGate } from '@quorumkit/cache/testing';
import { hasPostgres } from '@toystore/harness';
import { platforms, type Platform, type TestBed, until, type Response, type Route } from './test-bed.js';
import { withTestBed } from './test-bed-hooks.js';

const price = 'select price from toys where id = 1';

(hasPostgres ? describe : describe.skip)(
  'the comparison of a cached response with a fresh one (followPostgres)',
  () => {
    let bed: TestBed;
    withTestBed((opened) => (bed = opened));

    /** Caches a route, and ages its entry until the next hit is compared. The handler then also calls `later`. */
    async function startChanging(later: (response: Response) => unknown, platform?: Platform) {
      let hasChanged = false;
      const handler = async (_: unknown, response: Response) => {
        response.header('location', '/first');
        const value = await bed.read(price);
        return (hasChanged ? await later(response) : undefined) ?? value;
      };
      const routes = { price: { handler, storeHeaders: ['location'] } };
      const instance = await bed.start({ routes, ...(platform && { platform }) });
      await Promise.all([instance.warm('price'), instance.warm('price?other')]);
      hasChanged = true;
      instance.advanceClock(5000);
      return instance;
    }

    describe.each(platforms)('on %s', (platform) => {
      it.each<[string, (response: Response) => unknown, object]>([
        ['changes a header', (response) => void response.header('location', '/second'), { location: '/second' }],
        ['sets another header', (response) => void response.header('x-new', '1'), { 'x-new': '1' }],
        ['throws a 403', () => Promise.reject(new ForbiddenException()), { status: 403 }],
        ['sets the status 403', (response) => void response.status(403), { status: 403 }],
        ['sets a cookie', (response) => void response.header('set-cookie', 'a=b'), { 'set-cookie': 'a=b' }],
      ])('serves no more hits once the handler %s', async (_, later, expected) => {
        const { get } = await startChanging(later, platform);

        for (const route of ['price', 'price', 'price?other']) {
          const { status, isHit, headers } = await get(route);
          expect({ status, isHit, ...Object.fromEntries(headers) }).toMatchObject({ ...expected, isHit: false });
        }
      });

      it('does not pause a route for other callers if its handler sets a header for some', async () => {
        const browser = { cookie: 'a=b' };
        const handler: Route['handler'] = ({ headers }, response) => {
          if (headers['cookie'] !== undefined) response.header('x-renewed', headers['cookie']);
          return bed.read(price);
        };
        const { get, warm, advanceClock } = await bed.start({ platform, routes: { price: { handler, public: true } } });
        await warm('price');
        advanceClock(5000);

        for (let count = 0; count < 210; count++) await get('price?other', browser);
        advanceClock(5000);
        await get('price?other', browser);

        expect([(await get('price')).isHit, bed.logged(/not cached/)]).toEqual([
          true,
          [expect.stringContaining('storeHeaders')],
        ]);
      });

      it('keeps serving an unchanged file from the cache', async () => {
        const file = async () => new StreamableFile(Buffer.from(JSON.stringify({ value: await bed.read(price) })));
        const { get, warm, advanceClock, cache } = await bed.start({ platform, routes: { file } });
        await warm('file');

        advanceClock(5000);

        expect(await get('file')).toMatchObject({ value: 10, isHit: true });
        expect(cache.stats()).toMatchObject({ verified: 1, mismatches: 0 });
      });
    });

    it('serves the hit if the handler fails with a server error', async () => {
      const { get } = await startChanging(() => Promise.reject(new Error('The service is down.')));

      expect(await get('price')).toMatchObject({ value: 10, isHit: true });
    });

    it('runs the handler for the next request after an error that an exception filter might turn into a 4xx', async () => {
      const { get, cache } = await startChanging(() => Promise.reject(new Error('The licence has expired.')));
      await get('price');

      expect([await get('price'), cache.stats().mismatches]).toMatchObject([{ status: 500, isHit: false }, 0]);
    });

    it.each([206, 304, 503])(
      'does not count the status %i, which the handler sets, as a difference',
      async (status) => {
        const { get } = await startChanging((response) => void response.status(status));

        expect(await get('price')).toMatchObject({ value: 10, status: 200, isHit: true });
      },
    );

    it('runs the handler once for each request after one difference, until the result has stayed equal for 10 s', async () => {
      let runs = 0;
      const { get, advanceClock, cache } = await startChanging(() => (runs++, 11));
      await get('price');
      runs = 0;

      const replies = [await get('price?other')];
      expect(cache.explain('price/index').because).toContain('its result has changed');
      for (const ms of [0, 0, 0, 10_000, 0]) replies.push((advanceClock(ms), await get('price')));

      expect(replies.map(({ value, isHit }) => `${String(value)} ${isHit}`)).toEqual([
        ...Array(5).fill('11 false'),
        '11 true',
      ]);
      expect([runs, bed.logged(/not cached/).length]).toEqual([5, 1]);
    });

    it('counts a change once if two comparisons see it concurrently', async () => {
      const mayEnd = createGate();
      let runs = 0;
      const { get, cache } = await startChanging(() => (runs++, mayEnd.passed.then(() => 11)));

      const replies = Promise.all([get('price'), get('price?other')]);
      await until(() => runs === 2);
      mayEnd.open();

      expect(await replies).toMatchObject([{ value: 11 }, { value: 11 }]);
      expect(cache.stats().mismatches).toBe(1);
    });

    it('does not turn a route off if a write during its probation explains the second difference', async () => {
      const writes: string[] = [];
      const { get, cache } = await startChanging(async () => {
        for (const sql of writes.splice(0)) await bed.sql(sql);
        return [await bed.read(price)];
      });
      await get('price');

      writes.push('update toys set price = 11');

      expect([(await get('price')).value, cache.stats().mismatches]).toEqual([[11], 1]);
    });

    it('does not pause a route because of the misses of its probation', async () => {
      const { cache, advanceClock } = await bed.start();
      let rate = 1;
      const wrap = () => cache.wrap('rates/1', () => rate, { tables: [] });
      await wrap();
      rate = 2;
      advanceClock(5000);

      for (let call = 0; call < 300; call++) await wrap().then(() => advanceClock(25));

      expect(bed.logged(/were hits/)).toEqual([]);
      expect(cache.stats().mismatches).toBe(1);
    });
  },
);
