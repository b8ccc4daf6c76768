import 'reflect-metadata';

import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { Controller, Get, UseInterceptors } from '@nestjs/common';
import { GUARDS_METADATA } from '@nestjs/common/constants.js';
import { DiscoveryService } from '@nestjs/core';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';

import { startFastify } from '../../test/fastify-application.js';
import { CacheInterceptor } from '../interceptor/cache.interceptor.js';
import { Cached, type CachedOptions } from '../interceptor/cached.decorator.js';
import { versioned } from '../serving/loaded.js';
import { CoherentCacheTestingModule } from '../testing/coherent-cache-testing.module.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';

afterEach(() => void jest.restoreAllMocks());

function start(options: Pick<CachedOptions, 'fastPath'>): Promise<NestFastifyApplication> {
  @Controller('products')
  @UseInterceptors(CacheInterceptor)
  class ProductsController {
    @Get('tux')
    @Cached({ key: () => 'products/tux', ...options })
    product() {
      return versioned({ name: 'tux' }, { epoch: 1, sequence: 4 });
    }
  }
  const imports = [CoherentCacheTestingModule.forRoot({ name: 'frontend', scheduler: new ManualScheduler() })];
  return startFastify({ imports, controllers: [ProductsController] });
}

/** Sends two requests, a miss and then a hit, and returns how many of them reach the interceptor. */
async function interceptedRequests(): Promise<number> {
  const intercept = jest.spyOn(CacheInterceptor.prototype, 'intercept');
  const app = await start({});
  for (let count = 0; count < 2; count++) expect((await app.inject('/products/tux')).json()).toEqual({ name: 'tux' });
  return intercept.mock.calls.length;
}

function hideSymbol(description: string): void {
  const { getOwnPropertySymbols } = Object;
  jest
    .spyOn(Object, 'getOwnPropertySymbols')
    .mockImplementation((value) => getOwnPropertySymbols(value).filter((symbol) => symbol.description !== description));
}

function hideMetadata(hidden: string): void {
  const { getMetadata } = Reflect;
  jest
    .spyOn(Reflect, 'getMetadata')
    .mockImplementation((key, ...target) => (key === hidden ? undefined : (getMetadata(key, ...target) as unknown)));
}

function hideOfControllers(name: string): void {
  const { getControllers } = DiscoveryService.prototype;
  jest.spyOn(DiscoveryService.prototype, 'getControllers').mockImplementation(function (this: DiscoveryService) {
    return getControllers.call(this).map((wrapper) => Object.create(wrapper, { [name]: {} }) as typeof wrapper);
  });
}

it('the fast path serves a cache hit when all the private Nest and Fastify APIs that it needs are present', async () => {
  expect(await interceptedRequests()).toBe(1);
});

describe.each<[string, () => void]>([
  ["Fastify's hooks", () => hideSymbol('fastify.hooks')],
  ["Fastify's reply serializer", () => hideSymbol('fastify.replySerializerDefault')],
  ["the route configuration of Nest's adapter", () => hideMetadata('__fastify_route_config__')],
  ["the metadata of Nest's guards", () => hideMetadata(GUARDS_METADATA)],
  ["a controller's scope", () => hideOfControllers('isDependencyTreeStatic')],
  ["a controller's module", () => hideOfControllers('host')],
])(
  "when the fast path (cache hits served before Nest's pipeline) cannot read %s from Nest's or Fastify's internals",
  (_, hide) => {
    it('the interceptor serves the cache hits instead', async () => {
      hide();

      expect(await interceptedRequests()).toBe(2);
    });

    it('a route that requires the fast path makes startup fail', async () => {
      hide();

      await expect(start({ fastPath: true })).rejects.toThrow('unknown: ');
    });
  },
);

it.each(['fastify.context', 'fastify.reply.serializer', 'fastify.replySerializerDefault'])(
  'a hit has no ETag if the symbol %s is missing, because the cache cannot rule out a change to the body',
  async (description) => {
    hideSymbol(description);
    const app = await start({});
    await app.inject('/products/tux');

    const { statusCode, headers } = await app.inject({ url: '/products/tux', headers: { 'if-none-match': '*' } });

    expect([statusCode, headers['cache-status'], headers.etag]).toEqual([
      200,
      expect.stringContaining('; hit'),
      undefined,
    ]);
  },
);
