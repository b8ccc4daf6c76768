// Applications in which two features of the cache meet. Their responses and hits are compared with the previous release.
import { setTimeout as sleep } from 'node:timers/promises';

import { Controller, ForbiddenException, Get, Req, UseInterceptors, type NestInterceptor } from '@nestjs/common';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { map } from 'rxjs';

import { Cached, CacheInterceptor, type CachedOptions } from '../../src/index.js';
import { followPostgres } from '../../src/postgres/index.js';
import { openDatabase } from './examples.js';
import type { Script, Session } from './session.js';
import { onlyKeyInputs, openShop, type Shop, type ShopOptions, type ShopRequest } from './shop.js';

type Handler = (shop: Shop, request: ShopRequest) => unknown;
/** The decorators from top to bottom, and the handler. The route's method is `async` if the handler is. */
type Route = readonly [MethodDecorator[], Handler];

/** Starts a shop with a GET route for each path. */
async function open(session: Session, routes: Record<string, Route>, options: ShopOptions = {}): Promise<Shop> {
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
  const shop: Shop = await openShop(session, { ...options, controllers, hasLogin: false });
  return shop;
}

const key = 'prices/tux';
const cached = (options?: CachedOptions) => Cached({ ...onlyKeyInputs, ...options }) as MethodDecorator;
const keyed = (options?: CachedOptions) => cached({ key: () => key, ...options });
const price: Handler = async (shop) => shop.price;

/** The cache ignores this header, so two clients that differ only in it share an entry. */
const [office, outside] = [{ 'x-forwarded-for': '127.0.0.2' }, { 'x-forwarded-for': '127.0.0.3' }];
const isInOffice = ({ headers }: ShopRequest) => headers['x-forwarded-for'] === office['x-forwarded-for'];

function requireOffice(request: ShopRequest): ShopRequest {
  if (!isInOffice(request)) throw new ForbiddenException();
  return request;
}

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
function nested(handler: Handler, write: (shop: Shop) => unknown): Script {
  return async (session) => {
    const shop = await open(session, { page: [[cached()], handler] });
    await readAround(session, 'page', () => write(shop));
  };
}

const wrapPrice = async (shop: Shop) => shop.cache.wrap(key, async () => shop.price);
const mutate = (shop: Shop) => shop.cache.mutate(key, () => shop.price++);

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
    const renew: NestInterceptor = {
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

  'wrap in a route': nested(wrapPrice, mutate),
  'wrap in wrap in a route': nested(async (shop) => shop.cache.wrap('offers/tux', () => wrapPrice(shop)), mutate),
  'wrap in a route, and a write of another key': nested(wrapPrice, ({ cache }) => cache.invalidate('prices/kite')),
  "wrap under the route's own key": underOwnKey(wrapPrice),
  'a missed get in a route': nested(async ({ cache, price }) => cache.get(key) ?? price, mutate),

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

export const databaseInteractions: Readonly<Record<string, Script>> = {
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
};
