// Applications in which two features of the cache meet. Their responses and hits are compared with the previous release.
import { setTimeout as sleep } from 'node:timers/promises';

import { CACHE_MANAGER, CacheInterceptor as NestInterceptor, CacheKey, type Cache } from '@nestjs/cache-manager';
import {
  Controller,
  ForbiddenException,
  Get,
  Req,
  UseGuards,
  UseInterceptors,
  type CanActivate,
  type NestInterceptor as NestInterceptorType,
} from '@nestjs/common';
import { APP_GUARD } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { LeaderModule } from '@quorumkit/leader';
import { postgres } from '@quorumkit/leader/postgres';
import { map } from 'rxjs';

import { Cached, CacheInterceptor, type CachedOptions } from '../../src/index.js';
import { acrossInstances } from '../../src/leader/index.js';
import { followPostgres } from '../../src/postgres/index.js';
import { bridged, openDatabase, raisePrices } from './examples.js';
import type { Script, Session } from './session.js';
import { openShop, type Shop, type ShopOptions, type ShopRequest } from './shop.js';

type BridgedShop = Shop & { readonly manager: Cache };
type Handler = (shop: BridgedShop, request: ShopRequest) => unknown;
/** The decorators from top to bottom, and the handler. The route's method is `async` if the handler is. */
type Route = readonly [MethodDecorator[], Handler];

/** Starts a shop with the bridge and with a GET route for each path. */
async function open(session: Session, routes: Record<string, Route>, options: ShopOptions = {}): Promise<BridgedShop> {
  const controllers = Object.entries(routes).map(([path, [decorators, handler]]) => {
    @Controller()
    @UseInterceptors(CacheInterceptor)
    class Routes {
      now(@Req() request: ShopRequest): unknown {
        return handler(shop, request);
      }
      async later(@Req() request: ShopRequest): Promise<unknown> {
        return handler(shop, request);
      }
    }
    const [{ prototype }, name] = [Routes, handler.constructor === Function ? 'now' : 'later'];
    const method = Object.getOwnPropertyDescriptor(prototype, name);
    Object.defineProperty(prototype, name, Reflect.decorate([Get(path), ...decorators], prototype, name, method));
    return Routes;
  });
  const imports = [...bridged.imports, ...(options.imports ?? [])];
  const opened = await openShop(session, { ...options, imports, controllers, hasLogin: false });
  const shop: BridgedShop = Object.assign(opened, { manager: opened.app.get<Cache>(CACHE_MANAGER) });
  return shop;
}

const key = 'prices/tux';
const cached = (options?: CachedOptions) => Cached(options) as MethodDecorator;
const keyed = (options?: CachedOptions) => cached({ key: () => key, ...options });
const price: Handler = async (shop) => shop.price;
const get = async ({ manager }: BridgedShop) => (await manager.get(key)) ?? 'nothing';
const cacheAside = async ({ manager }: BridgedShop, load: () => unknown) =>
  (await manager.get(key)) ?? manager.set(key, await load());

/** The cache ignores this header, so two clients that differ only in it share an entry. */
const [office, outside] = [{ 'x-forwarded-for': '127.0.0.2' }, { 'x-forwarded-for': '127.0.0.3' }];
const isInOffice = ({ headers }: ShopRequest) => headers['x-forwarded-for'] === office['x-forwarded-for'];

function requireOffice(request: ShopRequest): ShopRequest {
  if (!isInOffice(request)) throw new ForbiddenException();
  return request;
}

const loginForPrice: CanActivate = {
  canActivate(context) {
    const { url, headers } = context.switchToHttp().getRequest();
    return url !== '/price' || headers.authorization !== undefined;
  },
};

/** A decorator that passes the method's argument through `before`, and its result through `after`. */
function wrapper(
  before: (request: ShopRequest) => ShopRequest,
  { copiesMetadata = true, after = (result: unknown) => result } = {},
): MethodDecorator {
  return (_target, _name, descriptor: PropertyDescriptor) => {
    const method = descriptor.value;
    descriptor.value = function (request: ShopRequest) {
      return after(method.call(this, before(request)));
    };
    for (const name of copiesMetadata ? Reflect.getOwnMetadataKeys(method) : [])
      Reflect.defineMetadata(name, Reflect.getOwnMetadata(name, method), descriptor.value);
  };
}

