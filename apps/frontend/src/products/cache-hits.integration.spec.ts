import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { afterEach, describe, expect, it } from '@jest/globals';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';
import type { CoherentCache } from '@quorumkit/cache';
import { holdLease } from '@quorumkit/cache/testing';
import { PipelineProbe } from '@toystore/cluster/testing';
import { createJsonLogger, type LogLevel } from '@toystore/service';
import { PRODUCT_CACHE } from '../cache/product-cache.module.js';
import { AppModule } from '../app.module.js';
import { MemoryCatalog, publicApp } from '../testing/public-app.js';

let application: NestFastifyApplication;
let lines: string[];
let hits: () => number;
let etag: string;

afterEach(() => application.close());

async function start({
  level = 'info',
  configure,
  builder,
}: Parameters<typeof publicApp>[0] & { level?: LogLevel } = {}) {
  lines = [];
  const sink = { write: (line: string) => lines.push(line), flush: () => undefined };
  application = await publicApp({
    catalog: new MemoryCatalog()
      .set('ball/bat', { priceCents: 100, quantity: 1 })
      .set('tux', { priceCents: 2599, quantity: 100 }),
    logger: createJsonLogger({ level, worker: 'frontend-1', sink }),
    builder,
    configure,
  });
  const cache = application.get<CoherentCache>(PRODUCT_CACHE);
  holdLease(cache);
  await application.listen(0, '127.0.0.1');
  for (const name of ['ball%2Fbat', 'tux']) etag = String((await request(`/products/${name}`)).message.headers.etag);
  lines.length = 0;
  hits = () => cache.stats().hits;
}

async function request(path: string, headers: Record<string, string> = {}) {
  const { port } = new URL(await application.getUrl());
  const [message] = (await once(get({ host: '127.0.0.1', port, path, headers, agent: false }), 'response')) as [
    IncomingMessage,
  ];
  let body = '';
  for await (const chunk of message) body += String(chunk);
  return { message, body };
}

describe('the product route', () => {
  it('serves a cached toy, and writes a line to the request log', async () => {
    await start();

    const { message, body } = await request('/products/%74ux?a=1', { 'session-id': 's1' });

    expect([message.statusCode, hits()]).toEqual([200, 1]);
    expect(message.headers).toMatchObject({
      etag: expect.stringMatching(/^"1\.2-[\w-]{12}"$/),
      'content-type': 'application/json; charset=utf-8',
      'cache-control': 'no-cache',
    });
    expect(JSON.parse(body)).toEqual({ data: { name: 'tux', price: 25.99, quantity: 100 } });
    expect(lines.map((line) => JSON.parse(line) as object)).toMatchObject([
      {
        message: 'request',
        worker: 'frontend-1',
        session: 's1',
        method: 'GET',
        path: '/products/%74ux?a=1',
        status: 200,
        cache: message.headers['cache-status'],
      },
    ]);
  });

  it('serves the same entry to a shopper who requires a version that the entry has', async () => {
    await start();

    await request('/products/tux', { 'min-catalog-seq': '1;1' });

    expect(hits()).toBe(1);
  });

  it('serves a toy with a slash in its name', async () => {
    await start();

    const { body } = await request('/products/ball%2Fbat');

    expect([JSON.parse(body), hits()]).toEqual([{ data: { name: 'ball/bat', price: 1, quantity: 1 } }, 1]);
  });

  it('counts each hit once in the metrics', async () => {
    await start();

    await request('/products/tux');
    await request('/products/tux');

    expect((await request('/metrics')).body).toMatch(/^\w*cache_requests_total\{.*result="hit".*\} 2$/m);
  });

  it.each<[string, (etag: string) => string, number]>([
    ['its ETag', (tag) => tag, 304],
    ['its ETag as a weak one', (tag) => `W/${tag}`, 304],
    ['a list with its ETag', (tag) => `"1.1", ${tag}`, 304],
    ['another version', (tag) => tag.replace('1.2', '1.20'), 200],
  ])('responds from the cache to If-None-Match with %s', async (_, header, status) => {
    await start({ level: 'warn' });

    const { message, body } = await request('/products/tux', { 'if-none-match': header(etag) });

    expect([message.statusCode, message.headers.etag, body === '', hits(), lines]).toEqual([
      status,
      etag,
      status === 304,
      1,
      [],
    ]);
  });

  it('has no hit for a request that is not for a cached toy', async () => {
    await start();

    for (const path of [
      '/products',
      '/products/',
      '/products/fox',
      '/products/..%2Ftux',
      '/products/%zz',
      '/orders/tux',
      '/',
    ])
      await request(path);

    expect(hits()).toBe(0);
  });
});

describe('a request for a cached toy', () => {
  const deny = (_request: unknown, response: { statusCode: number; end(): void }) => {
    response.statusCode = 403;
    response.end();
  };

  it.each<[string, (application: NestFastifyApplication) => unknown, object]>([
    ['a global guard', (app) => app.useGlobalGuards({ canActivate: () => false }), { statusCode: 403 }],
    ['a global middleware', (app) => app.use(deny), { statusCode: 403 }],
    ['CORS', (app) => app.enableCors(), { headers: { 'access-control-allow-origin': '*' } }],
    ['security headers', (app) => app.useSecurityHeaders(), { headers: { 'x-content-type-options': 'nosniff' } }],
    ['a global prefix', (app) => app.setGlobalPrefix('api'), { statusCode: 404 }],
    [
      'a Fastify hook',
      (app) =>
        app
          .getHttpAdapter()
          .getInstance()
          .addHook('preHandler', async (_request, reply) => reply.code(403).send()),
      { statusCode: 403 },
    ],
  ])('is subject to %s', async (_what, configure, expected) => {
    await start({ configure });

    const { message } = await request('/products/tux');

    expect({ statusCode: message.statusCode, headers: message.headers }).toMatchObject(expected);
  });

  it('is a hit behind a guard and a middleware, which both run once', async () => {
    const probe = new PipelineProbe();
    const middleware = (_request: unknown, _response: unknown, next: () => void): void => {
      probe.seen.push('middleware');
      next();
    };
    await start({ configure: (app) => app.useGlobalGuards(probe.guard).use(middleware) });
    probe.seen.length = 0;

    const { message } = await request('/products/tux');

    expect([message.statusCode, hits()]).toEqual([200, 1]);
    expect(probe.seen).toEqual(['middleware', 'guard']);
  });

  it('is still a cache hit after passing the guard, interceptor and middleware that a module registers', async () => {
    const probe = new PipelineProbe();
    await start({ builder: Test.createTestingModule({ imports: [probe.around(AppModule)] }) });
    probe.seen.length = 0;

    const { message } = await request('/products/tux');

    expect(message.headers['cache-status']).toContain('; hit;');
    expect(probe.seen).toEqual(['middleware', 'guard', 'interceptor']);
  });
});
