import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { NestFactory } from '@nestjs/core';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { CoherentCache } from '@quorumkit/cache';
import { holdLease } from '@quorumkit/cache/testing';
import { PoolCaller } from '@quorumkit/cache/internal/testing';
import { callOnStream, injectSigned, PipelineProbe } from '@toystore/cluster/testing';
import { createJsonLogger, HmacAuthenticator, type LogLevel, ServiceAdapter } from '@toystore/service';
import { signFor } from '@toystore/service/testing';
import { PRODUCT_CACHE } from '../cache/product-cache.module.js';
import { publicApp } from '../testing/public-app.js';
import { InternalModule } from './internal.module.js';

const secret = 's'.repeat(32);
const sale = '/cache/products/tux?epoch=1&sequence=4';

let shop: NestFastifyApplication;
let internal: NestFastifyApplication;
let cache: CoherentCache;
let probe: PipelineProbe;
let lines: string[];
let capability: Record<string, string>;

async function start(level: LogLevel): Promise<void> {
  lines = [];
  const sink = { write: (line: string) => lines.push(line), flush: () => undefined };
  shop = await publicApp({ logger: createJsonLogger({ level, worker: 'frontend-test', sink }) });
  cache = shop.get<CoherentCache>(PRODUCT_CACHE);
  holdLease(cache);
  await cache.fetch('products/tux', async () => ({ value: 10, epoch: 1, sequence: 3 }));
  capability = { 'cache-capability': cache.runtime.capability };
  probe = new PipelineProbe();
  internal = await NestFactory.create<NestFastifyApplication>(
    InternalModule.alongside(shop),
    new ServiceAdapter('internal'),
    { logger: false, abortOnError: false },
  );
  await internal.useGlobalGuards(probe.guard).useGlobalInterceptors(probe.interceptor).listen(0, '127.0.0.1');
}

afterEach(async () => {
  await internal?.close();
  await shop?.close();
});

function signed(path: string, { receiver = 'frontend-test', ...signer }: { receiver?: string; secret?: string } = {}) {
  const catalog = new HmacAuthenticator({ self: 'catalog', secret, ...signer });
  return signFor(internal.get(HmacAuthenticator), catalog, { method: 'DELETE', path, receiver, body: Buffer.alloc(0) });
}

/** Waits for the log line of the request for `path`, and returns the lines of all requests so far. */
async function requestsLoggedThrough(path: string): Promise<unknown[]> {
  while (!lines.some((line) => line.includes(`"path":"${path}"`)))
    await new Promise((resolve) => setImmediate(resolve));
  return lines.filter((line) => line.includes('"message":"request"')).map((line): unknown => JSON.parse(line));
}

describe('GET /audit/settings', () => {
  beforeEach(() => start('silent'));

  it('reports the currency to a signed call on the internal port only', async () => {
    const call = { method: 'GET', url: '/audit/settings' } as const;

    expect(JSON.parse(String((await injectSigned(internal, call)).body))).toMatchObject({ currency: 'USD' });
    expect((await internal.inject(call)).statusCode).toBe(401);
    expect((await shop.inject(call)).statusCode).toBe(404);
  });
});