function wrapped(decorator: MethodDecorator, handler: Handler): Script {
  return async (session) => {
    await open(session, { price: [[decorator, cached()], handler] });
    await session.read('office', 'price', office);
    await session.read('office again', 'price', office);
    await session.read('outside', 'price', outside);
    await session.read('last', 'price', office);
  };
}

/** One caller loads a route with a key. A route without a cache then calls `get`, for that caller and for another. */
function gettingResponse(
  decorators: MethodDecorator[],
  own: Record<string, string>,
  other: typeof own,
  options?: ShopOptions,
): Script {
  return async (session) => {
    await open(session, { price: [decorators, async () => 'discount'], get: [[], get] }, options);
    await session.read('route', 'price', own);
    await session.read('own get', 'get', own);
    await session.read("another caller's get", 'get', other);
    await session.read('route again', 'price', own);
  };
}

function twoRoutes(options: CachedOptions): Script {
  return async (session) => {
    await open(session, { price: [[keyed(options)], price], label: [[keyed(options)], async () => 'label'] });
    for (const path of ['price', 'label']) await session.read(path, path);
    for (const path of ['price', 'label']) await session.read(`${path} again`, path);
  };
}

async function readAround(session: Session, path: string, write: () => unknown): Promise<void> {
  await session.read('first', path);
  await session.read('second', path);
  await write();
  await session.read('after the write', path);
  await session.read('last', path);
}

/** A cached route reads the inner key, and a write names only that key. */
function nested(handler: Handler, write: (shop: BridgedShop) => unknown): Script {
  return async (session) => {
    const shop = await open(session, { page: [[cached()], handler] });
    await readAround(session, 'page', () => write(shop));
  };
}

const wrapPrice = async (shop: BridgedShop) => shop.cache.wrap(key, async () => shop.price);
const asidePrice = async (shop: BridgedShop) => cacheAside(shop, () => shop.price);
const mutate = (shop: BridgedShop) => shop.cache.mutate(key, () => shop.price++);

/** A route's handler caches under the route's own key, and nothing is written. */
function underOwnKey(handler: Handler): Script {
  return async (session) => {
    await open(session, { price: [[keyed({ vary: ['accept-language'] })], handler] });
    for (const language of ['de', 'fr', 'de', 'fr'])
      await session.read(language, 'price', { 'accept-language': language });
  };
}

function spelled(read: string, written: string): Script {
  return async (session) => {
    const shop = await open(session, { 'prices/:id': [[cached()], price] });
    await readAround(session, `prices/${read}`, () => shop.cache.mutate(`prices/${written}`, () => shop.price++));
    await session.read('other spelling', `prices/${written}`);
  };
}

/** Another request writes after the first load has read the price, and before that load returns. */
function slowRead(decorators: MethodDecorator[], read: (shop: BridgedShop, load: () => unknown) => unknown): Script {
  return async (session) => {
    const load = async (): Promise<number> => {
      const found = shop.price;
      if (found === 10) await fetch(`${await shop.app.getUrl()}/write`, { method: 'HEAD' });
      return found;
    };
    const shop: BridgedShop = await open(session, {
      price: [decorators, async () => read(shop, load)],
      write: [[], async () => (shop.price++, shop.manager.del(key))],
    });
    await session.read('during the write', 'price');
    await session.read('after the write', 'price');
  };
}

