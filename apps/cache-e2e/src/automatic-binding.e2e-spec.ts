import 'reflect-metadata';

import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import {
  Controller,
  Get,
  Module,
  Scope,
  UseInterceptors,
  type INestApplication,
  type ModuleMetadata,
  type NestInterceptor,
  type Type,
} from '@nestjs/common';
import { APP_INTERCEPTOR, NestFactory } from '@nestjs/core';
import { createObserveModule } from '@nestjs/observe';
import { hasPostgres, startPostgres, type TestServer } from '@quorumkit/leader/internal/testing';
import { map } from 'rxjs';

import { Cached, CacheInterceptor, CoherentCacheModule } from '@quorumkit/cache';
import { followPostgres } from '@quorumkit/cache/postgres';
import { adapterOf, platforms } from './test-bed.js';

/**
 * Creates an interceptor that appends its name and call count to the response. The response then shows the order of the
 * interceptors, and whether this one ran on a cache hit.
 */
function signing(name: string): NestInterceptor {
  let calls = 0;
  return { intercept: (_, next) => next.handle().pipe(map((steps: string[]) => [...steps, `${name} ${++calls}`])) };
}

function isCalledThroughInterceptors(): boolean {
  return /transformDeferred/.test(new Error().stack ?? '');
}

function shopController({ scope = Scope.DEFAULT, interceptors = [] as NestInterceptor[] } = {}): Type {
  let calls = 0;
  @Controller({ scope })
  @UseInterceptors(...interceptors)
  class Shop {
    @Get('marked') @Cached() marked() {
      return [`handler ${++calls}`];
    }
    @Get('inner') @UseInterceptors(signing('method')) @Cached() inner() {
      return [];
    }
    @Get('explicit') @UseInterceptors(signing('method'), CacheInterceptor) @Cached() explicit() {
      return [`handler ${++calls}`];
    }
    @Get('open') @UseInterceptors(signing('method')) @Cached({ public: true }) open() {
      return [`handler ${++calls}`];
    }
    @Get('unmarked') unmarked() {
      return isCalledThroughInterceptors();
    }
    @Get('intercepted') @UseInterceptors({ intercept: (_, next) => next.handle() }) intercepted() {
      return isCalledThroughInterceptors();
    }
  }
  return Shop;
}

(hasPostgres ? describe : describe.skip)('the automatic binding of CacheInterceptor to @Cached routes', () => {
  const apps: INestApplication[] = [];
  let server: TestServer;

  beforeAll(async () => {
    server = await startPostgres({ settings: ['fsync=off'] });
  });
  afterEach(async () => {
    for (const app of apps.splice(0)) await app.close();
  });
  afterAll(() => server?.dispose());

  describe.each(platforms)('on %s', (platform) => {
    async function start(
      metadata: ModuleMetadata,
      early?: (app: INestApplication) => unknown,
    ): Promise<(path: string) => Promise<unknown>> {
      const database = followPostgres(server.url, { tables: 'all', install: true });
      @Module({ imports: [CoherentCacheModule.forRoot({ database, metrics: false })], ...metadata })
      class Root {}
      // Only ObserveModule sends telemetry, and no application here imports it.
      const instrumented = early && { instrument: createObserveModule().ObserveInstrument };
      const app = await NestFactory.create(Root, adapterOf(platform), { logger: false, ...instrumented });
      apps.push(app);
      early?.(app);
      await app.listen(0, '127.0.0.1');
      const url = await app.getUrl();
      return async (path) => (await fetch(`${url}/${path}`)).json();
    }

    it.each([
      ['a singleton controller', Scope.DEFAULT, Scope.DEFAULT],
      ['a request-scoped controller', Scope.REQUEST, Scope.DEFAULT],
      ['a request-scoped global interceptor', Scope.DEFAULT, Scope.REQUEST],
    ])(
      'runs the cache after global interceptors and before controller and handler interceptors, with %s',
      async (_, scope, globalScope) => {
        const global = signing('global');
        const providers = [{ provide: APP_INTERCEPTOR, scope: globalScope, useFactory: () => global }];
        const controllers = [shopController({ scope, interceptors: [signing('class')] })];
        const get = await start({ controllers, providers });

        await get('inner');

        expect(await get('inner')).toEqual(['method 1', 'class 1', 'global 2']);
      },
    );

    it("runs the cache before a handler's interceptors when the controller has no interceptors", async () => {
      const get = await start({ controllers: [shopController()] });

      expect([await get('inner'), await get('inner')]).toEqual([['method 1'], ['method 1']]);
    });

    it.each<[string, string, string[], unknown]>([
      ['a route', 'inner', [], ['method 1']],
      ["a route with its controller's interceptor", 'inner', ['class'], ['method 1', 'class 1']],
      ['a public route', 'open', [], ['handler 2', 'method 2']],
      ["a public route with its controller's interceptor", 'open', ['class'], ['handler 2', 'method 2', 'class 2']],
    ])('caches %s whose method was called through a proxy before listen()', async (_, path, names, expected) => {
      const Shop = shopController({ interceptors: names.map(signing) });
      const get = await start({ controllers: [Shop] }, (app) => app.get<Record<string, () => unknown>>(Shop)[path]?.());

      await get(path);

      expect(await get(path)).toEqual(expected);
    });

    it("runs a wrapper that replaces a public route's method on the instance for every request", async () => {
      let calls = 0;
      @Controller()
      class Wrapped {
        constructor() {
          const method = this.open;
          this.open = () => [...method(), `wrapper ${++calls}`];
          for (const key of Reflect.getMetadataKeys(method))
            Reflect.defineMetadata(key, Reflect.getMetadata(key, method), this.open);
        }
        @Get('open') @Cached({ public: true }) open() {
          return ['handler'];
        }
      }
      const get = await start({ controllers: [Wrapped] });

      await get('open');

      expect(await get('open')).toEqual(['handler', 'wrapper 2']);
    });

    it('keeps the position of a CacheInterceptor that a handler lists explicitly in @UseInterceptors', async () => {
      const get = await start({ controllers: [shopController({ interceptors: [signing('class')] })] });

      await get('explicit');

      expect(await get('explicit')).toEqual(['handler 1', 'method 2', 'class 2']);
    });

    it('adds no interceptor to a route without @Cached', async () => {
      const get = await start({ controllers: [shopController()] });

      expect([await get('unmarked'), await get('intercepted')]).toEqual([false, true]);
    });

    it.each([Scope.DEFAULT, Scope.REQUEST])(
      'gives each Nest application its own cache, even if the applications share a controller class (injection scope %d)',
      async (scope) => {
        const controllers = [shopController({ scope })];
        const [first, second] = await Promise.all([start({ controllers }), start({ controllers })]);
        const later = await start({ controllers });
        const withoutDatabase = await start({
          controllers,
          imports: [CoherentCacheModule.forRoot({ metrics: false })],
        });

        const responses: unknown[] = [];
        for (const get of [first, second, later, withoutDatabase])
          responses.push(await get('marked'), await get('marked'));

        expect(responses).toEqual([1, 1, 2, 2, 3, 3, 4, 5].map((calls) => [`handler ${calls}`]));
      },
    );
  });
});
