import { afterEach, describe, expect, it } from '@jest/globals';
import { CacheModule, CacheInterceptor as NestCacheInterceptor } from '@nestjs/cache-manager';
import { Controller, type DynamicModule, Get, Module, type Type, UseInterceptors } from '@nestjs/common';
import { APP_INTERCEPTOR, NestFactory } from '@nestjs/core';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';
import { Cached, CacheInterceptor, type CoherentCache, CoherentCacheModule } from '@quorumkit/cache';
import { holdLease } from '@quorumkit/cache/testing';
import { injectSigned } from '@toystore/cluster/testing';
import { ServiceAdapter } from '@toystore/service';
import { AppModule } from '../app.module.js';
import { InternalModule } from '../internal/internal.module.js';
import { MemoryCatalog, publicApp } from '../testing/public-app.js';
import { PRODUCT_CACHE } from './product-cache.module.js';

let shop: NestFastifyApplication;
let internal: NestFastifyApplication;

afterEach(async () => {
  await internal?.close();
  await shop?.close();
});

function feature(cacheModule: DynamicModule, interceptor: Type, isBoundGlobally: boolean) {
  @Controller('visits')
  @UseInterceptors(...(isBoundGlobally ? [] : [interceptor]))
  class VisitsController {
    private loads = 0;
    @Get('today') @Cached() today() {
      return { loads: ++this.loads };
    }
  }
  const providers = isBoundGlobally ? [{ provide: APP_INTERCEPTOR, useClass: interceptor }] : [];
  @Module({ imports: [cacheModule], controllers: [VisitsController], providers })
  class VisitsModule {}
  return VisitsModule;
}

describe.each([
  [
    '@quorumkit/cache',
    (isGlobal: boolean) => CoherentCacheModule.forRoot({ instances: 'one', name: 'visits', isGlobal }),
    CacheInterceptor,
  ],
  ["Nest's CacheModule", (isGlobal: boolean) => CacheModule.register({ isGlobal }), NestCacheInterceptor],
])('a feature with its own cache from %s', (_name, register, interceptor) => {
  it.each([
    { scope: 'a local module', isFirst: true },
    { scope: 'a local module', isFirst: false },
    { scope: 'a global module', isFirst: true },
    { scope: 'a global module', isFirst: false },
    { scope: 'a global interceptor', isFirst: false },
  ])('gets hits and leaves the stock fresh, with $scope (imported first: $isFirst)', async ({ scope, isFirst }) => {
    const visits = feature(register(scope !== 'a local module'), interceptor, scope === 'a global interceptor');
    const catalog = new MemoryCatalog().set('tux', { priceCents: 100, quantity: 10 });
    const imports = isFirst ? [visits, AppModule] : [AppModule, visits];
    shop = await publicApp({ catalog, builder: Test.createTestingModule({ imports }) });
    internal = await NestFactory.create(InternalModule.alongside(shop), new ServiceAdapter('internal'), {
      logger: false,
      abortOnError: false,
    });
    await internal.listen(0, '127.0.0.1');
    const cache = shop.get<CoherentCache>(PRODUCT_CACHE);
    holdLease(cache, { epoch: catalog.epoch });
    for (const url of ['/visits/today', '/products/tux', '/products']) await shop.inject(url);
    expect((await shop.inject('/products/tux')).headers['cache-status']).toMatch(/^frontend; hit/);

    catalog.set('tux', { priceCents: 100, quantity: 9 });
    await injectSigned(internal, {
      method: 'DELETE',
      url: `/cache/products/tux?epoch=1&sequence=${catalog.sequence}`,
      headers: { 'cache-capability': cache.runtime.capability },
    });

    expect((await shop.inject('/visits/today')).json()).toEqual({ loads: 1 });
    expect((await shop.inject('/products/tux')).json()).toMatchObject({ data: { quantity: 9 } });
    expect((await shop.inject('/products')).json()).toMatchObject({ data: [{ quantity: 9 }] });
  });
});
