import 'reflect-metadata';

import { afterEach, describe, expect, it, jest } from '@jest/globals';
import {
  Controller,
  Get,
  Injectable,
  Logger,
  Param,
  Scope,
  UseGuards,
  UseInterceptors,
  type CallHandler,
  type CanActivate,
  type ExecutionContext,
  type NestInterceptor,
  type Provider,
  type Type,
} from '@nestjs/common';
import { APP_GUARD, APP_INTERCEPTOR } from '@nestjs/core';
import { RouteConfig, type NestFastifyApplication } from '@nestjs/platform-fastify';

import { startFastify } from '../../test/fastify-application.js';
import { CacheInterceptor } from '../interceptor/cache.interceptor.js';
import { Cached } from '../interceptor/cached.decorator.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { versioned } from '../serving/loaded.js';
import { CoherentCacheTestingModule } from '../testing/coherent-cache-testing.module.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';
import { createRawFastPath } from './raw-fast-path.js';

class DenyAllGuard implements CanActivate {
  canActivate(): boolean {
    return false;
  }
}

const served = { byHandler: 0 };

@Controller('products')
@UseInterceptors(CacheInterceptor)
class FastController {
  @Get(':name')
  @Cached({ key: ({ name }) => `products/${name}`, fastPath: true, ignoreHeaders: ['*'] })
  @RouteConfig({ kept: true })
  product(@Param('name') name: string) {
    served.byHandler += 1;
    return versioned({ data: { name, quantity: 10 } }, { epoch: 1, sequence: 4 });
  }

  @Get(':name/worded')
  @Cached({ key: ({ name }) => `worded/${name}`, fastPath: true, vary: ['Accept-Language'] })
  worded(@Param('name') name: string) {
    served.byHandler += 1;
    return versioned({ data: { name } }, { epoch: 1, sequence: 4 });
  }

  @Get(':name/slow')
  @Cached({ key: ({ name }) => `products/${name}`, ignoreHeaders: ['*'] })
  slow(@Param('name') name: string) {
    return versioned({ data: { name, quantity: 10 } }, { epoch: 1, sequence: 4 });
  }
}

@Controller('guarded')
class GuardedController {
  @Get(':name')
  @UseGuards(DenyAllGuard)
  @Cached({ key: ({ name }) => `products/${name}`, fastPath: true })
  product(@Param('name') name: string) {
    return versioned({ name }, { epoch: 1, sequence: 4 });
  }
}

@Injectable()
class StampInterceptor implements NestInterceptor {
  intercept(_context: ExecutionContext, next: CallHandler) {
    return next.handle();
  }
}

@Controller('stamped')
@UseInterceptors(CacheInterceptor)
class StampedController {
  @Get(':name')
  @UseInterceptors(StampInterceptor)
  @Cached({ key: ({ name }) => `products/${name}`, fastPath: true })
  product(@Param('name') name: string) {
    return versioned({ name }, { epoch: 1, sequence: 4 });
  }
}

@Controller('stamped')
@UseInterceptors(CacheInterceptor, new StampInterceptor())
class StampedOutsideController {
  @Get(':name')
  @Cached({ key: ({ name }) => `products/${name}`, fastPath: true })
  product(@Param('name') name: string) {
    return versioned({ name }, { epoch: 1, sequence: 4 });
  }
}

@Controller('bare')
class BareController {
  @Get(':name')
  @Cached({ key: ({ name }) => `products/${name}`, fastPath: true })
  product(@Param('name') name: string) {
    return versioned({ name }, { epoch: 1, sequence: 4 });
  }
}

@Controller('replaced')
@UseInterceptors(CacheInterceptor)
class ReplacedController {
  @Get(':name')
  @RouteConfig({ kept: true })
  @Cached({ key: ({ name }) => `products/${name}`, fastPath: true })
  product(@Param('name') name: string) {
    return versioned({ name }, { epoch: 1, sequence: 4 });
  }
}

/** Hooks and serializers that a response from the fast path would skip. */
const hooks: readonly { readonly what: string; readonly add: (app: NestFastifyApplication) => void }[] = [
  { what: 'onSend sign', add: (app) => fastify(app).addHook('onSend', async function sign() {}) },
  { what: 'preSerialization', add: (app) => fastify(app).addHook('preSerialization', async (_r, _a, body) => body) },
  { what: 'preHandler', add: (app) => fastify(app).addHook('preHandler', async () => {}) },
  { what: 'preValidation', add: (app) => fastify(app).addHook('preValidation', async () => {}) },
  { what: 'preParsing', add: (app) => fastify(app).addHook('preParsing', async () => {}) },
  { what: 'setReplySerializer', add: (app) => void fastify(app).setReplySerializer((body) => JSON.stringify(body)) },
  {
    what: 'onSend',
    add: (app) => fastify(app).addHook('onRoute', (route) => void (route.onSend = async () => undefined)),
  },
  {
    what: 'onSend late',
    add: (app) =>
      void fastify(app).register(
        Object.assign(async (instance: FastifyInstance) => void instance.addHook('onSend', async function late() {}), {
          [Symbol.for('skip-override')]: true,
        }),
      ),
  },
];
type FastifyInstance = ReturnType<typeof fastify>;
function fastify(app: NestFastifyApplication) {
  return app.getHttpAdapter().getInstance();
}

