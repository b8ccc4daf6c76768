import 'reflect-metadata';

import type { IncomingMessage } from 'node:http';

import { describe, expect, it } from '@jest/globals';
import {
  Inject,
  Module,
  UseGuards,
  UseInterceptors,
  type ExecutionContext,
  type INestApplication,
  type Type,
} from '@nestjs/common';
import { RouterModule } from '@nestjs/core';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';

import { isHit, oneRoute, requestOf } from '../../test/one-route.js';
import { adapters, routeApplication } from '../../test/route-application.js';
import { CacheInterceptor } from './cache.interceptor.js';
import { Cached, type CachedOptions } from './cached.decorator.js';

type Get = (path: string) => Promise<{ headers: Record<string, unknown>; body: string }>;
type Request = IncomingMessage & { tenant?: string | undefined };

const key = () => 'toys/all' as const;

/** The method takes no argument, and returns what a guard has read from the request. */
function routeOf(options: CachedOptions, read: (request: Request) => unknown, path = 'toys') {
  let seen: unknown;
  const canActivate = (context: ExecutionContext) => (
    (seen = read(requestOf(context).raw ?? requestOf(context))),
    true
  );
  return oneRoute([UseGuards({ canActivate }), UseInterceptors(CacheInterceptor), Cached(options)], () => seen, {
    path,
  });
}

/** Requests both paths and then the first again. Returns the bodies, and marks a hit with `!`. */
async function visit(get: Get, one: string, other: string) {
  const seen: string[] = [];
  for (const path of [one, other, one]) {
    const response = await get(path);
    seen.push(response.body + (isHit(response) ? '!' : ''));
  }
  return seen.join(' ');
}

describe.each(adapters)('a route with a key on %s', (_, adapter) => {
  const start = routeApplication(adapter);

  describe.each([
    ['/acme/toys', '/globex/toys'],
    ['/acme/toys?page=1', '/acme/toys?page=2'],
  ])('that receives %s and %s', (one, other) => {
    it.each<[CachedOptions, string[]]>([
      [{}, []],
      [{}, ['*']],
      [{ inputs: () => [] }, []],
      [{ scope: 'private', user: () => 7 }, []],
    ])('has two entries, which one write removes: %p, and the module ignores %j', async (options, ignoreHeaders) => {
      const controller = routeOf({ key, ...options }, ({ url }) => url, ':tenant/toys');
      const { get, cache } = await start({ controllers: [controller], cache: { ignoreHeaders } });
      const before = await visit(get, one, other);

      await cache.mutate(key(), () => undefined);

      expect([before, await visit(get, one, other)]).toEqual(Array(2).fill(`${one} ${other} ${one}!`));
    });

    it('has one entry if it also ignores all headers', async () => {
      const { get } = await start({
        controllers: [routeOf({ key, ignoreHeaders: ['*'] }, () => 'same', ':tenant/toys')],
      });

      expect(await visit(get, one, other)).toBe('same same! same!');
    });
  });

  it.each<CachedOptions>([{ key }, { key, ignoreHeaders: ['*'] }])(
    'has an entry for each mount of its controller: %p',
    async (options) => {
      class Toys {
        constructor(@Inject('view') readonly view: string) {}
      }
      oneRoute(
        [UseInterceptors(CacheInterceptor), Cached(options)],
        function (this: Toys) {
          return this.view;
        },
        { type: Toys },
      );
      const mounts = ['admin', 'shop'].map((path) => {
        const metadata = { controllers: [Toys], providers: [{ provide: 'view', useValue: path }] };
        return { path, module: Reflect.decorate([Module(metadata)], class Mount {}) as Type };
      });
      const imports = [...mounts.map(({ module }) => module), RouterModule.register(mounts)];
      const { get } = await start({ imports, cache: { isGlobal: true } as object });

      expect(await visit(get, '/admin/toys', '/shop/toys')).toBe('admin shop admin!');
    },
  );
});

describe.each<CachedOptions>([{}, { key }])(
  "a route with %p behind Fastify's rewriteUrl and a middleware",
  (options) => {
    const start = routeApplication(
      () =>
        new FastifyAdapter({
          rewriteUrl(request: Pick<Request, 'url' | 'tenant'>) {
            request.tenant = request.url?.split('/')[1];
            return request.url === '/toys' ? `/toys?page=${++pages % 2}` : '/toys';
          },
        }),
    );
    let pages = 0;
    let application: NestFastifyApplication;
    const prepare = (app: INestApplication) =>
      (application = app.use((_: unknown, __: unknown, next: () => void) => next()) as never);

    it.each(['a socket', 'inject'])('separates the URLs that arrive through %s', async (way) => {
      const { get } = await start({ controllers: [routeOf(options, ({ tenant }) => tenant)] }, prepare);

      expect(await visit(way === 'inject' ? (url) => application.inject(url) : get, '/acme/toys', '/globex/toys')).toBe(
        'acme globex acme!',
      );
    });

    it('separates the URLs that are routed', async () => {
      pages = 0;
      const { get } = await start({ controllers: [routeOf(options, ({ url }) => url)] }, prepare);

      expect(await visit(get, '/toys', '/toys')).toBe('/toys?page=1 /toys?page=0 /toys?page=1!');
    });
  },
);
