import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { createTestingCache } from '../testing/coherent-cache-testing.module.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';
import { createRawFastPath } from './raw-fast-path.js';

describe('the raw fast path, which serves cache hits on the Node HTTP server before the framework runs', () => {
  let cache: CoherentCache;
  let scheduler: ManualScheduler;
  let server: Server;
  let url: string;
  let log: string[];

  beforeEach(async () => {
    scheduler = new ManualScheduler();
    cache = createTestingCache({ name: 'frontend', scheduler, leaseMs: 10_000, ignoreHeaders: ['accept*'] });
    log = [];
    const serveRaw = createRawFastPath(cache, {
      prefix: '/products/',
      before: 'unchecked',
      key: (name) => (name.startsWith('!') ? undefined : `products/${name.normalize('NFC')}`),
      answered: (request, _response, hit) => log.push(`${request.url} ${hit.status} ${hit.cacheStatus}`),
    });
    server = createServer((request, response) => {
      if (!serveRaw(request, response)) response.writeHead(418).end();
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    await cache.fetch('products/tux é', async () => ({ value: { data: 'tüx' }, epoch: 1, sequence: 4 }));
    await cache.fetch('products/owl', async () => ({ absent: true, epoch: 1, sequence: 4 }));
  });

  afterEach(async () => {
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  });

  it('serves a hit with its body, ETag, Age and Cache-Status, and calls the logging callback', async () => {
    await scheduler.advance(3_400);

    const serveRaw = await fetch(`${url}/products/tux%20%C3%A9?a=1`);

    expect(Object.fromEntries(serveRaw.headers)).toMatchObject({
      'content-type': 'application/json; charset=utf-8',
      'content-length': '15',
      etag: '"1.4-nW3o9muUm0Yj"',
      age: '3',
      'cache-control': 'no-cache',
      'cache-status': 'frontend; hit; ttl=56',
    });
    expect(await serveRaw.json()).toEqual({ data: 'tüx' });
    expect(log).toEqual(['/products/tux%20%C3%A9?a=1 200 frontend; hit; ttl=56']);
  });

  it('responds with 304 to a matching If-None-Match', async () => {
    const serveRaw = await fetch(`${url}/products/tux%20e%CC%81`, {
      headers: { 'if-none-match': '"1.4-nW3o9muUm0Yj"' },
    });

    expect([serveRaw.status, await serveRaw.text()]).toEqual([304, '']);
  });

  it.each([
    { what: 'a product that is not cached', path: '/products/fox', init: {} },
    { what: 'a cached 404', path: '/products/owl', init: {} },
    { what: 'a product name without a cache key', path: '/products/!', init: {} },
    { what: 'an empty product name', path: '/products/', init: {} },
    { what: 'an additional path segment', path: '/products/tux%20%C3%A9/x', init: {} },
    { what: 'an invalid percent-encoding', path: '/products/%E9', init: {} },
    { what: 'another path', path: '/orders/1', init: {} },
    { what: 'another method', path: '/products/tux%20%C3%A9', init: { method: 'DELETE' } },
    { what: 'credentials', path: '/products/tux%20%C3%A9', init: { headers: { authorization: 'Bearer x' } } },
  ])('leaves every request that is not a plain cache hit to the framework: $what', async ({ path, init }) => {
    expect((await fetch(url + path, init)).status).toBe(418);
    expect(log).toEqual([]);
  });

  it("passes all requests on to the framework once the cache's lease has expired", async () => {
    await scheduler.advance(9_950);

    expect((await fetch(`${url}/products/tux%20%C3%A9`)).status).toBe(418);
  });
});
