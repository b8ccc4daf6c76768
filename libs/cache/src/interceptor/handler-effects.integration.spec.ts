import 'reflect-metadata';

import type { OutgoingHttpHeaders, ServerResponse } from 'node:http';
import { createRequire } from 'node:module';

import { afterEach, describe, expect, it, jest } from '@jest/globals';
import {
  Controller,
  Get,
  HttpException,
  Logger,
  Req,
  Res,
  StreamableFile,
  UseInterceptors,
  type INestApplication,
} from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { map, raceWith, ReplaySubject } from 'rxjs';
import { until } from '@toystore/harness';

import { CoherentCache } from '../serving/coherent-cache.service.js';
import { versioned } from '../serving/loaded.js';
import { CoherentCacheTestingModule } from '../testing/coherent-cache-testing.module.js';
import { createGate } from '../testing/gate.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';
import { CacheInterceptor } from './cache.interceptor.js';
import { Cached, type CachedOptions } from './cached.decorator.js';

interface Request {
  readonly method: string;
  readonly headers: Record<string, string>;
  readonly session: { cart?: number };
  total?: number;
}

interface Reply {
  locals: { meta: { total?: number } };
  getHeader(name: string): string;
  header(name: string, value: string | string[]): unknown;
  send(body: unknown): unknown;
  status(code: number): unknown;
  setCookie(name: string, value: string): unknown;
}

interface Setup {
  readonly options?: CachedOptions;
  prepare?(app: NestFastifyApplication): unknown;
  handler(request: Request, reply: Reply): unknown;
}

const require = createRequire(import.meta.url);
const apps: INestApplication[] = [];

afterEach(() => Promise.all(apps.splice(0).map((app) => app.close())));

async function start(platform: string, { options, prepare, handler }: Setup) {
  @Controller('toys')
  @UseInterceptors(CacheInterceptor)
  class ToysController {
    @Get() @Cached({ inputs: () => [], ...options }) async list(
      @Req() request: Request,
      @Res({ passthrough: true }) reply: Reply,
    ) {
      return versioned(await handler(request, reply), { epoch: 1, sequence: 1 });
    }
  }
  const scheduler = new ManualScheduler();
  const imports = [CoherentCacheTestingModule.forRoot({ scheduler })];
  const app = await NestFactory.create<NestFastifyApplication>(
    { module: class Shop {}, imports, controllers: [ToysController] },
    platform === 'Express' ? new ExpressAdapter() : new FastifyAdapter(),
    { logger: false, forceCloseConnections: true },
  );
  apps.push(app);
  await prepare?.(app);
  await app.listen(0, '127.0.0.1');
  const url = `${await app.getUrl()}/toys`;
  const cache = app.get(CoherentCache);
  async function get(request?: RequestInit) {
    const response = await fetch(url, request);
    const headers = Object.fromEntries(response.headers);
    return { status: response.status, body: await response.text(), headers, how: headers['cache-status'] };
  }
  return { get, cache, scheduler, loadsEnded: () => until(() => cache.runtime.state.fillsInFlight === 0) };
}

describe.each([
  {
    name: 'express-session',
    platform: 'Express',
    prepare: (app: NestFastifyApplication) =>
      app.use(require('express-session')({ secret: 'toys', resave: false, saveUninitialized: false })),
    remember: (cart: number, request: Request) => (request.session.cart = cart),
  },
  {
    name: '@fastify/cookie',
    platform: 'Fastify',
    prepare: (app: NestFastifyApplication) => app.register(require('@fastify/cookie')),
    remember: (cart: number, _: Request, reply: Reply) => reply.setCookie('cart', `${cart}`),
  },
])(
  'a cached route behind $name, which sets its cookie when the response is sent',
  ({ platform, prepare, remember }) => {
    it('gives each visitor their own body and cookie', async () => {
      let carts = 0;
      const { get } = await start(platform, { prepare, handler: (...both) => (remember(++carts, ...both), [carts]) });

      const pages = [await get(), await get()];

      const headers = { 'set-cookie': expect.any(String) };
      expect(pages).toMatchObject(['[1]', '[2]'].map((body) => ({ body, headers })));
    });

    it('has hits if the handler sets no cookie', async () => {
      const { get } = await start(platform, { prepare, handler: () => ['tux'] });
      await get();

      expect((await get()).how).toContain('; hit');
    });
  },
);