export const interactions: Readonly<Record<string, Script>> = {
  'a check above @Cached': wrapped(wrapper(requireOffice), price),
  'a check that drops metadata': wrapped(wrapper(requireOffice, { copiesMetadata: false }), price),
  'a check above a synchronous method': wrapped(wrapper(requireOffice), (shop) => shop.price),
  'a check above a method that returns a promise': wrapped(wrapper(requireOffice), (shop) =>
    Promise.resolve(shop.price),
  ),
  'a wrapper that changes an argument': wrapped(
    wrapper((request) => ({ headers: { offer: isInOffice(request) ? 'discount' : 'list price' } })),
    async (_, { headers }) => headers['offer'],
  ),
  'revalidating a wrapped route': async (session) => {
    await open(session, { price: [[wrapper(requireOffice), cached()], async ({ price }) => ({ price })] });
    await session.browse('price', office);
  },
  'a wrapper that changes the result on Fastify': async (session) => {
    let banner = 'open';
    const addBanner = wrapper((request) => request, { after: async (result) => `${banner} ${await result}` });
    await open(session, { price: [[addBanner, cached()], price] }, { adapter: new FastifyAdapter() });
    await session.browse('price');
    banner = 'sale';
    await session.browse('price');
  },

  'a renewed token on a public route': async (session) => {
    const renew: NestInterceptorType = {
      intercept(context, next) {
        const http = context.switchToHttp();
        http.getResponse().header('x-auth-token', http.getRequest().headers.authorization);
        return next.handle();
      },
    };
    await open(session, { price: [[UseInterceptors(renew), cached({ public: true })], price] });
    for (const caller of ['ann', 'bob']) await session.read(caller, 'price', { authorization: caller });
  },

  'two routes with one key': twoRoutes({}),
  'two routes with one key that ignore all headers': twoRoutes({ ignoreHeaders: ['*'] }),
  'get of a response for a header': gettingResponse([keyed()], { 'x-role': 'dealer' }, { 'x-role': 'visitor' }),
  'get of a response for credentials': gettingResponse(
    [keyed({ public: true })],
    { authorization: 'north ann' },
    {},
    { providers: [{ provide: APP_GUARD, useValue: loginForPrice }] },
  ),
  'get of a guarded response': gettingResponse(
    [UseGuards({ canActivate: (context) => isInOffice(context.switchToHttp().getRequest()) }), keyed()],
    office,
    outside,
  ),
  'get of a wrapped response': gettingResponse([wrapper(requireOffice), keyed()], office, outside),

  "a service's value under a route's key": async (session) => {
    const shop = await open(session, { price: [[keyed()], price] });
    await readAround(session, 'price', () => shop.manager.set(key, 'raw row'));
  },

  "a load that reads a route's key": async (session) => {
    await open(session, { label: [[keyed()], async () => 'label'], page: [[cached()], asidePrice] });
    for (const path of ['label', 'page']) await session.read(path, path);
    for (const path of ['label', 'page']) await session.read(`${path} again`, path);
  },

  'del only if get finds a value': async (session) => {
    const shop = await open(session, {
      price: [[keyed()], async (it, { headers }) => `${headers['x-role']} ${it.price}`],
    });
    for (const role of ['dealer', 'visitor']) await session.read(role, 'price', { 'x-role': role });
    shop.price++;
    if (await shop.manager.get(key)) await shop.manager.del(key);
    await session.read('after the write', 'price', { 'x-role': 'dealer' });
  },

  'wrap in a route': nested(wrapPrice, mutate),
  'wrap in wrap in a route': nested(async (shop) => shop.cache.wrap('offers/tux', () => wrapPrice(shop)), mutate),
  'wrap in a route, and a write of another key': nested(wrapPrice, ({ cache }) => cache.invalidate('prices/kite')),
  'cache-aside in a route': nested(asidePrice, (shop) => shop.manager.set(key, ++shop.price)),
  'cache-aside in a route, and a set of the same value': nested(asidePrice, (shop) =>
    shop.manager.set(key, shop.price),
  ),
  "wrap under the route's own key": underOwnKey(wrapPrice),
  "cache-aside under the route's own key": underOwnKey(asidePrice),
  'a missed get in a route': nested(get, (shop) => shop.manager.set(key, ++shop.price)),

  "a slow read through Nest's interceptor": slowRead([UseInterceptors(NestInterceptor), CacheKey(key)], (_, load) =>
    load(),
  ),
  'a slow read through a helper': slowRead([], async ({ manager }, load) => {
    const found = await Promise.resolve().then(() => manager.get(key));
    return found ?? manager.set(key, await load());
  }),

  "a key that names a route's entry": async (session) => {
    const { cache } = await open(session, { price: [[cached()], price] });
    await session.read('route', 'price');
    session.observe('wrap', { value: await cache.wrap(cache.stats().keys[0] as string, () => 'own value') });
    await session.read('route again', 'price');
  },
  'a key with a line break': async (session) => {
    const shop = await open(session, { page: [[], (it) => it.cache.wrap(`${key}\nnet`, () => it.price++)] });
    await readAround(session, 'page', () => mutate(shop));
  },
  'a wrap with ttlMs in a route': async (session) => {
    const rate: Handler = ({ cache }) => cache.wrap(key, () => 10, { keep: { ttlMs: 1 } });
    await open(session, { plain: [[cached()], rate], lasting: [[cached({ ttlMs: 60_000 })], rate] });
    for (const path of ['plain', 'lasting']) await session.read(path, path);
    await sleep(10);
    for (const path of ['plain', 'lasting']) await session.read(`${path} again`, path);
  },

  'an ID in capitals': spelled('TUX', 'tux'),
  'an ID with leading zeros': spelled('007', '7'),
  'an ID without hyphens': spelled('5f0c1b2e7a3d4c689b1e2d4f6a8c0e13', '5f0c1b2e-7a3d-4c68-9b1e-2d4f6a8c0e13'),
};

