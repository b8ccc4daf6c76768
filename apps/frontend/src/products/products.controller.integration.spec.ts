import { brotliDecompressSync, gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { CoherentCache } from '@quorumkit/cache';
import { holdLease } from '@quorumkit/cache/testing';
import { ConnectionFailedError, UnexpectedAnswerError } from '@toystore/contracts';
import { PRODUCT_CACHE } from '../cache/product-cache.module.js';
import { MemoryCatalog, publicApp } from '../testing/public-app.js';
import { SuggestionsService } from './suggestions.service.js';

let catalog: MemoryCatalog;
let application: NestFastifyApplication;

beforeEach(async () => {
  catalog = new MemoryCatalog()
    .set('tux', { priceCents: 2599, quantity: 100 })
    .set('fox', { priceCents: 2999, quantity: 4 });
  application = await publicApp({ catalog });
});

afterEach(() => application.close());

const target = { method: 'GET', path: '/products', receiver: 'catalog' };

describe('GET /products', () => {
  it('lists the toys in the catalog’s order, with prices as decimal numbers', async () => {
    const response = await application.inject('/products');

    expect(response.statusCode).toBe(200);
    expect(response.json()).toEqual({
      data: [
        { name: 'tux', price: 25.99, quantity: 100 },
        { name: 'fox', price: 29.99, quantity: 4 },
      ],
    });
    expect(response.headers).toMatchObject({
      etag: expect.stringMatching(/^"1\.2-[\w-]{12}"$/),
      'cache-control': 'no-cache',
    });
    for (const header of ['link', 'vary', 'content-encoding']) expect(response.headers).not.toHaveProperty(header);
  });

  it('responds with 304 to a matching If-None-Match until the stock changes', async () => {
    const { headers } = await application.inject('/products');
    const get = () => application.inject({ url: '/products', headers: { 'if-none-match': String(headers.etag) } });

    expect((await get()).statusCode).toBe(304);
    catalog.set('fox', { priceCents: 2999, quantity: 3 });
    expect((await get()).json()).toMatchObject({ data: [{}, { quantity: 3 }] });
  });
});

describe('GET /products with 2,001 toys', () => {
  beforeEach(() => {
    for (let number = 3; number <= 2001; number++) catalog.set(`toy ${number}`, { priceCents: 100, quantity: 1 });
  });

  it('returns all toys if no page is requested', async () => {
    const response = await application.inject('/products');

    expect(response.json<{ data: unknown[] }>().data).toHaveLength(2001);
    expect(response.headers).not.toHaveProperty('link');
  });

  it('returns 1,000 toys per page, with a link to the next page on all but the last', async () => {
    const get = async (url: string) => {
      const response = await application.inject(url);
      const { data } = response.json<{ data: { name: string }[] }>();
      return {
        names: data.map(({ name }) => name),
        next: /^<(.+)>; rel="next"$/.exec(String(response.headers.link))?.[1],
      };
    };

    const pages = [await get('/products?page=1')];
    for (let next = pages[0]?.next; next !== undefined; next = pages.at(-1)?.next) pages.push(await get(next));
    const names = pages.flatMap((page) => page.names);

    expect(pages.map((page) => page.names.length)).toEqual([1000, 1000, 1]);
    expect(new Set(names).size).toBe(2001);
    expect(names.slice(0, 3)).toEqual(['tux', 'fox', 'toy 3']);
  });

  it.each([
    ['/toys', '</toys/products?page=2>; rel="next"'],
    ['/a>; rel="prev", <b', '</products?page=2>; rel="next"'],
    ['https://elsewhere.example', '</products?page=2>; rel="next"'],
  ])(
    'builds the link to the next page from X-Forwarded-Prefix only if that is a valid path: %j',
    async (prefix, link) => {
      const headers = { 'x-forwarded-prefix': prefix };

      expect((await application.inject({ url: '/products?page=1', headers })).headers.link).toBe(link);
    },
  );

  it.each(['0', '11', '1.5', '-1', 'two', '', '1&page=2'])(
    'responds with 400 to the invalid page number %j',
    async (page) => {
      const response = await application.inject(`/products?page=${page}`);

      expect(response.statusCode).toBe(400);
      expect(response.json()).toMatchObject({ detail: 'The page must be a whole number from 1 to 10.' });
    },
  );

  it.each([
    ['gzip', gunzipSync],
    ['br', brotliDecompressSync],
  ])('compresses the response for a client that accepts %s, and gives it a weak ETag', async (encoding, decompress) => {
    const plain = await application.inject('/products');
    const headers = { 'accept-encoding': encoding };
    const small = await application.inject({ url: '/products', headers });
    const held = { ...headers, 'if-none-match': String(small.headers.etag) };
    const again = await application.inject({ url: '/products', headers: held });

    expect(small.headers).toMatchObject({ 'content-encoding': encoding, vary: 'accept-encoding' });
    expect(small.headers.etag).toBe(`W/${plain.headers.etag}`);
    expect(small.rawPayload.length).toBeLessThan(plain.rawPayload.length / 5);
    expect(decompress(small.rawPayload).toString()).toBe(plain.body);
    expect(plain.headers).toMatchObject({ vary: 'accept-encoding' });
    expect(plain.headers).not.toHaveProperty('content-encoding');
    expect([again.statusCode, again.headers.etag, again.headers.vary]).toEqual([
      304,
      small.headers.etag,
      'accept-encoding',
    ]);
  });
});

describe('GET /products/:name', () => {
  it('responds with the toy', async () => {
    const response = await application.inject('/products/tux?anything=else');

    expect(response.statusCode).toBe(200);
    expect(response.json()).toEqual({ data: { name: 'tux', price: 25.99, quantity: 100 } });
  });

  it('responds to a name with an unencoded slash with a 404 that suggests %2F and notes that a proxy may have decoded it', async () => {
    const response = await application.inject('/products/ball/big%20bat?a=1');

    expect(response.statusCode).toBe(404);
    expect(response.json<{ detail: string }>().detail).toMatch(/ \/products\/ball%2Fbig%20bat\..*proxy_pass/);
  });

  it('returns the new stock when the stock changed before the request', async () => {
    await application.inject('/products/fox');
    catalog.set('fox', { priceCents: 2999, quantity: 3 });

    expect((await application.inject('/products/fox')).json()).toMatchObject({ data: { quantity: 3 } });
  });

  it.each([
    '/products/wolf',
    '/products/Tux',
    '/products/__proto__',
    '/products/%3Ccript%3E',
    '/products/..%2Ftux',
    '/products/-tux',
  ])('responds with 404 if no toy has exactly that name: %s', async (url) => {
    const response = await application.inject(url);

    expect(response.statusCode).toBe(404);
    expect(response.json()).toMatchObject({ type: 'urn:toystore:problem:unknown-product', error: { code: 404 } });
  });
});

describe('GET /products/:name while the cache’s lease is valid', () => {
  const get = (name: string, headers: Record<string, string> = {}) =>
    application.inject({ url: `/products/${name}`, headers });

  beforeEach(() => holdLease(application.get<CoherentCache>(PRODUCT_CACHE), { epoch: catalog.epoch }));

  it('calls the catalog once, then serves the toy from the cache', async () => {
    const startedAt = performance.now();
    const first = await get('tux');
    const second = await get('tux');
    const elapsedSeconds = (performance.now() - startedAt) / 1000;

    expect(first.headers['cache-status']).toBe('frontend; fwd=uri-miss; stored');
    expect(second.headers['cache-status']).toMatch(/^frontend; hit; ttl=\d+$/);
    expect(second.headers).toMatchObject({
      etag: first.headers.etag,
      age: expect.stringMatching(/^\d+$/),
      'cache-control': 'no-cache',
      'content-type': 'application/json; charset=utf-8',
    });
    // The age is 0 unless the process has stalled for a second.
    expect(Number(second.headers['age'])).toBeLessThanOrEqual(elapsedSeconds);
    expect(second.json()).toEqual({ data: { name: 'tux', price: 25.99, quantity: 100 } });
    expect(catalog.requestCount).toBe(1);
  });

  it('responds with 304 to a matching If-None-Match, and to HEAD without a body', async () => {
    const { headers } = await get('tux');
    const notModified = await get('tux', { 'if-none-match': String(headers.etag) });
    const head = await application.inject({ method: 'HEAD', url: '/products/tux' });

    expect([notModified.statusCode, notModified.body]).toEqual([304, '']);
    expect([head.statusCode, head.body, head.headers.etag]).toEqual([200, '', headers.etag]);
    expect(catalog.requestCount).toBe(1);
  });

  it('calls the catalog once for 100 concurrent requests for the same toy', async () => {
    const responses = await Promise.all(Array.from({ length: 100 }, () => get('fox')));

    expect(new Set(responses.map(({ statusCode }) => statusCode))).toEqual(new Set([200]));
    expect(catalog.requestCount).toBe(1);
  });

  it('uses the same cache entry for a percent-encoded name with a query string', async () => {
    await get('tux');

    expect((await get('%74ux?a=1')).headers['cache-status']).toContain('hit');
  });

  it('uses one cache entry for a toy, whatever headers the requests have', async () => {
    await get('tux', { 'accept-language': 'de', origin: 'https://a.example' });
    await get('tux', { 'accept-language': 'en', 'x-anything': '1' });

    expect(application.get<CoherentCache>(PRODUCT_CACHE).stats().keys).toEqual(['products/tux']);
  });

  it('evicts the least recently requested toy when the cache is full (7 entries), but evicts no toy for an unknown name', async () => {
    const names = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
    for (const name of names) catalog.set(name, { priceCents: 100, quantity: 1 });
    for (const name of names) await get(name);
    for (let number = 0; number < 200; number++) await get(`unknown-${number}`);

    const held = names.slice(1).map((name) => `products/${name}`);
    expect(application.get<CoherentCache>(PRODUCT_CACHE).stats().keys).toEqual(held);
  });

  it('reloads a cached toy if the Min-Catalog-Seq header demands a newer catalog version, even before an invalidation arrives', async () => {
    await get('fox');
    catalog.set('fox', { priceCents: 2999, quantity: 1 });
    const own = `${catalog.epoch};${catalog.sequence}`;

    expect((await get('fox')).json()).toMatchObject({ data: { quantity: 4 } });
    const after = await get('fox', { 'min-catalog-seq': own });

    expect(after.json()).toMatchObject({ data: { quantity: 1 } });
    expect(after.headers['cache-status']).toBe('frontend; fwd=request; stored');
    expect((await get('fox', { 'min-catalog-seq': own })).headers['cache-status']).toContain('; hit;');
  });

  it('caches the "did you mean" response to a misspelled name until all products are invalidated, and evicts no toy for it', async () => {
    const cache = application.get<CoherentCache>(PRODUCT_CACHE);
    const names = ['a', 'b', 'c', 'd', 'e', 'f', 'g'];
    for (const name of names) catalog.set(name, { priceCents: 100, quantity: 1 });
    for (const name of names) await get(name);
    const set = jest.spyOn(application.get(SuggestionsService)['cache'], 'set');
    const requestsBefore = catalog.requestCount;

    const details = [(await get('TUX')).json().detail, (await get('TUX')).json().detail];

    expect(details).toEqual(Array(2).fill("There is no 'TUX'; did you mean 'tux'?"));
    expect([catalog.requestCount - requestsBefore, set.mock.calls.length]).toEqual([1, 1]);
    expect(cache.stats().keys).toEqual(names.map((name) => `products/${name}`));

    catalog.set('TUX', { priceCents: 100, quantity: 1 });
    cache.invalidate('products/', catalog);

    expect((await get('TUX')).statusCode).toBe(200);
  });

  it('bypasses a cached 404 ("did you mean") when the Min-Catalog-Seq header demands a newer catalog version', async () => {
    await get('TUX');
    catalog.set('TUX', { priceCents: 100, quantity: 1 });

    const response = await get('TUX', { 'min-catalog-seq': `${catalog.epoch};${catalog.sequence}` });

    expect(response.statusCode).toBe(200);
  });

  it('quotes an invalid name literally in the error message, even if it looks like a template placeholder', async () => {
    expect((await get('%20$target')).json().detail).toBe("There is no product ' $target'.");
  });
});

describe.each(['/products', '/products/tux'])('GET %s when the catalog fails', (url) => {
  it('responds with 503 and Retry-After while the catalog is unreachable, and with 200 once it is back', async () => {
    catalog.failure = new ConnectionFailedError(target, { definite: true, cause: new Error('ECONNREFUSED') });
    const response = await application.inject(url);
    catalog.failure = undefined;

    expect(response.statusCode).toBe(503);
    expect(response.json()).toMatchObject({ type: 'urn:toystore:problem:unavailable' });
    expect(response.headers['retry-after']).toBe('1');
    expect((await application.inject(url)).statusCode).toBe(200);
  });

  it('responds with 502 when the catalog’s response is invalid', async () => {
    catalog.failure = new UnexpectedAnswerError(target, { status: 500, reason: 'it failed' });

    expect((await application.inject(url)).statusCode).toBe(502);
  });
});