describe('a cache invalidation request (DELETE) from the catalog to the frontend', () => {
  beforeEach(() => start('debug'));

  it.each([
    ['HTTP', injectSigned],
    ['a stream', callOnStream],
  ])(
    'passes guards and interceptors, evicts the toy and is logged when it is sent over %s',
    async (_transport, send) => {
      const response = await send(internal, {
        method: 'DELETE',
        url: sale,
        headers: { ...capability, 'session-id': 's1' },
      });

      expect(response.headers).toMatchObject({ 'cache-applied': 'dropped', 'cache-session': cache.stats().session });
      expect(cache.get('products/tux')).toBeUndefined();
      expect(probe.seen).toEqual(['guard', 'interceptor']);
      expect(await requestsLoggedThrough(sale)).toMatchObject([{ level: 'info', session: 's1', status: 204 }]);
    },
  );

  it('gets 404 and evicts nothing on the public port', async () => {
    const response = await shop.inject({ method: 'DELETE', url: sale, headers: { ...capability, ...signed(sale) } });

    expect([response.statusCode, cache.get('products/tux')]).toEqual([404, 10]);
  });

  it.each<[string, () => Record<string, string>]>([
    ['is not signed', () => ({})],
    ['is signed for another frontend', () => signed(sale, { receiver: 'frontend-2' })],
    ['is signed for a different catalog version', () => signed('/cache/products/tux?epoch=1&sequence=5')],
    ['is signed with a different secret', () => signed(sale, { secret: 'x'.repeat(40) })],
    ['has a wrong Cache-Capability token', () => ({ ...signed(sale), 'cache-capability': 'x' })],
  ])('is rejected with 401 when it %s', async (_what, headers) => {
    const response = await internal.inject({ method: 'DELETE', url: sale, headers: { ...capability, ...headers() } });

    expect(response.statusCode).toBe(401);
    expect(response.headers['content-type']).toContain('application/problem+json');
    expect(response.headers['www-authenticate']).toMatch(/^(Toystore-2 realm="frontend-test"|Quorumkit realm="cache")/);
    expect(cache.get('products/tux')).toBe(10);
  });

  it('is rejected with 401 the second time when the same signed request is replayed', async () => {
    const request = { method: 'DELETE', url: sale, headers: { ...capability, ...signed(sale) } } as const;

    const statuses = [(await internal.inject(request)).statusCode, (await internal.inject(request)).statusCode];

    expect([statuses, cache.stats().invalidations]).toEqual([[204, 401], 1]);
  });

  it('is accepted from a catalog that does not know the challenge yet', async () => {
    const auth = new HmacAuthenticator({ self: 'catalog', secret });
    const caller = new PoolCaller({
      baseUrl: await internal.getUrl(),
      receiver: 'frontend-test',
      connections: 1,
      auth,
    });

    const response = await caller.call({ method: 'DELETE', path: sale, headers: capability, timeoutMs: 60_000 });
    await caller.close();

    expect([response.status, cache.get('products/tux')]).toEqual([204, undefined]);
  });
});

describe.each([
  ['HTTP', injectSigned],
  ['a stream', callOnStream],
])('the log of the internal port, for calls over %s', (_transport, send) => {
  /** Sends a probe, a read, and invalidations that are unsigned, have a wrong capability or are malformed. */
  async function sendOtherRequests(): Promise<void> {
    await internal.inject({ method: 'GET', url: '/health/live' });
    await send(internal, { method: 'GET', url: '/audit/settings' });
    await internal.inject({ method: 'DELETE', url: '/cache/products/fox', headers: capability });
    await send(internal, { method: 'DELETE', url: '/cache/products/fox', headers: { 'cache-capability': 'x' } });
    await send(internal, { method: 'DELETE', url: '/cache/products/fox?epoch=x', headers: capability });
  }

  it.each([
    ['one toy', sale],
    ['all toys', '/cache/products?epoch=1&sequence=4'],
  ])('has only the accepted invalidation of %s at level info, without its credentials', async (_what, path) => {
    await start('info');

    await sendOtherRequests();
    await send(internal, { method: 'DELETE', url: path, headers: capability });

    const request = { method: 'DELETE', path, status: 204, durationMs: expect.any(Number) };
    expect(await requestsLoggedThrough(path)).toEqual([
      { time: expect.any(String), level: 'info', worker: 'frontend-test', message: 'request', ...request },
    ]);
  });

  it('has the other requests at level debug', async () => {
    await start('debug');

    await sendOtherRequests();

    expect(await requestsLoggedThrough('/cache/products/fox?epoch=x')).toMatchObject(
      [200, 200, 401, 401, 400].map((status) => ({ level: 'debug', status })),
    );
  });
});
