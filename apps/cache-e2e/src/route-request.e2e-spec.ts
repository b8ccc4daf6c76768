import 'reflect-metadata';

import { AsyncLocalStorage } from 'node:async_hooks';
import { ServerResponse } from 'node:http';

import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { hasPostgres, startPostgres, type TestServer } from '@quorumkit/leader/internal/testing';

import * as cache from '@quorumkit/cache';
import { platforms, TestBed, until } from './test-bed.js';
import * as postgres from '@quorumkit/cache/postgres';

const price = 'select price from toys where id = 1';

(hasPostgres ? describe : describe.skip)('a request for a route whose cache follows PostgreSQL', () => {
  let server: TestServer;
  let bed: TestBed;

  beforeAll(async () => {
    server = await startPostgres({ settings: ['fsync=off'] });
  });
  beforeEach(async () => {
    bed = await TestBed.open({ ...cache, ...postgres }, server);
  });
  afterEach(async () => {
    jest.restoreAllMocks();
    await bed.close();
  });
  afterAll(() => server?.dispose());

  it.each(platforms)(
    'needs no key, response record, poll or further async context while the route is paused, on %s',
    async (platform) => {
      const key = jest.fn(() => 'toys/price' as cache.CacheKey);
      const instance = await bed.start({
        platform,
        routes: { price: { key, handler: () => 10 } },
        prepare: (app) => app.useGlobalInterceptors({ intercept: (_, next) => next.handle() }),
      });
      const database = instance.cache.runtime.database as NonNullable<typeof instance.cache.runtime.database>;
      jest.spyOn(database, 'isPaused').mockReturnValue(true);
      const barrier = jest.spyOn(database, 'barrier');
      const getHeaders = jest.spyOn(ServerResponse.prototype, 'getHeaders');
      const run = jest.spyOn(AsyncLocalStorage.prototype, 'run');

      const { value, cacheStatus } = await instance.get('price');

      expect([value, cacheStatus]).toEqual([10, 'cache; fwd=bypass; detail=paused']);
      expect([key, barrier, getHeaders].map(({ mock }) => mock.calls.length)).toEqual([0, 0, 0]);
      // Every request runs in the one context that tracks its queries.
      expect(new Set(run.mock.contexts).size).toBe(1);
    },
  );

  it('inherits the ttlMs of a wrap, which does not permit the route itself to read the clock', async () => {
    const rate = (): Promise<number> => instance.cache.wrap('rates/eur', () => 1, { keep: { ttlMs: 30_000 } });
    const instance = await bed.start({ routes: { rate, clock: () => rate().then(() => bed.read('select now()')) } });
    await instance.warm('rate');

    instance.advanceClock(30_000);

    expect((await instance.get('rate')).cacheStatus).toContain('fwd=stale');
    expect((await instance.get('clock')).cacheStatus).toContain('detail=uncacheable');
  });

  it('does not store the headers of a stale response with the entry that its background load produces', async () => {
    let held = Promise.resolve();
    let release = (): void => undefined;
    const handler = () => held.then(() => bed.read(price));
    let origin = (): Promise<string> => Promise.resolve('');
    const instance = await bed.start({
      routes: { price: { handler, ttlMs: 60_000, staleWhileRevalidateMs: 600_000 } },
      prepare: (app) => void (origin = () => app.getUrl()),
    });
    await instance.warm('price');
    instance.advanceClock(61_000);
    held = new Promise((resolve) => (release = resolve));
    const url = `${await origin()}/price`;

    // The lookup of a HEAD request waits for a poll, so its background load starts asynchronously.
    const stale = await fetch(url, { method: 'HEAD' });
    await instance.get('price');
    release();
    await until(async () => /hit; ttl=[1-9]/.test((await instance.get('price')).cacheStatus));

    expect(stale.headers.get('cache-status')).toContain('hit; ttl=-');
    const entries = [...instance.cache.runtime.state.values.entries()];
    expect(entries.map(([, entry]) => entry.kind === 'value' && entry.value.response)).toEqual([undefined]);
  });
});