interface StartOptions {
  readonly fastPath?: boolean;
  readonly logDecisions?: boolean;
  readonly providers?: Provider[];
  readonly prepare?: (app: NestFastifyApplication) => void;
}

describe("the fast path, which serves cache hits from a Fastify hook without running Nest's pipeline", () => {
  async function start(controllers: Type[], options: StartOptions = {}) {
    const { fastPath = true, logDecisions = false, providers = [] } = options;
    const scheduler = new ManualScheduler();
    const imports = [CoherentCacheTestingModule.forRoot({ name: 'frontend', scheduler, fastPath, logDecisions })];
    const statuses: unknown[] = [];
    const prepare = (app: NestFastifyApplication): void => {
      options.prepare?.(app);
      fastify(app).addHook('onRequest', async (_request, reply) => void reply.header('x-request-id', 'r1'));
      fastify(app).addHook(
        'onResponse',
        async (_request, reply) => void statuses.push(reply.getHeader('cache-status')),
      );
    };
    const app = await startFastify({ imports, controllers, providers }, { prepare });
    const get = (url: string, headers: Record<string, string> = {}) => app.inject({ method: 'GET', url, headers });
    return { app, get, statuses, cache: app.get(CoherentCache) };
  }

  afterEach(() => void (served.byHandler = 0));

  it('sends the same response as the interceptor, and other hooks still see the request and the response', async () => {
    const { get, statuses, cache } = await start([FastController]);
    await get('/products/tux');

    const fast = await get('/products/tux');
    const ordinary = await get('/products/tux/slow');

    const { date: _d1, ...fastHeaders } = fast.headers;
    const { date: _d2, ...ordinaryHeaders } = ordinary.headers;
    expect(fastHeaders).toEqual(ordinaryHeaders);
    expect(fastHeaders).toMatchObject({
      'x-request-id': 'r1',
      etag: '"1.4-yvS8OrNf2Z3o"',
      'cache-status': 'frontend; hit; ttl=60',
    });
    expect(fast.rawPayload).toEqual(ordinary.rawPayload);
    expect(served.byHandler).toBe(1);
    expect(statuses).toEqual(['frontend; fwd=uri-miss; stored', 'frontend; hit; ttl=60', 'frontend; hit; ttl=60']);
    expect(cache.stats().hits).toBe(2);
  });

  it.each([
    [true, ['"products/tux" hit: The entry of version 1.4 is fresh and the lease is valid.']],
    [false, []],
  ])(
    'logs a hit like the interceptor does, and only if logDecisions is on (logDecisions: %s)',
    async (logDecisions, expected) => {
      const { get } = await start([FastController], { logDecisions });
      await get('/products/tux');
      const debug = jest.spyOn(Logger.prototype, 'debug');

      const { headers } = await get('/products/tux');

      expect(headers['cache-status']).toBe('frontend; hit; ttl=60');
      expect(debug.mock.calls.map(([line]: readonly unknown[]) => line)).toEqual(expected);
      debug.mockRestore();
    },
  );

  it('keeps one entry per value of a Vary header, sends Vary, and respects the Min-Version header', async () => {
    const { get } = await start([FastController]);
    const german = { 'accept-language': 'de' };
    await get('/products/tux/worded', german);

    const fast = await get('/products/tux/worded', german);
    const other = await get('/products/tux/worded', { 'accept-language': 'en' });
    const own = await get('/products/tux/worded', { ...german, 'min-version': '1;5' });

    expect(fast.headers).toMatchObject({ 'cache-status': 'frontend; hit; ttl=60', vary: 'accept-language' });
    expect(other.headers['cache-status']).toBe('frontend; fwd=vary-miss; stored');
    expect(other.headers['etag']).not.toBe(fast.headers['etag']);
    expect(own.headers['cache-status']).toBe('frontend; fwd=request; stored');
    expect(served.byHandler).toBe(3);
  });

  it('responds with 304 to a matching If-None-Match', async () => {
    const { get } = await start([FastController]);
    await get('/products/tux');

    const response = await get('/products/tux', { 'if-none-match': '"1.4-yvS8OrNf2Z3o"' });

    expect([response.statusCode, response.rawPayload.length, response.headers['etag']]).toEqual([
      304,
      0,
      '"1.4-yvS8OrNf2Z3o"',
    ]);
  });

  it('passes requests with credentials, HEAD requests and misses on to Nest', async () => {
    const { app, get } = await start([FastController]);
    await get('/products/tux');

    const withCredentials = await get('/products/tux', { authorization: 'Bearer x' });
    const head = await app.inject({ method: 'HEAD', url: '/products/tux' });

    expect(withCredentials.headers['cache-status']).toContain('fwd=bypass');
    expect([head.statusCode, head.rawPayload.length]).toEqual([200, 0]);
    expect(served.byHandler).toBe(2);
  });

  it('does not serve an entry after it has been invalidated', async () => {
    const { get, cache } = await start([FastController]);
    await get('/products/tux');

    cache.invalidate('products/tux', { epoch: 1, sequence: 5 });
    await get('/products/tux');

    // The handler returns version 4, which is older than the invalidation, so the second request runs the handler four
    // times (`attemptsMax`) and caches nothing. The first request ran it once.
    expect(served.byHandler).toBe(5);
    expect(cache.stats()).toMatchObject({ overtaken: 1, keys: [] });
  });

  it('makes startup fail if it is required on a route with a guard', async () => {
    await expect(start([GuardedController])).rejects.toThrow(
      /GuardedController\.product .* has a guard \(DenyAllGuard, on the handler\).* would skip it\./,
    );
  });

  it('makes startup fail if it would skip a global guard that is registered as APP_GUARD', async () => {
    const providers = [{ provide: APP_GUARD, useClass: DenyAllGuard }];

    await expect(start([FastController], { providers })).rejects.toThrow(
      /FastController\.product .* has a guard \(DenyAllGuard, global\)/,
    );
  });

  it.each([
    {
      prepare: (app: NestFastifyApplication) => app.useGlobalGuards(new DenyAllGuard()),
      skipped: 'a guard (DenyAllGuard, global)',
    },
    {
      prepare: (app: NestFastifyApplication) => app.useGlobalInterceptors(new StampInterceptor()),
      skipped: 'an interceptor (StampInterceptor, global)',
    },
  ])(
    'makes startup fail if cache hits would bypass a global guard or interceptor: $skipped',
    async ({ prepare, skipped }) => {
      await expect(start([FastController], { prepare })).rejects.toThrow(skipped);
    },
  );

  it('makes startup fail if it would skip an interceptor on the controller, on the handler, or in APP_INTERCEPTOR', async () => {
    await expect(start([StampedController])).rejects.toThrow(
      /StampedController\.product .*\(StampInterceptor, on the handler\)/,
    );
    await expect(start([StampedOutsideController])).rejects.toThrow(/\(StampInterceptor, on the controller\)/);
    await expect(
      start([FastController], { providers: [{ provide: APP_INTERCEPTOR, useClass: StampInterceptor }] }),
    ).rejects.toThrow(/StampInterceptor, global/);
  });

  it.each(hooks)('makes startup fail if it would skip Fastify’s $what', async ({ what, add }) => {
    await expect(start([FastController], { prepare: add })).rejects.toThrow(
      new RegExp(`FastController\\.product .* has a .*\\(${what}, (global|on the route)\\).* would skip it\\.`),
    );
  });

  it('accepts a route that requires it and has @RouteConfig above @Cached', async () => {
    await expect(start([ReplacedController])).resolves.toBeDefined();
  });

  it('makes startup fail if it would skip a request-scoped global guard or interceptor', async () => {
    const stamp = { provide: APP_INTERCEPTOR, useClass: StampInterceptor, scope: Scope.REQUEST };
    const guard = { provide: APP_GUARD, useClass: DenyAllGuard, scope: Scope.REQUEST };

    await expect(start([FastController], { providers: [stamp] })).rejects.toThrow(/an interceptor \(.*, global\)/);
    await expect(start([FastController], { providers: [guard] })).rejects.toThrow(/a guard \(.*, global\)/);
  });

  it('works when CacheInterceptor itself is bound as a global interceptor', async () => {
    const { get } = await start([BareController], {
      providers: [{ provide: APP_INTERCEPTOR, useExisting: CacheInterceptor }],
    });
    await get('/bare/tux');

    expect((await get('/bare/tux')).headers['cache-status']).toContain('; hit;');
  });

  it('makes createRawFastPath throw if the route has a guard, or if the application has no such cached route', async () => {
    const { app, cache } = await start([GuardedController, FastController], { fastPath: false });
    const build = (prefix: string) => () =>
      createRawFastPath(cache, { prefix, key: (name) => `products/${name}`, before: app });

    expect(build('/guarded/')).toThrow(/GuardedController\.product .* has a guard/);
    expect(build('/nothing/')).toThrow(/No route with @Cached/);
    expect(build('/products/')).not.toThrow();
  });

  it('can be turned off for the whole module', async () => {
    const { get } = await start([GuardedController, FastController], { fastPath: false });
    await get('/products/tux');

    expect((await get('/products/tux')).headers['cache-status']).toContain('; hit;');
    expect((await get('/guarded/tux')).statusCode).toBe(403);
  });
});
