import 'reflect-metadata';

import { AsyncLocalStorage } from 'node:async_hooks';
import { ServerResponse } from 'node:http';

import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';

import * as cache from '@quorumkit/cache';
import { platforms, TestBed, until } from './test-bed.js';
import * as postgres from '@quorumkit/cache/postgres';
import { hasPostgres, startPostgres, type TestServer } from '@toystore/harness';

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

  it.each(platforms)('needs no key, response record or poll while the route is paused, on %s', async (platform) => {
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
    // One context tracks the request's queries, and the other leads from the interceptor to the method.
    expect(new Set(run.mock.contexts).size).toBe(2);
  });

  it('inherits the ttlMs of a wrap, which does not permit the route itself to read the clock', async () => {
    const rate = (): Promise<number> => instance.cache.wrap('rates/eur', () => 1, { keep: { ttlMs: 30_000 } });
    const instance = await bed.start({ routes: { rate, clock: () => rate().then(() => bed.read('select now()')) } });
    await instance.warm('rate');

    instance.advanceClock(30_000);

    expect((await instance.get('rate')).cacheStatus).toContain('fwd=stale');
    expect((await instance.get('clock')).cacheStatus).toContain('detail=uncacheable');
  });

  it('reloads an expired entry after its poll, while others receive the old one, and stores no header', async () => {
    let held = Promise.resolve();
    let release = (): void => undefined;
    let loads = 0;
    const handler = () => (loads++, held.then(() => bed.read(price)));
    let origin = (): Promise<string> => Promise.resolve('');
    const instance = await bed.start({
      routes: { price: { handler, ttlMs: 60_000, staleWhileRevalidateMs: 600_000 } },
      prepare: (app) => void (origin = () => app.getUrl()),
    });
    await instance.warm('price');
    instance.advanceClock(61_000);
    held = new Promise((resolve) => (release = resolve));
    const url = `${await origin()}/price`;

    // The lookup of a HEAD request waits for a poll, so its load starts asynchronously.
    const reloading = fetch(url, { method: 'HEAD' });
    await until(() => loads === 2);
    const stale = await instance.get('price');
    release();

    expect((await reloading).headers.get('cache-status')).toContain('fwd=stale');
    expect(stale.cacheStatus).toContain('hit; ttl=-');
    expect((await instance.get('price')).cacheStatus).toMatch(/hit; ttl=[1-9]/);
    const entries = [...instance.cache.runtime.state.values.entries()];
    expect(entries.map(([, entry]) => entry.kind === 'value' && entry.value.headers)).toEqual([undefined]);
  });
});
