import 'reflect-metadata';

import { get as httpGet, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import {
  Controller,
  Get,
  HttpCode,
  Injectable,
  Param,
  Redirect,
  Req,
  UseGuards,
  type CallHandler,
  type ExecutionContext,
  type INestApplication,
  type NestInterceptor,
  type Provider,
} from '@nestjs/common';
import { APP_INTERCEPTOR, NestFactory } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { NodeAdapter } from '@nestjs/platform-node';
import { map } from 'rxjs';

import { cacheGroup } from '../core/cache-key.js';
import { CacheInterceptor } from '../interceptor/cache.interceptor.js';
import { Cached } from '../interceptor/cached.decorator.js';
import type { KeepingOptions } from '../serving/cache-options.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { absent, versioned } from '../serving/loaded.js';
import { createGate, type Gate } from '../testing/gate.js';
import { CoherentCacheModule } from './coherent-cache.module.js';

type Request = IncomingMessage & { user?: unknown; row?: unknown; raw?: Request };

let price: number;
let slow: { reached: Gate<void>; proceed: Gate<void> } | undefined;
let logged: string[];
let app: INestApplication;
let cache: CoherentCache;

/** Reads the price into `request.row`. If the test has set `slow`, it then pauses, as if for a second query. */
async function readEarly(request: Request): Promise<boolean> {
  const pause = slow;
  slow = undefined;
  request.row = { price };
  pause?.reached.open();
  await pause?.proceed.passed;
  return true;
}

const readingGuard = { canActivate: (context: ExecutionContext) => readEarly(context.switchToHttp().getRequest()) };
const keyGuard = {
  canActivate(context: ExecutionContext) {
    const request = context.switchToHttp().getRequest<Request>();
    request.user = request.headers['x-api-key'];
    return true;
  },
};

/** An interceptor that turns class instances into plain objects, like ClassSerializerInterceptor. */
const serializer: NestInterceptor = {
  intercept: (_: ExecutionContext, next: CallHandler) =>
    next.handle().pipe(map((value: unknown) => structuredClone(value))),
};

/** Imitates an ORM entity. Its accessors read and write the `data` object, which a copy would share. */
class Entity {
  declare price: number;

  constructor(data: { price: number }) {
    Object.defineProperty(this, 'price', {
      enumerable: true,
      get: () => data.price,
      set: (to: number) => (data.price = to),
    });
  }
}

@Injectable()
class Prices {
  constructor(private readonly cache: CoherentCache) {}

  @Cached()
  read() {
    this.cache.dependsOn('prices');
    return { price };
  }
}

@Controller()
class Routes {
  constructor(
    private readonly prices: Prices,
    private readonly cache: CoherentCache,
  ) {}

  @Get('guard') @UseGuards(readingGuard) @Cached({ inputs: () => [] }) guard(@Req() request: Request) {
    return request.row;
  }
  @Get('middleware') @Cached({ inputs: () => [] }) middleware(@Req() request: Request) {
    return (request.raw ?? request).row;
  }
  @Get('grouped') @UseGuards(readingGuard) @Cached({ inputs: () => [] }) grouped(@Req() request: Request) {
    this.cache.dependsOn('prices');
    return request.row;
  }
  @Get('tenant') @Cached({ inputs: () => [] }) tenant(@Req() { headers }: Request) {
    return { host: headers['x-forwarded-host'] ?? headers.host, price };
  }
  @Get('mine') @UseGuards(keyGuard) @Cached({ inputs: () => [] }) mine(@Req() { user }: Request) {
    return { user };
  }
  @Get('versioned/:name') @Cached() async versioned(@Param('name') name: string) {
    return name === 'tux' ? versioned({ price }, undefined, { groups: ['prices'] }) : absent();
  }
  @Get('nested') @Cached() nested() {
    return this.cache.wrap('parts/price', () => this.prices.read());
  }
  @Get('list/:count') @Cached() list(@Param('count') count: string) {
    this.cache.dependsOn(...Array.from({ length: Number(count) }, (_, row) => `Spielzeug ${'ü'.repeat(200)}\n${row}`));
    return { price };
  }
  @Get('entity') @Cached() entity() {
    return new Entity({ price });
  }
  @Get('gone') @HttpCode(410) @Cached() gone() {
    return { price };
  }
  @Get('moved') @Redirect('/toys', 301) @Cached() moved() {
    return { url: '/elsewhere' };
  }
}

async function get(path: string, headers: Record<string, string> = {}) {
  const url = `${await app.getUrl()}${path}`;
  const response = await new Promise<IncomingMessage>((resolve) => httpGet(url, { headers, agent: false }, resolve));
  const body = await text(response);
  const status = String(response.headers['cache-status']);
  return {
    code: response.statusCode,
    body,
    status,
    isHit: status.includes('; hit'),
  };
}

beforeEach(() => {
  [price, slow, logged] = [10, undefined, []];
});
afterEach(() => app.close());

describe.each([
  ['Express', () => new ExpressAdapter()],
  ['Fastify', () => new FastifyAdapter()],
  ['NodeAdapter', () => new NodeAdapter()],
])('the cache in an ordinary application on %s', (platform, adapter) => {
  async function start(options: KeepingOptions = {}, prepare?: () => void, providers: Provider[] = []): Promise<void> {
    const log = (line: string) => void logged.push(line);
    const root = {
      module: class AppModule {},
      imports: [CoherentCacheModule.forRoot({ instances: 'one', metrics: false, ...options })],
      controllers: [Routes],
      providers: [Prices, { provide: APP_INTERCEPTOR, useClass: CacheInterceptor }, ...providers],
    };
    app = await NestFactory.create(root, adapter(), { logger: { log: () => undefined, warn: log, error: log } });
    prepare?.();
    cache = app.get(CoherentCache);
    await app.listen(0, '127.0.0.1');
  }

  it.each([
    ['guard', 'guard/index'],
    ['middleware', 'middleware/'],
    ['grouped', cacheGroup('prices')],
  ])(
    'does not cache a response if its data changed after a guard or middleware read it and before the cache interceptor ran (route /%s)',
    async (route, key) => {
      const middleware = (request: Request, __: unknown, next: () => void) =>
        void readEarly(request).then(() => next());
      await start({}, () => route === 'middleware' && app.use(middleware));
      const pause = (slow = { reached: createGate(), proceed: createGate() });
      const early = get(`/${route}`);
      await pause.reached.passed;

      await cache.mutate(key, () => (price = 12));
      pause.proceed.open();
      await early;

      expect([await get(`/${route}`), await get(`/${route}`)]).toMatchObject([
        { body: '{"price":12}', isHit: false },
        { body: '{"price":12}', isHit: true },
      ]);
    },
  );

  it('caches a route separately for each Host header, and invalidates the entries of all hosts together', async () => {
    await start();
    const tenants: Record<string, string>[] = [
      { host: 'a.test' },
      { host: 'b.test' },
      { host: 'a.test', 'x-forwarded-host': 'c.test' },
    ];
    const round = async () => {
      const all = [];
      for (const headers of tenants) all.push(await get('/tenant', headers));
      return all.map(({ body, isHit }) => `${Object.values(JSON.parse(body)).join(' ')} ${isHit}`);
    };
    await round();

    const hits = await round();
    await cache.mutate('tenant/index', () => (price = 12));

    expect(hits).toEqual(['a.test 10 true', 'b.test 10 true', 'c.test 10 true']);
    expect(await round()).toEqual(['a.test 12 false', 'b.test 12 false', 'c.test 12 false']);
  });

  it("is bypassed for an authenticated request (a guard has set request.user), so that users never get each other's responses", async () => {
    await start();
    await get('/mine');

    const responses = [await get('/mine', { 'x-api-key': 'ann' }), await get('/mine', { 'x-api-key': 'bob' })];

    expect(responses).toMatchObject(['ann', 'bob'].map((user) => ({ body: `{"user":"${user}"}`, isHit: false })));
    expect(responses[0]?.status).toBe('cache; fwd=bypass; detail=authenticated');
  });

  it('handles versioned() and absent() results even if a serializing interceptor turns them into plain objects', async () => {
    await start({}, () => app.useGlobalInterceptors(serializer));

    const before = [await get('/versioned/tux'), await get('/versioned/tux', { authorization: 'x' })];
    await cache.mutate(cacheGroup('prices'), () => (price = 12));

    expect([...before, await get('/versioned/tux')].map(({ body }) => body)).toEqual(
      [10, 10, 12].map((each) => `{"price":${each}}`),
    );
    expect((await get('/versioned/fox')).code).toBe(404);
    expect(await app.get(Routes).versioned('tux')).toMatchObject({ value: { price: 12 }, groups: ['prices'] });
  });

  it('invalidates a response when a write invalidates a cached value that its handler read', async () => {
    await start();
    await cache.wrap('parts/price', () => app.get(Prices).read());
    await get('/nested');

    await cache.mutate(cacheGroup('prices'), () => (price = 12));

    expect((await get('/nested')).body).toBe('{"price":12}');
  });

  it('accepts any string as the name of an invalidation group (a tag), but does not cache a response with more than 1,000 groups', async () => {
    await start();
    for (const count of [33, 1001]) await get(`/list/${count}`);

    const again = [await get('/list/33'), await get('/list/1001')];
    await cache.mutate(`groups/Spielzeug ${'ü'.repeat(200)}\n32`, () => (price = 12));

    expect(again).toMatchObject([{ isHit: true }, { code: 200, isHit: false }]);
    expect((await get('/list/33')).body).toBe('{"price":12}');
  });

  it('does not cache an ORM entity with getters, and says why', async () => {
    await start();
    await get('/entity');

    expect(await get('/entity')).toMatchObject({ body: '{"price":10}', isHit: false });
    expect(logged.filter((line) => line.includes('Entity has the accessor price'))).toHaveLength(1);
  });

  it.each([
    ['/gone', 410],
    ['/moved', 301],
  ])('keeps the status of %s on a hit', async (path, code) => {
    await start();
    await get(path);

    expect(await get(path)).toMatchObject({ code, isHit: true });
  });

  it('detects, with the verify option, a write that was made without an invalidation', async () => {
    const found: unknown[] = [];
    await start({ verify: 1, onMismatch: (mismatch) => void found.push(mismatch) });
    await get('/tenant');
    await cache.mutate('tenant/index', () => (price = 11));
    await get('/tenant');
    await get('/tenant');

    price = 12;
    const responses = [await get('/tenant'), await get('/tenant')];

    expect(found).toEqual([{ key: 'tenant/index', path: 'price' }]);
    expect(responses.map(({ body }) => JSON.parse(body).price)).toEqual([11, 12]);
    expect(cache.stats()).toMatchObject({ verified: 2, mismatches: 1 });
    expect(logged).toContainEqual(expect.stringContaining('"tenant/index" differs from a fresh load at price'));
  });

  it("does not fail the application's startup when a provider or an interceptor throws on inspection of its prototype or properties", async () => {
    const fail = (): never => {
      throw new Error('there is no request');
    };
    const interceptor = Object.defineProperties({ ...serializer }, { instance: { get: fail }, name: { get: fail } });
    const proxy = { provide: 'proxy', useFactory: () => new Proxy({}, { getPrototypeOf: fail }) };

    await start({}, () => app.useGlobalInterceptors(interceptor), [proxy]);

    expect((await get('/tenant')).code).toBe(200);
  });

  it('warns about usage that has no effect: @Cached on a service method, and mutate() with a key prefix under which nothing is cached', async () => {
    await start();

    for (const key of ['tenant/index', 'tenants/1', 'tenants/2', cacheGroup('any')])
      await cache.mutate(key, () => undefined);

    expect(logged).toEqual([
      expect.stringContaining('@Cached on Prices.read has no effect'),
      expect.stringContaining('mutate names the collection "tenants"'),
    ]);
  });
});
