import { type AddressInfo, connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { CoherentCache } from '@quorumkit/cache';
import { holdLease } from '@quorumkit/cache/testing';
import { PRODUCT_CACHE } from '../cache/product-cache.module.js';
import { MemoryCatalog, publicApp } from '../testing/public-app.js';

const catalog = new MemoryCatalog()
  .set('tux', { priceCents: 2599, quantity: 100 })
  .set('ball/', { priceCents: 100, quantity: 1 });
/** The frontend that has the toys cached. */
let warm: NestFastifyApplication;
const warmHits = () => warm.get<CoherentCache>(PRODUCT_CACHE).stats().hits;
/** The frontend without a cache lease, so every request goes to the catalog. */
let cold: NestFastifyApplication;

beforeAll(async () => {
  warm = await publicApp({ catalog });
  holdLease(warm.get<CoherentCache>(PRODUCT_CACHE), { epoch: catalog.epoch });
  cold = await publicApp({ catalog });
  await warm.listen(0, '127.0.0.1');
  await cold.listen(0, '127.0.0.1');
  for (const name of ['tux', 'ball%2F']) await get(warm, `GET /products/${name} HTTP/1.1`, ['Host: a']);
});

afterAll(() => Promise.all([warm?.close(), cold?.close()]));

/** These headers may differ, because they describe how and when the response was produced. */
const cacheHeaders = new Set(['date', 'age', 'cache-status']);

async function get(application: NestFastifyApplication, line: string, headers: readonly string[]) {
  const { port } = application.getHttpServer().address() as AddressInfo;
  const socket = connect(port, '127.0.0.1');
  socket.write([line, ...headers, 'Connection: close', '', ''].join('\r\n'));
  const response = await text(socket);
  const [head = '', body] = response.split('\r\n\r\n');
  const [status, ...fields] = head.split('\r\n');
  const comparable = fields
    .map((field) => field.toLowerCase())
    .filter((field) => !cacheHeaders.has(field.split(':', 1)[0] ?? ''));
  return { status, headers: comparable.sort(), body };
}

const host = 'Host: toys.example';

describe('a product request to a frontend with a warm cache and to a frontend without a cache', () => {
  it.each<{ what: string; line?: string; headers?: string[]; status: number; isHit: boolean }>([
    { what: 'for a plain GET', status: 200, isHit: true },
    { what: 'with a query', line: 'GET /products/tux?a=/ HTTP/1.1', status: 200, isHit: true },
    { what: 'with a slash at the end', line: 'GET /products/tux/ HTTP/1.1', status: 200, isHit: true },
    { what: 'with a slash before the query', line: 'GET /products/tux/?a HTTP/1.1', status: 200, isHit: true },
    { what: 'with two slashes', line: 'GET /products/tux// HTTP/1.1', status: 404, isHit: false },
    { what: 'with an encoded slash', line: 'GET /products/tux%2F HTTP/1.1', status: 404, isHit: false },
    { what: 'for a toy whose name ends in a slash', line: 'GET /products/ball%2F HTTP/1.1', status: 200, isHit: true },
    {
      what: 'for a name that ends in a slash, plus a trailing slash',
      line: 'GET /products/ball%2F/ HTTP/1.1',
      status: 200,
      isHit: true,
    },
    {
      what: 'when the final slash of the name is omitted',
      line: 'GET /products/ball HTTP/1.1',
      status: 404,
      isHit: false,
    },
    {
      what: 'with a percent-encoded letter in the name',
      line: 'GET /products/%74ux HTTP/1.1',
      status: 200,
      isHit: true,
    },
    { what: 'with a bad percent sign', line: 'GET /products/tux% HTTP/1.1', status: 400, isHit: false },
    {
      what: 'with an absolute URL as the target',
      line: 'GET http://b/products/tux HTTP/1.1',
      status: 200,
      isHit: true,
    },
    {
      what: 'with a user name in an absolute URL',
      line: 'GET http://a@b/products/tux HTTP/1.1',
      status: 400,
      isHit: false,
    },
    { what: 'for HEAD', line: 'HEAD /products/tux HTTP/1.1', status: 200, isHit: true },
    { what: 'over HTTP/1.0', line: 'GET /products/tux HTTP/1.0', headers: [], status: 200, isHit: true },
    { what: 'without Host', headers: [], status: 400, isHit: false },
    { what: 'with two Hosts', headers: [host, host], status: 400, isHit: false },
    { what: 'with an invalid Host header', headers: ['Host: a b'], status: 400, isHit: false },
    { what: 'with two Session-IDs', headers: [host, 'Session-ID: a', 'Session-ID: b'], status: 200, isHit: true },
    { what: 'with a long Session-ID', headers: [host, `Session-ID: ${'a'.repeat(200)}`], status: 200, isHit: true },
    { what: 'with an empty body', headers: [host, 'Content-Length: 0'], status: 200, isHit: true },
    { what: 'with a wildcard If-None-Match', headers: [host, 'If-None-Match: *'], status: 304, isHit: true },
    {
      what: 'with non-matching If-None-Match headers',
      headers: [host, 'If-None-Match: "a"', 'If-None-Match: "b"'],
      status: 200,
      isHit: true,
    },
    { what: 'with an unsupported Expect header', headers: [host, 'Expect: more'], status: 417, isHit: false },
    { what: 'with too many headers', headers: [host, ...Array<string>(100).fill('A: b')], status: 431, isHit: false },
  ])(
    'gets the same status, headers and body $what',
    async ({ line = 'GET /products/tux HTTP/1.1', headers = [host], status, isHit }) => {
      const hitsBefore = warmHits();

      const fromCache = await get(warm, line, headers);
      const fromCatalog = await get(cold, line, headers);

      expect(fromCache).toEqual(fromCatalog);
      expect(fromCache.status).toContain(` ${status} `);
      expect(warmHits() - hitsBefore).toBe(isHit ? 1 : 0);
    },
  );
});
