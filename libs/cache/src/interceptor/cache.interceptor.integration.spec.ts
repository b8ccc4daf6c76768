import 'reflect-metadata';

import { beforeEach, describe, expect, it } from '@jest/globals';
import { Controller, Get, HttpException, NotFoundException, Param, Query, Res, UseInterceptors } from '@nestjs/common';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';

import { startFastify } from '../../test/fastify-application.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { absent, versioned } from '../serving/loaded.js';
import { CoherentCacheTestingModule } from '../testing/coherent-cache-testing.module.js';
import { createGate, type Gate } from '../testing/gate.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';
import { CacheInterceptor } from './cache.interceptor.js';
import { Cached } from './cached.decorator.js';

const owner = {
  reads: 0,
  sequence: 1,
  quantity: 10,
  unknown: new Set<string>(),
  fails: undefined as Error | undefined,
  gate: undefined as Gate<void> | undefined,
  async read(name: string) {
    this.reads += 1;
    const { sequence, quantity, gate } = this;
    await gate?.passed;
    if (this.fails !== undefined) throw this.fails;
    const version = { epoch: 3, sequence };
    return this.unknown.has(name) ? absent(version) : versioned({ data: { name, quantity } }, version);
  },
};

/** Normalizes a product name to Unicode NFC, like the toy store's services. Returns undefined if it is invalid. */
function parseName(raw: string | undefined): string | undefined {
  const name = raw?.normalize('NFC') ?? '';
  return /^[\p{L}\d][\p{L}\d _.'-]{0,63}$/u.test(name) ? name : undefined;
}

@Controller('products')
@UseInterceptors(CacheInterceptor)
class ProductsController {
  @Get(':name')
  @Cached({
    key: ({ name }) => (parseName(name) === undefined ? undefined : `products/${parseName(name)}`),
    notFound: ({ name }) => new NotFoundException(`no ${name}`),
    ignoreHeaders: ['*'],
  })
  async product(@Param('name') name: string) {
    const known = parseName(name);
    if (known === undefined) throw new NotFoundException('not a name');
    return owner.read(known);
  }

  @Get(':name/open')
  @Cached({ key: ({ name }) => `products/${name}`, public: true })
  open(@Param('name') name: string) {
    return owner.read(name);
  }

  @Get(':name/in/:currency')
  @Cached({ key: ({ name }, { page }) => `pages/${name}-${String(page)}`, ignoreHeaders: ['*'] })
  paged(@Param('name') name: string, @Query('page') page: string) {
    return owner.read(`${name}-${page}`);
  }

  @Get(':name/counted')
  @Cached({
    key: ({ name }) => `counted/${name}`,
    staleWhileRevalidateMs: 60_000,
    inputs: () => [],
    storeHeaders: ['x-total-count'],
  })
  counted(
    @Param('name') name: string,
    @Res({ passthrough: true }) reply: { header(name: string, value: string): void },
  ) {
    reply.header('x-total-count', String(owner.quantity));
    return owner.read(name);
  }

  @Get(':name/visited')
  @Cached({ key: ({ name }) => `visited/${name}`, ignoreHeaders: ['*'], inputs: () => [] })
  async visited(
    @Param('name') name: string,
    @Res({ passthrough: true }) reply: { header(name: string, value: string): void },
  ) {
    const visit = owner.reads + 1;
    const found = await owner.read(name);
    reply.header('set-cookie', `visit=${visit}`);
    return found;
  }

  @Get()
  plain() {
    return { data: [] };
  }
}

describe('CacheInterceptor on Fastify', () => {
  let app: NestFastifyApplication;
  let cache: CoherentCache;
  let scheduler: ManualScheduler;

  beforeEach(async () => {
    Object.assign(owner, {
      reads: 0,
      sequence: 1,
      quantity: 10,
      unknown: new Set(),
      fails: undefined,
      gate: undefined,
    });
    scheduler = new ManualScheduler();
    const imports = [
      CoherentCacheTestingModule.forRoot({
        name: 'frontend',
        capacity: 7,
        scheduler,
        epoch: 3,
        fillsInFlightMax: 1_024,
        fillTimeoutMs: 5_000,
      }),
    ];
    app = await startFastify({ imports, controllers: [ProductsController] });
    cache = app.get(CoherentCache);
  });

  const get = (url: string, headers: Record<string, string> = {}) => app.inject({ method: 'GET', url, headers });

  it('sends Age and Cache-Status', async () => {
    const miss = await get('/products/tux');
    await scheduler.advance(2_500);
    const hit = await get('/products/tux');

    expect(miss.headers).toMatchObject({
      'cache-status': 'frontend; fwd=uri-miss; stored',
      'cache-control': 'no-cache',
      'content-type': 'application/json; charset=utf-8',
      'content-length': '37',
    });
    expect(miss.headers['age']).toBeUndefined();
    expect(hit.headers).toMatchObject({
      age: '2',
      'cache-status': 'frontend; hit; ttl=57',
    });
    expect(hit.json()).toEqual({ data: { name: 'tux', quantity: 10 } });
    expect(hit.rawPayload).toEqual(miss.rawPayload);
  });

  it('responds to HEAD with the headers of GET and no body', async () => {
    await get('/products/tux');

    const head = await app.inject({ method: 'HEAD', url: '/products/tux' });

    expect(head.statusCode).toBe(200);
    expect(head.headers).toMatchObject({
      'content-length': '37',
      'cache-status': expect.stringContaining('; hit;'),
    });
    expect(head.rawPayload.length).toBe(0);
  });

  it('reloads an entry that has expired', async () => {
    await get('/products/tux');
    await scheduler.advance(60_000);

    expect((await get('/products/tux')).headers['cache-status']).toBe('frontend; fwd=stale; stored');
    expect(owner.reads).toBe(2);
  });

  it('calls the handler once for 100 concurrent requests for an uncached key', async () => {
    owner.gate = createGate();
    const responses = Array.from({ length: 100 }, () => get('/products/tux'));
    while (cache.stats().collapsed < 99) await new Promise((resolve) => setImmediate(resolve));

    owner.gate.open();

    const statuses = (await Promise.all(responses)).map(({ headers }) => headers['cache-status']);
    expect(owner.reads).toBe(1);
    expect(statuses.filter((status) => status === 'frontend; fwd=uri-miss; collapsed')).toHaveLength(99);
  });

  it('sends the error of a failed load to all waiting requests, caches nothing, and loads again for the next request', async () => {
    owner.gate = createGate();
    owner.fails = new HttpException('the catalog does not answer', 502);
    const responses = Array.from({ length: 100 }, () => get('/products/tux'));
    while (cache.stats().collapsed < 99) await new Promise((resolve) => setImmediate(resolve));
    owner.gate.open();
    expect((await Promise.all(responses)).map(({ statusCode }) => statusCode)).toEqual(
      Array.from({ length: 100 }, () => 502),
    );

    Object.assign(owner, { fails: undefined, gate: undefined });

    expect((await get('/products/tux')).statusCode).toBe(200);
    expect(owner.reads).toBe(2);
  });

  it('evicts the least recently used entry when its capacity of seven is exceeded', async () => {
    for (const name of ['a', 'b', 'c', 'd', 'e', 'f', 'g']) await get(`/products/${name}`);
    await get('/products/a');
    await get('/products/h');

    expect(cache.stats().keys).toEqual(['c', 'd', 'e', 'f', 'g', 'a', 'h'].map((name) => `products/${name}`));
  });

  it('never stores more entries than its capacity, even when more keys than that are loaded concurrently', async () => {
    const names = Array.from({ length: 12 }, (_, index) => `cold${index}`);

    const responses = await Promise.all(names.map((name) => get(`/products/${name}`)));

    expect(responses.every(({ statusCode }) => statusCode === 200)).toBe(true);
    expect(cache.stats().keys).toHaveLength(7);
  });

  it.each(['/products/t%75x', '/products/tux?a=1', '/products/tux?', '/products/%74%75%78?__proto__=1'])(
    'maps the URL %s to the same entry as /products/tux, for both hits and invalidation',
    async (alias) => {
      await get('/products/tux');
      expect((await get(alias)).headers['cache-status']).toContain('; hit;');

      cache.invalidate('products/tux', { epoch: 3, sequence: 2 });
      Object.assign(owner, { sequence: 2, quantity: 9 });

      expect((await get(alias)).json()).toEqual({ data: { name: 'tux', quantity: 9 } });
    },
  );

  it('uses one entry for composed and decomposed Unicode spellings of a name, and two for different letter cases', async () => {
    await get(`/products/${encodeURIComponent('é')}`);

    expect((await get(`/products/${encodeURIComponent('é')}`)).headers['cache-status']).toContain('; hit;');
    expect((await get(`/products/${encodeURIComponent('É')}`)).headers['cache-status']).toContain('fwd=uri-miss');
  });

  it('stores a separate entry for each value of a query parameter in the key', async () => {
    await get('/products/tux/in/eur?page=1&x=2');

    expect((await get('/products/tux/in/eur?x=3&page=1')).headers['cache-status']).toContain('; hit;');
    expect((await get('/products/tux/in/eur?page=2')).headers['cache-status']).toContain('fwd=uri-miss');
  });

  it('caches 404s in a separate bounded store, so that 10,000 unknown names evict no products', async () => {
    for (const name of ['a', 'b', 'c', 'd', 'e', 'f', 'g']) await get(`/products/${name}`);
    owner.unknown = new Set(['owl']);
    await get('/products/owl');
    for (let index = 0; index < 10_000; index += 1)
      await cache.fetch(`products/unknown${index}`, async () => ({ absent: true, epoch: 3, sequence: 1 }));

    for (const name of ['a', 'b', 'c', 'd', 'e', 'f', 'g'])
      expect((await get(`/products/${name}`)).headers['cache-status']).toContain('; hit;');
    expect(cache.stats().negativeEntries).toBe(64);
  });

  it('serves a cached 404 without a load, until the product is created or the entry expires', async () => {
    owner.unknown = new Set(['owl']);
    const first = await get('/products/owl');
    await scheduler.advance(2_500);
    const second = await get('/products/owl');
    expect([first.headers['age'], second.headers['age']]).toEqual([undefined, '2']);
    expect([first.statusCode, second.statusCode, owner.reads]).toEqual([404, 404, 1]);
    expect(second.headers['cache-status']).toBe('frontend; hit; ttl=2; detail=absent');
    expect(second.json()).toMatchObject({ message: 'no owl' });

    Object.assign(owner, { unknown: new Set(), sequence: 2 });
    cache.invalidate('products/owl', { epoch: 3, sequence: 2 });

    expect((await get('/products/owl')).statusCode).toBe(200);
  });

  it('bypasses the cache if no cache key can be built from the requested name, so the 404 response is not stored', async () => {
    expect((await get('/products/%00')).statusCode).toBe(404);
    expect((await get('/products/%00')).headers['cache-status']).toBe('frontend; fwd=bypass');
    expect(cache.stats()).toMatchObject({ negativeEntries: 0, keys: [] });
  });

  it('bypasses the cache for a request with Authorization, unless the route is public', async () => {
    await get('/products/tux');
    await get('/products/tux/open');

    const bypassed = await get('/products/tux', { authorization: 'Bearer x' });
    const open = await get('/products/tux/open', { authorization: 'Bearer x' });

    expect(bypassed.headers['cache-status']).toBe('frontend; fwd=bypass; detail=authorization');
    expect(bypassed.json()).toEqual({ data: { name: 'tux', quantity: 10 } });
    expect(open.headers['cache-status']).toContain('; hit;');
  });

  it('sends the headers that the handler set to every request that shared the load', async () => {
    owner.gate = createGate();
    const responses = [get('/products/tux/counted'), get('/products/tux/counted')];
    while (cache.stats().collapsed < 1) await new Promise((resolve) => setImmediate(resolve));
    owner.gate.open();

    const [first, joined] = await Promise.all(responses);

    expect([first, joined].map((response) => response?.headers['x-total-count'])).toEqual(['10', '10']);
    expect(joined?.headers['cache-status']).toBe('frontend; fwd=uri-miss; collapsed');
  });

  it('does not share a response with Set-Cookie: each waiting request runs its own load', async () => {
    owner.gate = createGate();
    const responses = [get('/products/tux/visited'), get('/products/tux/visited'), get('/products/tux/visited')];
    while (cache.stats().collapsed < 2) await new Promise((resolve) => setImmediate(resolve));
    owner.gate.open();

    const cookies = (await Promise.all(responses)).map(({ headers }) => headers['set-cookie']);

    expect(new Set(cookies.flat())).toEqual(new Set(['visit=1', 'visit=2', 'visit=3']));
    expect((await get('/products/tux/visited')).headers).toMatchObject({
      'cache-control': 'private, no-cache',
      'cache-status': 'frontend; fwd=bypass; detail=set-cookie',
    });
    expect(cache.stats()).toMatchObject({ keys: [], loadErrors: 0 });
    expect(cache.explain('visited/tux').pastRequests).toMatchObject([{ reason: 'for-one', count: 4 }]);
  });

  it('reloads an expired response in the foreground, not in the background, if its handler sets headers', async () => {
    await get('/products/tux/counted');
    await scheduler.advance(61_000);
    owner.quantity = 9;

    const responses = [await get('/products/tux/counted'), await get('/products/tux/counted')];

    expect(responses.map(({ headers }) => [headers['x-total-count'], headers['cache-status']])).toEqual([
      ['9', 'frontend; fwd=stale; stored'],
      ['9', 'frontend; hit; ttl=60'],
    ]);
  });

  it('does not affect routes without @Cached', async () => {
    expect((await get('/products')).headers['cache-status']).toBeUndefined();
  });

  it('serves each request only from a load that began after the request arrived, while the cache has no lease from the data owner', async () => {
    await get('/products/tux');
    cache.runtime.state.lease = { kind: 'none' };
    owner.gate = createGate();

    const responses = Array.from({ length: 10 }, () => get('/products/tux'));
    while (cache.stats().passes < 10) await new Promise((resolve) => setImmediate(resolve));
    owner.gate.open();

    const statuses = (await Promise.all(responses)).map(({ headers }) => headers['cache-status']);
    expect(owner.reads).toBe(3);
    expect(statuses.slice(0, 3)).toEqual([
      'frontend; fwd=stale; detail=lease',
      'frontend; fwd=stale; detail=lease',
      'frontend; fwd=stale; collapsed; detail=lease',
    ]);
  });

  it('responds with 503 when too many loads are in flight, and with 504 when one takes too long', async () => {
    owner.gate = createGate();
    const waiting = get('/products/slow');
    while (cache.stats().fillsInFlight < 1) await new Promise((resolve) => setImmediate(resolve));
    cache.runtime.state.fillsInFlight = 1_024;

    const rejected = await get('/products/tux');
    cache.runtime.state.fillsInFlight = 1;
    await scheduler.advance(5_000);

    expect(rejected.statusCode).toBe(503);
    expect((await waiting).statusCode).toBe(504);
    owner.gate.open();
    while (cache.stats().fillsInFlight > 0) await new Promise((resolve) => setImmediate(resolve));
  });

  it('counts timed-out handlers that still hang against fillsInFlightMax, and says so in the 503 response', async () => {
    const fillsInFlightMax = 1_024;
    cache.runtime.state.fillsInFlight = fillsInFlightMax - 2;
    owner.gate = createGate();
    const hanging = [get('/products/a'), get('/products/b')];
    while (owner.reads < 2) await new Promise((resolve) => setImmediate(resolve));
    await scheduler.advance(5_000);
    expect((await Promise.all(hanging)).map(({ statusCode }) => statusCode)).toEqual([504, 504]);

    const rejected = await get('/products/c');

    expect([rejected.statusCode, owner.reads]).toEqual([503, 2]);
    expect(rejected.json().detail).toContain('Of these, 2 timed out (fillTimeoutMs) but did not end');
    owner.gate.open();
    while (cache.stats().fillsInFlight > fillsInFlightMax - 2) await new Promise((resolve) => setImmediate(resolve));
    expect((await get('/products/c')).statusCode).toBe(200);
  });
});
