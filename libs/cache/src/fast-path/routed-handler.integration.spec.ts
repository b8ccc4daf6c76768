import 'reflect-metadata';

import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { Controller, Get, Header, Module, SetMetadata, UseInterceptors, type CanActivate } from '@nestjs/common';
import { APP_GUARD, ModuleRef } from '@nestjs/core';
import { createObserveModule } from '@nestjs/observe';

import { startFastify } from '../../test/fastify-application.js';
import { CacheInterceptor } from '../interceptor/cache.interceptor.js';
import { Cached } from '../interceptor/cached.decorator.js';
import { versioned } from '../serving/loaded.js';
import { CoherentCacheTestingModule } from '../testing/coherent-cache-testing.module.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';

type Methods = Record<string, object>;
interface Setup {
  hook: string;
  isInstrumented: boolean;
  role?: string;
  isReplacedInConstructor?: boolean;
  isUnguarded?: boolean;
}
type Change = (name: string, places: { instance: Methods; prototype: Methods }) => void;

/** Admits only the `User-Agent`, which is not part of the key, that the handler's metadata names, if it names one. */
const roleGuard: CanActivate = {
  canActivate(context) {
    const role: unknown = Reflect.getMetadata('role', context.getHandler());
    return role === undefined || role === context.switchToHttp().getRequest().headers['user-agent'];
  },
};

const decorating =
  (place: 'instance' | 'prototype', decorator: MethodDecorator): Change =>
  (name, places) =>
    void decorator(places[place], name, { value: places[place][name] });

/** Puts a function with the method's metadata, except for one key, on the instance. */
const replacing =
  (omitted?: string): Change =>
  (name, { instance, prototype }) => {
    const copy = () => (prototype[name] as () => unknown)();
    for (const key of Reflect.getMetadataKeys(prototype[name] as object))
      if (key !== omitted) Reflect.defineMetadata(key, Reflect.getMetadata(key, prototype[name] as object), copy);
    instance[name] = copy;
  };

describe('a hit on Fastify, if a lifecycle hook changes the handler after Nest has registered it', () => {
  const intercepted = jest.spyOn(CacheInterceptor.prototype, 'intercept');
  afterEach(() => void intercepted.mockClear());

  /** Applies the change to two equal routes, of which only one may use the fast path, and requests hits from both. */
  async function compare(change: Change, shop: Setup) {
    @Controller()
    @UseInterceptors(CacheInterceptor)
    class Shop {
      constructor() {
        const places = { instance: this, prototype: Shop.prototype };
        if (shop.isReplacedInConstructor) for (const name of ['fast', 'slow']) replacing()(name, places as never);
      }
      @Get('fast') @SetMetadata('role', shop.role) @Cached({ public: true }) fast() {
        return versioned([], { epoch: 1, sequence: 4 });
      }
      @Get('slow') @SetMetadata('role', shop.role) @Cached({ public: true, fastPath: false }) slow() {
        return versioned([], { epoch: 1, sequence: 4 });
      }
    }
    const changer = (modules: ModuleRef) => ({
      [shop.hook]() {
        const places = { instance: modules.get<Methods>(Shop as never, { strict: false }), prototype: Shop.prototype };
        for (const name of ['fast', 'slow']) change(name, places as never);
      },
    });
    const cache = CoherentCacheTestingModule.forRoot({ scheduler: new ManualScheduler() });
    // A global module's `onModuleInit` runs before that of the cache.
    @Module({ providers: [{ provide: 'changer', inject: [ModuleRef], useFactory: changer }] })
    class Changing {}
    const app = await startFastify(
      {
        imports: [{ module: Changing, global: true }, cache],
        controllers: [Shop],
        providers: shop.isUnguarded ? [] : [{ provide: APP_GUARD, useValue: roleGuard }],
      },
      // Only ObserveModule sends telemetry, and this application does not import it.
      shop.isInstrumented ? { instrument: createObserveModule().ObserveInstrument as never } : {},
    );
    async function get(url: string, role: string) {
      const { statusCode, headers } = await app.inject({ url, headers: { 'user-agent': role } });
      return { statusCode, policy: headers['x-policy'], isHit: /; hit/.test(String(headers['cache-status'])) };
    }
    for (const url of ['/fast', '/slow']) await get(url, 'admin');
    intercepted.mockClear();
    const fast = [await get('/fast', 'admin'), await get('/fast', 'guest')];
    const usesFastPath = intercepted.mock.calls.length === 0;
    expect(fast[0]).toMatchObject({ statusCode: 200, isHit: true });
    return { fast, slow: [await get('/slow', 'admin'), await get('/slow', 'guest')], usesFastPath };
  }

  describe.each([true, false])('with instrument: %s', (isInstrumented) => {
    describe.each(['onModuleInit', 'onApplicationBootstrap'])('in %s', (hook) => {
      describe.each(['prototype', 'instance'] as const)('on the %s', (place) => {
        it.each<[string, MethodDecorator, { role?: string }]>([
          ['restricts the route', SetMetadata('role', 'admin'), {}],
          ['opens the route', SetMetadata('role', undefined), { role: 'admin' }],
          ['no guard reads', SetMetadata('audited', true), { role: 'admin' }],
        ])('keeps the fast path, and admits whom Nest admits, with metadata that %s', async (_, decorator, before) => {
          const shop = { hook, isInstrumented, ...before };

          const { fast, slow, usesFastPath } = await compare(decorating(place, decorator), shop);

          expect(fast).toEqual(slow);
          expect(usesFastPath).toBe(true);
        });
      });

      it("admits whom Nest admits if the instance gets a copy of the method without the guard's metadata", async () => {
        const { fast, slow } = await compare(replacing('role'), { hook, isInstrumented, role: 'admin' });

        expect(fast).toEqual(slow);
        expect(fast[1]?.statusCode).toBe(403);
      });

      it("admits whom Nest admits if the constructor's copy of the method is restricted", async () => {
        const shop = { hook, isInstrumented, isReplacedInConstructor: true };

        const { fast, slow } = await compare(decorating('instance', SetMetadata('role', 'admin')), shop);

        expect(fast).toEqual(slow);
        expect(fast[1]?.statusCode).toBe(403);
      });

      it('keeps the fast path of a route without guards whose method is replaced by a copy', async () => {
        const { usesFastPath } = await compare(replacing('role'), { hook, isInstrumented, isUnguarded: true });

        expect(usesFastPath).toBe(true);
      });
    });
  });

  it("does not have a header that only the class's method declares", async () => {
    const change = decorating('prototype', Header('x-policy', 'late'));

    const { fast, slow } = await compare(change, { hook: 'onModuleInit', isInstrumented: true });

    expect(fast).toEqual(slow);
  });
});