describe.each(['Express', 'Fastify'])('a cached route on %s', (platform) => {
  it('does not store a response that the handler has sent itself', async () => {
    const { get } = await start(platform, { handler: (_, reply) => void reply.send(['tux']) });

    expect([(await get()).body, (await get()).body]).toEqual(['["tux"]', '["tux"]']);
  });

  it('does not store the headers of a fallback that an outer interceptor sent during the load', async () => {
    const [fallback, gate] = [new ReplaySubject<string[]>(), createGate()];
    let runs = 0;
    const { get, loadsEnded } = await start(platform, {
      prepare: (app) =>
        app.useGlobalInterceptors({
          intercept: (context, next) => {
            const degrade = (toys: string[]) => (context.getArgByIndex(1).header('x-degraded', '1'), toys);
            return runs > 0 ? next.handle() : next.handle().pipe(raceWith(fallback.pipe(map(degrade))));
          },
        }),
      handler: () => (runs++, fallback.next([]), fallback.complete(), gate.passed.then(() => ['tux'])),
    });
    const degraded = await get();
    gate.open();
    await loadsEnded();

    const page = await get();

    expect([degraded.body, page.body, page.headers['x-degraded']]).toEqual(['[]', '["tux"]', undefined]);
  });

  it.each([
    ['request', (request: Request) => request],
    ['res.locals.meta', (_: Request, reply: Reply) => reply.locals.meta],
  ])('gives an outer interceptor the value that the handler left on %s, and warns once', async (name, placeIn) => {
    const warn = jest.spyOn(Logger.prototype, 'warn').mockClear();
    const { get } = await start(platform, {
      prepare: (app) =>
        app.useGlobalInterceptors({
          intercept: (context, next) => {
            const [request, reply] = context.getArgs<[Request, Reply]>();
            reply.locals = { meta: {} };
            return next.handle().pipe(map(() => [placeIn(request, reply).total]));
          },
        }),
      handler: (request, reply) => (placeIn(request, reply).total = 42),
    });

    expect([(await get()).body, (await get()).body]).toEqual(['[42]', '[42]']);
    expect(warn.mock.calls).toEqual([[expect.stringContaining(`${name}.total`)]]);
  });

  it('does not store the body of an error that a reload reports by its status', async () => {
    let runs = 0;
    const { get, scheduler } = await start(platform, {
      options: { ttlMs: 100, staleWhileRevalidateMs: 1000 },
      handler: (_, reply) => (++runs === 2 ? (reply.status(503), ['down']) : ['tux']),
    });
    await get();
    await scheduler.advance(200);

    expect([await get(), await get()]).toMatchObject([{ status: 503 }, { status: 200, body: '["tux"]' }]);
  });

  it('does not serve GET the empty body that the handler returned for HEAD', async () => {
    const { get } = await start(platform, { handler: ({ method }) => (method === 'HEAD' ? [] : ['tux']) });
    await get({ method: 'HEAD' });

    expect((await get()).body).toBe('["tux"]');
  });

  it.each([
    [412, 200],
    [404, 404],
  ])('responds to a request that waited for a load that threw %i with %i', async (thrown, expected) => {
    const [started, gate] = [createGate(), createGate()];
    const { get, cache } = await start(platform, {
      handler: async ({ headers }) => {
        started.open();
        await gate.passed;
        if (headers['if-match'] !== undefined) throw new HttpException('Rejected', thrown);
        return ['tux'];
      },
    });
    const pages = Promise.all([get({ headers: { 'if-match': '"old"' } }), started.passed.then(() => get())]);
    await until(() => cache.runtime.counters.collapsed > 0);

    gate.open();

    expect(await pages).toMatchObject([{ status: thrown }, { status: expected }]);
  });

  it('does not confirm the copy of a file that has been renamed', async () => {
    let disposition = 'attachment; filename=old.csv';
    const handler = () => new StreamableFile(Buffer.from('tux'), { disposition });
    const { get, cache } = await start(platform, { handler });
    const { headers } = await get();
    disposition = 'attachment; filename=new.csv';
    cache.invalidate('toys/index');

    const page = await get({ headers: { 'if-none-match': String(headers['etag']) } });

    expect(page).toMatchObject({ status: 200, headers: { 'content-disposition': disposition } });
  });

  it('serves hits through middleware that wraps writeHead and expects the headers as an object', async () => {
    const middleware = (_: unknown, response: ServerResponse, next: () => void) => {
      const writeHead = response.writeHead.bind(response);
      response.writeHead = (status: number, headers?: unknown) =>
        writeHead(status, { ...(headers as OutgoingHttpHeaders) });
      next();
    };
    const { get } = await start(platform, { prepare: (app) => app.use(middleware), handler: () => ['tux'] });
    await get();

    expect(await get()).toMatchObject({ body: '["tux"]', how: expect.stringContaining('; hit') });
  });
});
