import 'reflect-metadata';

import { afterEach, describe, expect, it, jest } from '@jest/globals';
import {
  Controller,
  ForbiddenException,
  Get,
  Header,
  HttpCode,
  Injectable,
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
import { APP_GUARD, APP_INTERCEPTOR, Reflector } from '@nestjs/core';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';
import type { FastifyReply } from 'fastify';
import { map, of, type Observable } from 'rxjs';

import { startFastify } from '../../test/fastify-application.js';
import { CacheInterceptor } from '../interceptor/cache.interceptor.js';
import { Cached } from '../interceptor/cached.decorator.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { versioned } from '../serving/loaded.js';
import { CoherentCacheTestingModule } from '../testing/coherent-cache-testing.module.js';
import { createGate, type Gate } from '../testing/gate.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';

interface GuardedRequest {
  readonly headers: Readonly<Record<string, string | undefined>>;
  readonly params: Readonly<Record<string, string>>;
  user?: string;
}

const seen: string[] = [];
const pace: { reached: Gate<void>; gate: Gate<void> } = { reached: createGate(), gate: createGate() };

/** Reads its route's metadata and class, as a role-based guard does, and sets the user on the request. */
@Injectable()
class TokenGuard implements CanActivate {
  constructor(private readonly reflector: Reflector) {}

  canActivate(context: ExecutionContext): boolean {
    const request = context.switchToHttp().getRequest<GuardedRequest>();
    const role = this.reflector.get<string | undefined>('role', context.getHandler());
    seen.push(`${context.getType()} ${context.getClass().name} ${role ?? '-'} ${request.params['name']}`);
    request.user = request.headers['x-token'] ?? 'nobody';
    if (request.user === 'banned') throw new ForbiddenException('You are banned.');
    return request.user !== 'nobody';
  }
}

class SlowGuard implements CanActivate {
  async canActivate(): Promise<boolean> {
    pace.reached.open();
    await pace.gate.passed;
    return true;
  }
}

class StreamGuard implements CanActivate {
  canActivate(context: ExecutionContext): Observable<boolean> {
    return of(context.switchToHttp().getRequest<GuardedRequest>().headers['x-token'] === 'tux');
  }
}

@Injectable({ scope: Scope.REQUEST })
class PerRequestGuard implements CanActivate {
  canActivate(): boolean {
    return true;
  }
}

class EnvelopeInterceptor implements NestInterceptor {
  intercept(_context: ExecutionContext, next: CallHandler) {
    return next.handle().pipe(map((data: unknown) => ({ data })));
  }
}

const product = (name: string) => versioned({ name, quantity: 10 }, { epoch: 1, sequence: 4 });
const role = (value: string) => (_target: object, _key: string, descriptor: PropertyDescriptor) =>
  Reflect.defineMetadata('role', value, descriptor.value as object);

@Controller('guarded')
@UseGuards(TokenGuard)
@UseInterceptors(CacheInterceptor)
class GuardedController {
  @Get(':name')
  @role('shopper')
  @Cached({ key: ({ name }) => `guarded/${name}`, public: true })
  product(@Param('name') name: string) {
    return product(name);
  }

  @Get(':name/slow')
  @UseGuards(SlowGuard)
  @Cached({ key: ({ name }) => `slow/${name}`, public: true, ignoreHeaders: ['*'] })
  slow(@Param('name') name: string) {
    return product(name);
  }

  @Get(':name/ordinary')
  @Cached({ key: ({ name }) => `guarded/${name}`, public: true, fastPath: false })
  ordinary(@Param('name') name: string) {
    return product(name);
  }

  @Get(':name/own')
  @Cached({ key: ({ name }) => `own/${name}`, scope: 'private', user: (request) => String(request.headers['x-token']) })
  own(@Param('name') name: string) {
    return product(name);
  }
}

@Controller('streamed')
@UseGuards(StreamGuard)
@UseInterceptors(CacheInterceptor)
class StreamedController {
  @Get(':name')
  @Cached({ key: ({ name }) => `streamed/${name}` })
  product(@Param('name') name: string) {
    return product(name);
  }
}

@Controller('anew')
@UseGuards(PerRequestGuard)
@UseInterceptors(CacheInterceptor)
class RequestScopedController {
  @Get(':name')
  @Cached({ key: ({ name }) => `anew/${name}`, public: true })
  product(@Param('name') name: string) {
    return product(name);
  }
}

@Controller('wrapped')
@UseInterceptors(EnvelopeInterceptor, CacheInterceptor)
class WrappedController {
  @Get(':name')
  @Cached({ key: ({ name }) => `wrapped/${name}`, public: true })
  product(@Param('name') name: string) {
    return product(name);
  }
}

@Controller('declared')
@UseInterceptors(CacheInterceptor)
class DeclaredController {
  @Get(':name')
  @HttpCode(203)
  @Header('Content-Language', 'de')
  @Header('X-Made', () => 'to order')
  @Header('Content-Type', 'application/vnd.toys+json')
  @Cached({ key: ({ name }) => `declared/${name}`, vary: ['Accept-Language'] })
  product(@Param('name') name: string) {
    return product(name);
  }

  @Get(':name/word')
  @Cached({ key: ({ name }) => `word/${name}` })
  word(@Param('name') name: string) {
    return versioned(name, { epoch: 1, sequence: 4 });
  }
}

class Base {
  @Get(':name')
  @Cached({ key: ({ name }) => `inherited/${name}`, public: true })
  product(@Param('name') name: string) {
    return product(name);
  }
}

@Controller('left')
@UseGuards(TokenGuard)
@UseInterceptors(CacheInterceptor)
class LeftController extends Base {}

@Controller('right')
@UseInterceptors(CacheInterceptor)
class RightController extends Base {}

describe('cache hits on routes with guards, served by the Fastify fast path', () => {
  const intercepted = jest.spyOn(CacheInterceptor.prototype, 'intercept');

  async function start(controllers: Type[], providers: Provider[] = []) {
    const imports = [CoherentCacheTestingModule.forRoot({ name: 'frontend', scheduler: new ManualScheduler() })];
    const prepare = (app: NestFastifyApplication) =>
      app
        .getHttpAdapter()
        .getInstance()
        .addHook('onRequest', async (_request, reply) => {
          void reply.header('vary', 'Origin').header('set-cookie', 'a=1').header('set-cookie', 'b=2; Path=/');
        });
    const app = await startFastify({ imports, controllers, providers }, { prepare });
    const get = (url: string, token?: string) =>
      app.inject({ method: 'GET', url, headers: token === undefined ? {} : { 'x-token': token } });
    return { get, cache: app.get(CoherentCache) };
  }

  afterEach(() => {
    seen.length = 0;
    Object.assign(pace, { reached: createGate(), gate: createGate() });
    intercepted.mockClear();
  });

  it("match the interceptor's response, without running the interceptor", async () => {
    const { get } = await start([GuardedController]);
    await get('/guarded/tux', 'ann');

    const hit = await get('/guarded/tux', 'ann');

    expect(intercepted).toHaveBeenCalledTimes(1);
    await get('/guarded/tux/ordinary', 'ann');
    const ordinary = await get('/guarded/tux/ordinary', 'ann');
    expect(intercepted).toHaveBeenCalledTimes(3);
    const { date: _hitAt, ...hitHeaders } = hit.headers;
    const { date: _ordinaryAt, ...ordinaryHeaders } = ordinary.headers;
    expect(hitHeaders).toEqual(ordinaryHeaders);
    expect([hit.statusCode, hit.rawPayload]).toEqual([ordinary.statusCode, ordinary.rawPayload]);
    expect(hit.headers['cache-status']).toBe('frontend; hit; ttl=60');
  });

  it("are served only after the guards, which run once per request with the route's execution context", async () => {
    const { get } = await start([GuardedController]);
    await get('/guarded/tux', 'ann');

    await get('/guarded/tux', 'ann');

    expect(seen).toEqual(['http GuardedController shopper tux', 'http GuardedController shopper tux']);
  });

  it('are not served if a guard denies the request, and Nest sends its usual error response', async () => {
    const { get } = await start([GuardedController, StreamedController]);
    await get('/guarded/tux', 'ann');
    await get('/streamed/tux', 'tux');
    intercepted.mockClear();

    const responses = await Promise.all([
      get('/guarded/tux'),
      get('/guarded/tux', 'banned'),
      get('/streamed/tux', 'bob'),
      get('/streamed/tux', 'tux'),
    ]);

    expect(responses.map(({ statusCode }) => statusCode)).toEqual([403, 403, 403, 200]);
    expect(responses[1]?.json().message).toBe('You are banned.');
    expect(intercepted).not.toHaveBeenCalled();
  });

  it.each([
    { what: 'content type', prepare: (reply: FastifyReply) => reply.type('application/vnd.toys+json') },
    { what: 'ETag', prepare: (reply: FastifyReply) => reply.header('etag', '"release-7"') },
    { what: 'serializer', prepare: (reply: FastifyReply) => reply.serializer((data) => JSON.stringify({ data })) },
  ])('use the $what that a guard sets, and repeat that guard for the first hit only', async ({ prepare }) => {
    const canActivate = jest.fn((context: ExecutionContext) => Boolean(prepare(context.switchToHttp().getResponse())));
    const { get } = await start([GuardedController], [{ provide: APP_GUARD, useValue: { canActivate } }]);
    const miss = await get('/guarded/tux', 'ann');

    const hits = [await get('/guarded/tux', 'ann'), await get('/guarded/tux', 'ann')];

    const sent = ({ headers, body }: typeof miss) => [headers['content-type'], headers.etag, body];
    expect(hits.map(sent)).toEqual([sent(miss), sent(miss)]);
    expect(hits.map(({ headers }) => headers['cache-status'])).toEqual(Array(2).fill('frontend; hit; ttl=60'));
    expect(canActivate).toHaveBeenCalledTimes(4);
  });

  it('are looked up again after an asynchronous guard, because an invalidation may have arrived', async () => {
    const { get, cache } = await start([GuardedController]);
    pace.gate.open();
    await get('/guarded/tux/slow', 'ann');
    intercepted.mockClear();
    Object.assign(pace, { reached: createGate(), gate: createGate() });
    const pending = get('/guarded/tux/slow', 'ann');
    await pace.reached.passed;

    cache.invalidate('slow/tux');
    pace.gate.open();

    expect((await pending).headers['cache-status']).toBe('frontend; fwd=uri-miss; detail=overtaken');
    expect(intercepted).toHaveBeenCalledTimes(1);
  });

  it('also occur when the value is cached while the request is still waiting for an asynchronous guard', async () => {
    const { get, cache } = await start([GuardedController]);
    const pending = get('/guarded/tux/slow', 'ann');
    await pace.reached.passed;

    await cache.wrap('slow/tux', () => product('tux'));
    pace.gate.open();

    expect((await pending).headers['cache-status']).toBe('frontend; hit; ttl=60');
  });

  it('add no extra lookup to a cache miss: the key is looked up once for the request, and once when the value is stored', async () => {
    const { get, cache } = await start([GuardedController]);
    const lookUps = jest.spyOn(cache.runtime.state.values, 'peek');

    await get('/guarded/tux', 'ann');

    expect(lookUps).toHaveBeenCalledTimes(2);
  });

  it.each([
    { why: 'a private entry', controllers: [GuardedController], url: '/guarded/tux/own' },
    { why: 'fastPath: false', controllers: [GuardedController], url: '/guarded/tux/ordinary' },
    { why: 'a request-scoped guard', controllers: [RequestScopedController], url: '/anew/tux' },
    { why: 'another interceptor', controllers: [WrappedController], url: '/wrapped/tux' },
    {
      why: 'a string body, which each framework sends differently',
      controllers: [DeclaredController],
      url: '/declared/tux/word',
    },
    { why: 'a handler that two controllers inherit', controllers: [LeftController, RightController], url: '/left/tux' },
  ])(
    'fall back to the cache interceptor in a case that the fast path does not handle: $why',
    async ({ controllers, url }) => {
      const { get } = await start(controllers);
      await get(url, 'ann');

      const hit = await get(url, 'ann');

      expect(hit.headers['cache-status']).toContain('; hit;');
      expect(intercepted).toHaveBeenCalledTimes(2);
    },
  );

  it('are served by the interceptor instead if a global guard or interceptor is request-scoped', async () => {
    const guard = { provide: APP_GUARD, useClass: PerRequestGuard, scope: Scope.REQUEST };
    const envelope = { provide: APP_INTERCEPTOR, useClass: EnvelopeInterceptor, scope: Scope.REQUEST };
    for (const provider of [guard, envelope]) {
      const { get } = await start([DeclaredController], [provider]);
      await get('/declared/tux');
      intercepted.mockClear();

      await get('/declared/tux');

      expect(intercepted).toHaveBeenCalledTimes(1);
    }
  });

  it('reach an outer interceptor as the value, not as serialized JSON', async () => {
    const { get } = await start([WrappedController]);

    const [miss, hit] = [await get('/wrapped/tux'), await get('/wrapped/tux')];

    expect(miss.json()).toEqual({ data: { name: 'tux', quantity: 10 } });
    expect(hit.json()).toEqual(miss.json());
  });

  it('have the status and headers declared by @HttpCode and @Header, and the headers set by Fastify hooks', async () => {
    const { get } = await start([DeclaredController]);
    const miss = await get('/declared/tux');

    const hit = await get('/declared/tux');

    expect(intercepted).toHaveBeenCalledTimes(1);
    expect([miss.statusCode, hit.statusCode]).toEqual([203, 203]);
    for (const response of [miss, hit]) {
      expect(response.headers).toMatchObject({
        'content-language': 'de',
        'x-made': 'to order',
        'content-type': 'application/vnd.toys+json; charset=utf-8',
        vary: 'Origin, accept-language',
        'set-cookie': ['a=1', 'b=2; Path=/'],
      });
    }
  });
});
