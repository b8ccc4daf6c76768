import 'reflect-metadata';

import { AsyncLocalStorage } from 'node:async_hooks';
import { createRequire } from 'node:module';

import { afterEach, describe, expect, it, jest } from '@jest/globals';
import {
  Controller,
  Get,
  Inject,
  Injectable,
  Logger,
  Optional,
  Scope,
  UseInterceptors,
  type CallHandler,
  type INestApplication,
  type ModuleMetadata,
  type Provider,
} from '@nestjs/common';
import { APP_INTERCEPTOR, NestFactory, REQUEST } from '@nestjs/core';
import type * as Cls from 'nestjs-cls';
import { map } from 'rxjs';
import { until } from '@toystore/harness';

import { adapters } from '../../test/route-application.js';
import { CacheInterceptor } from './cache.interceptor.js';
import { Cached } from './cached.decorator.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { versioned } from '../serving/loaded.js';
import { CoherentCacheTestingModule } from '../testing/coherent-cache-testing.module.js';
import { createGate } from '../testing/gate.js';

// nestjs-cls is CommonJS, and Jest cannot `require` the ES modules of Nest.
for (const path of [
  'common',
  'core',
  'core/injector/injector.js',
  'core/errors/exceptions/unknown-dependencies.exception.js',
]) {
  const module = await import(`@nestjs/${path}`);
  jest.doMock(`@nestjs/${path}`, () => module);
}
const { ClsModule, ClsService } = createRequire(import.meta.url)('nestjs-cls') as typeof Cls;

/** How the handler passes a total to the global interceptor. */
interface Totals {
  set(total: number): unknown;
  get(): unknown;
}

interface Context extends Pick<ModuleMetadata, 'imports'> {
  readonly providers: Provider[];
  readonly scope?: Scope;
  prepare?(app: INestApplication): unknown;
}

@Injectable({ scope: Scope.REQUEST })
class Paging {
  @Inject(REQUEST) readonly request!: object;
  total?: number;

  constructor(@Optional() @Inject('missing') readonly missing: unknown) {}
}

const totals = <T>(token: unknown, useFactory: (context: T) => Totals): Provider => ({
  provide: 'totals',
  inject: [token as never],
  useFactory,
});

const inCls: Context = {
  imports: [ClsModule.forRoot({ middleware: { mount: true, saveRes: true } })],
  providers: [
    totals(ClsService, (cls: Cls.ClsService) => ({
      set: (total) => cls.set('total', total),
      get: () => cls.get('total'),
    })),
  ],
};

const storage = new AsyncLocalStorage<Map<string, number>>();
const inStorage: Context = {
  providers: [
    { provide: AsyncLocalStorage, useValue: storage },
    totals(AsyncLocalStorage, () => ({
      set: (total) => storage.getStore()?.set('total', total),
      get: () => storage.getStore()?.get('total'),
    })),
  ],
  prepare: (app) => app.use((_request: unknown, _response: unknown, next: () => void) => storage.run(new Map(), next)),
};

const inProvider: Context = {
  providers: [
    Paging,
    totals(Paging, (paging: Paging) => ({ set: (n) => (paging.total = n), get: () => paging.total })),
  ],
  scope: Scope.REQUEST,
};

const apps: INestApplication[] = [];

afterEach(() => Promise.all(apps.splice(0).map((app) => app.close())));

describe.each(adapters)('a cached route on %s', (_, adapter) => {
  async function start(
    { imports = [], providers, scope = Scope.DEFAULT, prepare }: Context,
    handler: (totals: Totals) => unknown,
    { hasLease = true, isInjected = true } = {},
  ) {
    @Controller('toys')
    @UseInterceptors(CacheInterceptor)
    class ToysController {
      constructor(@Inject('totals') private readonly totals: Totals) {}
      @Get() @Cached({ inputs: () => [] }) async list() {
        await handler(this.totals);
        return versioned(['tux'], { epoch: 1, sequence: 1 });
      }
    }
    const envelope = (totals?: Totals) => ({
      intercept: (_: unknown, next: CallHandler) => next.handle().pipe(map((toys) => ({ toys, total: totals?.get() }))),
    });
    const app = await NestFactory.create(
      {
        module: class Shop {},
        imports: [...imports, CoherentCacheTestingModule.forRoot(hasLease ? {} : { leaseMs: 0 })],
        controllers: [ToysController],
        providers: [
          ...providers,
          { provide: APP_INTERCEPTOR, scope, inject: isInjected ? ['totals'] : [], useFactory: envelope },
        ],
      },
      adapter(),
      { logger: false, forceCloseConnections: true },
    );
    apps.push(app);
    prepare?.(app);
    await app.listen(0, '127.0.0.1');
    const url = `${await app.getUrl()}/toys`;
    async function get() {
      const response = await fetch(url);
      return { body: await response.json(), how: response.headers.get('cache-status') };
    }
    return { get, counters: app.get(CoherentCache).runtime.counters };
  }

  const withTotal = { body: { toys: ['tux'], total: 42 } };

  describe.each([
    ['ClsService', inCls],
    ['AsyncLocalStorage', inStorage],
  ])('whose outer interceptor reads a value from %s', (name, context) => {
    it('gives every client the value that the handler left there, and warns once', async () => {
      const warn = jest.spyOn(Logger.prototype, 'warn').mockClear();
      const { get } = await start(context, (totals) => totals.set(42));

      expect([await get(), await get()]).toMatchObject([withTotal, withTotal]);
      expect(warn.mock.calls.filter(([text]) => String(text).includes(`"${name}.total"`))).toHaveLength(1);
    });

    it('has hits if the handler leaves nothing there', async () => {
      const { get } = await start(context, (totals) => totals.get());
      await get();

      expect((await get()).how).toContain('; hit');
    });

    it('runs a queued load in the context of the request whose handler it calls', async () => {
      const gate = createGate();
      const handler = (totals: Totals) => gate.passed.then(() => totals.set(42));
      const { get, counters } = await start(context, handler, { hasLease: false });
      const pages = Promise.all([get(), get(), get()]);
      await until(() => counters.passes === 3);

      gate.open();

      expect(await pages).toMatchObject([withTotal, withTotal, withTotal]);
    });
  });

  it('has no hits if an interceptor injects the same request-scoped provider, even indirectly', async () => {
    const { get } = await start(inProvider, (totals) => totals.set(42));

    expect([await get(), await get()]).toMatchObject([
      withTotal,
      { ...withTotal, how: 'cache; fwd=bypass; detail=inputs' },
    ]);
  });

  it('has hits if the handler changes a request-scoped provider that no interceptor injects', async () => {
    const { get } = await start(inProvider, (totals) => totals.set(42), { isInjected: false });
    await get();

    expect((await get()).how).toContain('; hit');
  });
});
