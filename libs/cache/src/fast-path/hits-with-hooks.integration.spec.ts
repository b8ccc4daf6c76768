import 'reflect-metadata';

import { afterEach, describe, expect, it, jest } from '@jest/globals';
import {
  Controller,
  Get,
  Injectable,
  Param,
  Res,
  UseInterceptors,
  type OnApplicationBootstrap,
  type Provider,
} from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';

import { startFastify } from '../../test/fastify-application.js';
import { CacheInterceptor } from '../interceptor/cache.interceptor.js';
import { Cached } from '../interceptor/cached.decorator.js';
import { versioned } from '../serving/loaded.js';
import { CoherentCacheTestingModule } from '../testing/coherent-cache-testing.module.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';

type Fastify = ReturnType<ReturnType<NestFastifyApplication['getHttpAdapter']>['getInstance']>;

@Controller('products')
@UseInterceptors(CacheInterceptor)
class ProductsController {
  @Get(':name')
  @Cached({ key: ({ name }) => `products/${name}` })
  product(@Param('name') name: string) {
    return versioned({ name, quantity: 10 }, { epoch: 1, sequence: 4 });
  }

  @Get(':name/counted')
  @Cached({ key: ({ name }) => `counted/${name}`, vary: ['accept-language'] })
  counted(
    @Res({ passthrough: true }) reply: { code(status: number): void; header(name: string, value: string): void },
  ) {
    reply.code(203);
    reply.header('x-total-count', '5');
    reply.header('x-hook', 'replaced');
    reply.header('vary', 'Origin, Accept-Language');
    reply.header('cache-control', 'max-age=5');
    return versioned([1, 2], { epoch: 1, sequence: 4 });
  }
}

@Injectable()
class LateHook implements OnApplicationBootstrap {
  constructor(private readonly adapterHost: HttpAdapterHost) {}

  onApplicationBootstrap(): void {
    const fastify = this.adapterHost.httpAdapter.getInstance<Fastify>();
    fastify.addHook('preHandler', async (_request, reply) => void reply.header('x-hook', 'ran'));
  }
}

describe('cache hits in an application with Fastify hooks', () => {
  const intercepted = jest.spyOn(CacheInterceptor.prototype, 'intercept');

  async function start({ prepare, providers = [] }: { prepare?: (fastify: Fastify) => void; providers?: Provider[] }) {
    const imports = [CoherentCacheTestingModule.forRoot({ name: 'frontend', scheduler: new ManualScheduler() })];
    const app = await startFastify(
      { imports, controllers: [ProductsController], providers },
      { prepare: (created) => prepare?.(created.getHttpAdapter().getInstance()) },
    );
    return { get: (url: string) => app.inject({ method: 'GET', url }) };
  }

  afterEach(() => void intercepted.mockClear());

  it.each<{ what: string; header?: string; add: (fastify: Fastify) => void }>([
    {
      what: 'an onSend hook',
      header: 'ran',
      add: (fastify) => fastify.addHook('onSend', async (_request, reply) => void reply.header('x-hook', 'ran')),
    },
    {
      what: 'a preSerialization hook',
      header: 'ran',
      add: (fastify) =>
        fastify.addHook('preSerialization', async (_request, reply, body) => {
          void reply.header('x-hook', 'ran');
          return body;
        }),
    },
    {
      what: 'an onSend hook that a plugin adds to the route',
      header: 'ran',
      add: (fastify) =>
        fastify.addHook('onRoute', (route) => {
          route.onSend = async (_request, reply) => void reply.header('x-hook', 'ran');
        }),
    },
    { what: 'a serializer', add: (fastify) => void fastify.setReplySerializer((body) => JSON.stringify(body)) },
  ])(
    'are served by the interceptor, not the fast path, if Fastify has $what, so that hits match misses',
    async ({ add, header }) => {
      const { get } = await start({ prepare: add });
      const miss = await get('/products/tux');

      const hit = await get('/products/tux');

      expect(hit.headers['cache-status']).toContain('; hit;');
      expect([miss.headers['x-hook'], hit.headers['x-hook']]).toEqual([header, header]);
      expect(intercepted).toHaveBeenCalledTimes(2);
    },
  );

  it("skip the fast path if a preHandler hook was added after the fast path's own hook, so that the later hook still runs", async () => {
    const { get } = await start({ providers: [LateHook] });
    await get('/products/tux');

    const hit = await get('/products/tux');

    expect([hit.headers['x-hook'], hit.headers['cache-status']]).toEqual(['ran', 'frontend; hit; ttl=60']);
    expect(intercepted).toHaveBeenCalledTimes(2);
  });

  it('stay on the fast path, with the status and headers that the handler set', async () => {
    const { get } = await start({
      prepare: (fastify) =>
        fastify.addHook(
          'onRequest',
          async (_request, reply) => void reply.headers({ 'x-hook': 'ran', vary: 'Origin' }),
        ),
    });
    const miss = await get('/products/tux/counted');

    const hit = await get('/products/tux/counted');

    const { 'cache-status': how, age: _, ...headers } = hit.headers;
    expect(how).toBe('frontend; hit; ttl=60');
    expect([hit.statusCode, hit.payload]).toEqual([203, '[1,2]']);
    expect({ ...headers, date: '', vary: '' }).toEqual({
      ...miss.headers,
      'cache-status': undefined,
      date: '',
      vary: '',
    });
    expect(String(headers['vary']).toLowerCase()).toBe(String(miss.headers['vary']).toLowerCase());
    expect(intercepted).toHaveBeenCalledTimes(1);
  });

  it('stay on the fast path if the only other hooks are earlier preHandler hooks and onResponse hooks', async () => {
    const responses: string[] = [];
    const { get } = await start({
      prepare: (fastify) => {
        fastify.addHook('preHandler', async (_request, reply) => void reply.header('x-hook', 'ran'));
        fastify.addHook('onResponse', async (request) => void responses.push(request.url));
      },
    });
    await get('/products/tux');

    const hit = await get('/products/tux');

    expect(hit.headers['x-hook']).toBe('ran');
    expect(responses).toEqual(['/products/tux', '/products/tux']);
    expect(intercepted).toHaveBeenCalledTimes(1);
  });
});