/** `load` reads the price from the database, and `readMakers` reads a table that never changes. */
type FollowedRoute = (load: () => Promise<number>, readMakers: () => Promise<unknown>) => Route;

async function follow(session: Session, url: string, route: FollowedRoute) {
  const { client } = await openDatabase(session, url);
  const load = async () => (await client.query('select price from toys')).rows[0].price;
  await client.query('create table if not exists makers (name text)');
  const readMakers = () => client.query('select name from makers');
  const database = followPostgres(url, { tables: 'all', install: true });
  const shop = await open(session, { page: route(load, readMakers) }, { module: { database } });
  return { shop, update: () => client.query(raisePrices) };
}

function setBeforeUpdate(route: FollowedRoute): Script {
  return async (session, url) => {
    const { shop, update } = await follow(session, url, route);
    await readAround(session, 'page', () => shop.manager.set(key, 10).then(update));
  };
}

/** Two instances read through cache-aside code in turn. `load` receives the number of the load. */
function onTwoInstances(load: (count: number) => number, decorators: MethodDecorator[] = []): Script {
  return async (session, url) => {
    let loads = 0;
    const start = () =>
      open(
        session,
        { price: [decorators, async (shop) => cacheAside(shop, () => load(++loads))] },
        { module: { instances: acrossInstances() }, imports: [LeaderModule.forRoot({ engine: postgres(url) })] },
      );
    const [first, second] = [await start(), await start()];
    for (const [action, { app, cache }] of Object.entries({ first, second, 'first again': first })) {
      session.connect(await app.getUrl());
      await session.read(action, 'price');
      // A `set` inside a load does not wait for the other instances.
      if (decorators.length > 0) await cache.acknowledged();
    }
    session.observe('loads', { value: loads });
  };
}

export const databaseInteractions: Readonly<Record<string, Script>> = {
  'equal values on two instances': onTwoInstances(() => 10),
  'a miss, an update and a set on another instance': onTwoInstances((count) => (count === 1 ? 10 : 11)),
  'a token in a cached route on two instances': onTwoInstances((count) => count, [cached()]),

  'an interceptor on a public route with automatic binding': async (session, url) => {
    await openDatabase(session, url);
    await openShop(session, {
      module: { database: followPostgres(url, { tables: 'all', install: true }) },
      cached: { public: true },
      read: () => 'cost',
      interceptors: [
        {
          intercept: (context, next) =>
            next.handle().pipe(map((cost) => (context.switchToHttp().getRequest().user ? cost : 'hidden'))),
        },
      ],
    });
    await session.read('user', 'toys', { authorization: 'north ann' });
    await session.read('guest', 'toys');
  },

  'the bridge in a followed route': async (session, url) => {
    const { shop, update } = await follow(session, url, (load, readMakers) => [
      [cached()],
      async (it) => readMakers().then(() => cacheAside(it, load)),
    ]);
    // The TTL exceeds the longest stall that a session accepts, so the first request finds this value.
    await shop.manager.set(key, 10, 1000);
    await readAround(session, 'page', async () => {
      await update();
      while (await shop.manager.get(key)) await sleep(50);
      session.connect(await shop.app.getUrl());
    });
  },
  'the bridge in a followed route with ttlMs': async (session, url) => {
    await follow(session, url, (load) => [[cached({ ttlMs: 60_000 })], async (shop) => cacheAside(shop, load)]);
    for (const action of ['first', 'second']) await session.read(action, 'page');
  },
  'set under the key of a followed route': setBeforeUpdate((load) => [[keyed({ ignoreHeaders: ['*'] })], load]),
  'set under the key of a followed wrap': setBeforeUpdate((load) => [[], async ({ cache }) => cache.wrap(key, load)]),
};
