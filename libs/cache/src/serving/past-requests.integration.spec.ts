import 'reflect-metadata';

import { beforeEach, describe, expect, it } from '@jest/globals';
import { All, Controller, Get, Param, UseInterceptors } from '@nestjs/common';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';

import { startFastify } from '../../test/fastify-application.js';
import { cacheKeyLengthMax, type CacheKey } from '../core/cache-key.js';
import { CacheInterceptor } from '../interceptor/cache.interceptor.js';
import { Cached } from '../interceptor/cached.decorator.js';
import { CoherentCacheTestingModule, createTestingCache } from '../testing/coherent-cache-testing.module.js';
import { createGate } from '../testing/gate.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';
import { CoherentCache } from './coherent-cache.service.js';
import { absent, versioned, type Loaded } from './loaded.js';
import { PastRequests, pastKeysMax } from './past-requests.js';

const historyOf = (cache: CoherentCache, key: CacheKey) =>
  cache.explain(key).pastRequests.map(({ outcome, reason, count, lastAgoMs }) => [outcome, reason, count, lastAgoMs]);

describe('PastRequests, the per-key request history that explain() shows', () => {
  let past: PastRequests;

  beforeEach(() => {
    past = new PastRequests();
  });

  it('counts the requests for a key per hit or bypass reason, and lists the most recent reason first', () => {
    past.note('products/tux', 'authorization', 10);
    for (let at = 20; at < 10_020; at += 1) past.note('products/tux', 'fresh', at);
    past.note('products/fox', 'no-lease', 10_030);

    expect(past.of('products/tux', 10_030)).toEqual([
      {
        outcome: 'hit',
        reason: 'fresh',
        because: 'The entry was fresh and the lease was valid.',
        count: 10_000,
        lastAgoMs: 11,
      },
      { outcome: 'bypass', reason: 'authorization', because: expect.any(String), count: 1, lastAgoMs: 10_020 },
    ]);
    expect(past.of('products/owl', 10_030)).toEqual([]);
  });

  it('tracks a bounded number of keys, and drops the least recently requested key', () => {
    for (let number = 0; number < pastKeysMax; number += 1) past.note(`products/p${number}`, 'not-held', number);
    past.note('products/p0', 'fresh', pastKeysMax);

    past.note('products/one-more', 'not-held', pastKeysMax + 1);

    const isKnown = (key: CacheKey): boolean => past.of(key, pastKeysMax + 1).length > 0;
    expect(isKnown('products/p0')).toBe(true);
    expect(isKnown('products/p1')).toBe(false);
    expect(isKnown('products/p2')).toBe(true);
    expect(isKnown('products/one-more')).toBe(true);
  });

  it('does not track a key that is too long to be cached', () => {
    past.note(`products/${'x'.repeat(cacheKeyLengthMax)}`, 'authorization', 1);

    expect(past.of(`products/${'x'.repeat(cacheKeyLengthMax)}`, 1)).toEqual([]);
  });
});

describe('the request history in CoherentCache.explain()', () => {
  let scheduler: ManualScheduler;
  let cache: CoherentCache;
  const value = (): Promise<Loaded<string>> => Promise.resolve({ value: 'v', epoch: 1, sequence: 1 });

  beforeEach(() => {
    scheduler = new ManualScheduler();
    cache = createTestingCache({ name: 'frontend', scheduler, leaseMs: 10_000, maxTtlMs: 1_000, fillsInFlightMax: 1 });
  });

  it("distinguishes misses, hits and requests that shared another request's load", async () => {
    const gate = createGate<void>();
    const load = async () => {
      await gate.passed;
      return value();
    };
    const both = [cache.fetch('products/tux', load), cache.fetch('products/tux', load)];
    gate.open();
    await Promise.all(both);
    await scheduler.advance(500);
    await cache.fetch('products/tux', value);
    await scheduler.advance(600);
    await cache.fetch('products/tux', value, { minimum: { epoch: 1, sequence: 1 } });
    await cache.fetch('products/tux', async () => ({ value: 'w', epoch: 1, sequence: 2 }), {
      minimum: { epoch: 1, sequence: 2 },
    });

    const counts = Object.fromEntries(historyOf(cache, 'products/tux').map(([, reason, count]) => [reason, count]));
    expect(counts).toEqual({ 'not-held': 1, joined: 1, fresh: 1, outlived: 1, 'below-minimum': 1 });
    expect(historyOf(cache, 'products/tux').at(-1)?.[3]).toBe(1_100);
  });

  it('records hits on not-found entries, and expired entries that were served', async () => {
    const keep = { ttlMs: 100, staleWhileRevalidateMs: 100, staleIfErrorMs: 1_000 };
    const fails = () => Promise.reject(new Error('down'));
    await cache.fetch('products/owl', async () => ({ absent: true, epoch: 1, sequence: 1 }));
    await cache.fetch('products/owl', value);
    await cache.fetch('products/tux', value, { keep });
    await scheduler.advance(100);
    await cache.fetch('products/tux', fails, { keep });
    await scheduler.advance(200);
    await cache.fetch('products/tux', fails, { keep, mayHide: () => true });

    expect(historyOf(cache, 'products/owl').map(([outcome, reason]) => [outcome, reason])).toEqual(
      expect.arrayContaining([
        ['hit', 'absent'],
        ['miss', 'not-held'],
      ]),
    );
    expect(historyOf(cache, 'products/tux')).toEqual([
      ['hit', 'stale-on-error', 1, 0],
      ['hit', 'stale', 1, 200],
      ['miss', 'not-held', 1, 300],
    ]);
  });

  it('records a miss with the reason "overtaken" when the key is invalidated during every attempt to load it', async () => {
    let sequence = 1;
    await cache.fetch('products/tux', async () => {
      const seen = sequence;
      sequence += 1;
      cache.invalidate('products/tux', { epoch: 1, sequence });
      return { value: 'v', epoch: 1, sequence: seen };
    });

    expect(historyOf(cache, 'products/tux')).toEqual([['miss', 'overtaken', 1, 0]]);
  });

  it('records failed loads and overload rejections', async () => {
    const gate = createGate<void>();
    const slow = cache.fetch('products/slow', async () => {
      await gate.passed;
      return value();
    });
    await expect(cache.fetch('products/tux', value)).rejects.toThrow('loads');
    gate.open();
    await slow;
    await scheduler.advance(1);
    await expect(cache.fetch('products/tux', () => Promise.reject(new Error('down')))).rejects.toThrow('down');

    expect(historyOf(cache, 'products/tux')).toEqual([
      ['error', 'failed', 1, 0],
      ['error', 'overloaded', 1, 1],
    ]);
  });

  it("records a request as a bypass once the cache's lease has expired, and keeps the key's earlier history", async () => {
    await cache.fetch('products/tux', value);
    await scheduler.advance(10_000);

    await cache.fetch('products/tux', value);

    expect(historyOf(cache, 'products/tux')).toEqual([
      ['bypass', 'no-lease', 1, 0],
      ['miss', 'not-held', 1, 10_000],
    ]);
  });
});

