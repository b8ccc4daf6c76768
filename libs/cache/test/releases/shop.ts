import { setTimeout as sleep } from 'node:timers/promises';

import { Controller, Get, Req, UseInterceptors, type INestApplication, type ModuleMetadata } from '@nestjs/common';
import { NestFactory, type AbstractHttpAdapter } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';

import {
  Cached,
  CacheInterceptor,
  CoherentCache,
  CoherentCacheModule,
  type CachedOptions,
  type OwnDataCacheOptions,
} from '../../src/index.js';
import type { Session } from './session.js';

export interface ShopRequest {
  readonly headers: Readonly<Record<string, string | undefined>>;
  user?: object;
}

/** Declares that a method with `@Req()` reads only what its key has. */
export const onlyKeyInputs: CachedOptions = { inputs: () => [] };

export interface ShopOptions extends Pick<ModuleMetadata, 'imports' | 'providers' | 'controllers'> {
  readonly module?: OwnDataCacheOptions;
  readonly adapter?: AbstractHttpAdapter;
  readonly cached?: CachedOptions;
  /** Whether a global guard logs users in. The default is true. */
  readonly hasLogin?: boolean;
  /** The route's interceptors, outermost first. The default is the cache's interceptor. */
  readonly interceptors?: Parameters<typeof UseInterceptors>;
  /** The handler. The default returns the price and the user. */
  read?(shop: Shop, request: ShopRequest): unknown;
}

export interface Shop {
  readonly app: INestApplication;
  readonly cache: CoherentCache;
  price: number;
}

/** Starts an application that caches `GET /toys` and `GET /toys/:name`. `Authorization: tenant user` logs a user in. */
export async function openShop(session: Session, options: ShopOptions = {}): Promise<Shop> {
  const { imports = [], providers = [], controllers = [], interceptors = [CacheInterceptor] } = options;
  const cached = { ...onlyKeyInputs, ...options.cached };

  @Controller('toys')
  @UseInterceptors(...interceptors)
  class Toys {
    @Get() @Cached(cached) list(@Req() request: ShopRequest): Promise<unknown> {
      return read(request);
    }
    @Get(':name') @Cached(cached) find(@Req() request: ShopRequest): Promise<unknown> {
      return read(request);
    }
  }
  const read = async (request: ShopRequest): Promise<unknown> =>
    options.read ? options.read(shop, request) : { price: shop.price, user: request.user };

  const cacheModule = CoherentCacheModule.forRoot({
    isGlobal: true,
    ...(options.module ?? { instances: 'one' as const }),
  });
  const root = {
    module: class Root {},
    imports: [cacheModule, ...imports],
    providers,
    controllers: [Toys, ...controllers],
  };
  const app = await NestFactory.create(root, options.adapter ?? new ExpressAdapter(), {
    logger: false,
    abortOnError: false,
  });
  session.defer(() => app.close());
  if (options.hasLogin !== false)
    app.useGlobalGuards({
      canActivate: (context) => {
        const request = context.switchToHttp().getRequest<ShopRequest>();
        const [tenantId, id] = request.headers['authorization']?.split(' ') ?? [];
        if (id !== undefined) request.user = { tenantId, id, sub: id };
        return true;
      },
    });
  const shop: Shop = { app, cache: app.get(CoherentCache), price: 10 };
  await app.listen(0, '127.0.0.1');
  if (typeof options.module?.instances === 'object') {
    // The scripts share a database, so the first write waits for the leases that an earlier script's leader granted.
    await untilCaching(app);
    await shop.cache.mutate('unused/key', () => undefined);
  }
  await connect(session, app);
  return shop;
}

/** Connects the session as soon as the application caches. */
export async function connect(session: Session, app: INestApplication): Promise<void> {
  await untilCaching(app);
  session.connect(await app.getUrl());
}

async function untilCaching(app: INestApplication): Promise<void> {
  while (app.get(CoherentCache).stats().leaseInForce === false) await sleep(5);
}