const version = { epoch: 1, sequence: 1 };

@Controller()
@UseInterceptors(CacheInterceptor)
class ToysController {
  @Get('products/:name')
  @Cached({ key: ({ name }) => (name === '!' ? undefined : `products/${name}`) })
  product() {
    return versioned({ data: 'tux' }, version);
  }

  @All('any/:name')
  @Cached({ key: ({ name }) => `any/${name}` })
  any() {
    return absent(version);
  }

  @Get('mine/:name')
  @Cached({
    key: ({ name }) => `mine/${name}`,
    scope: 'private',
    user: (request) => request.headers['x-user']?.toString(),
  })
  mine(@Param('name') name: string) {
    return name === 'gone' ? absent(version) : versioned({ data: 'mine' }, version);
  }
}

describe('the request history in CoherentCache.explain(), for HTTP requests', () => {
  let app: NestFastifyApplication;
  let cache: CoherentCache;

  beforeEach(async () => {
    const imports = [CoherentCacheTestingModule.forRoot({ name: 'frontend', scheduler: new ManualScheduler() })];
    app = await startFastify({ imports, controllers: [ToysController] });
    cache = app.get(CoherentCache);
  });

  const send = (url: string, headers: Record<string, string> = {}, method: 'GET' | 'POST' = 'GET') =>
    app.inject({ method, url, headers });
  const counts = (key: CacheKey) =>
    Object.fromEntries(historyOf(cache, key).map(([, reason, count]) => [reason, count]));

  it('records misses, hits and bypasses', async () => {
    await send('/products/tux');
    await send('/products/tux');
    await send('/products/tux', { authorization: 'Bearer x' });

    expect(counts('products/tux')).toEqual({ 'not-held': 1, fresh: 1, authorization: 1 });
  });

  it('records a POST request as a bypass because of its method', async () => {
    await send('/any/tux', {}, 'POST');

    expect(counts('any/tux')).toEqual({ method: 1 });
  });

  it('records the requests to a route that is cached per user under one key that does not identify the user', async () => {
    await send('/mine/tux', { 'x-user': 'ann' });
    await send('/mine/tux', { 'x-user': 'ann' });
    await send('/mine/tux', { 'x-user': 'bob' });
    await send('/mine/tux');

    expect(counts('mine/tux')).toEqual({ 'not-held': 2, fresh: 1, user: 1 });
  });

  it.each(['tux', 'gone'])('says that users have entries for mine/%s, and describes none of them', async (name) => {
    await send(`/mine/${name}`, { 'x-user': 'ann' });
    const cached = cache.explain(`mine/${name}`);
    cache.invalidate(`mine/${name}`);

    expect(cached).toMatchObject({ scope: undefined, because: expect.stringContaining('private entries') });
    expect(cache.explain(`mine/${name}`).because).toContain('Nothing is cached');
  });

  it('does not record a request without a valid key', async () => {
    await send('/products/!');

    expect(counts('products/!')).toEqual({});
  });
});
