import 'reflect-metadata';

import { setImmediate } from 'node:timers/promises';

import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import {
  Controller,
  ForbiddenException,
  Get,
  Header,
  Module,
  Scope,
  SetMetadata,
  UseGuards,
  UseInterceptors,
  type CanActivate,
  type INestApplication,
  type ModuleMetadata,
  type NestInterceptor,
  type Type,
} from '@nestjs/common';
import { INTERCEPTORS_METADATA } from '@nestjs/common/constants.js';
import { APP_INTERCEPTOR, NestFactory } from '@nestjs/core';
import { createObserveModule } from '@nestjs/observe';
import { map } from 'rxjs';

import { Cached, CacheInterceptor, CoherentCacheModule } from '@quorumkit/cache';
import { followPostgres } from '@quorumkit/cache/postgres';
import { hasPostgres, startPostgres, type TestServer } from '@toystore/harness';
import { adapterOf, platforms } from './test-bed.js';

/**
 * Creates an interceptor that appends its name and call count to the response. The response then shows the order of the
 * interceptors, and whether this one ran on a cache hit.
 */
function signing(name: string): NestInterceptor {
  let calls = 0;
  return { intercept: (_, next) => next.handle().pipe(map((steps: string[]) => [...steps, `${name} ${++calls}`])) };
}

type Methods = Record<string, () => unknown>;

function decorate(holder: object, name: string, ...decorators: MethodDecorator[]): void {
  for (const decorator of decorators) decorator(holder, name, { value: Reflect.get(holder, name) });
}

/** Admits a request only if its `User-Agent`, which is not part of the key, is the role in the handler's metadata. */
const roleGuard: CanActivate = {
  canActivate: (context) =>
    context.switchToHttp().getRequest<{ headers: Record<string, string> }>().headers['user-agent'] ===
    Reflect.getMetadata('role', context.getHandler()),
};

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
      return [`handler ${++calls}`];
    }
    @Get('explicit') @UseInterceptors(signing('method'), CacheInterceptor) @Cached() explicit() {
      return [`handler ${++calls}`];
    }
    @Get('open') @UseInterceptors(signing('method')) @Cached({ public: true }) open() {
      return [`handler ${++calls}`];
    }
    @Get('plain') @Cached({ public: true }) plain() {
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
    ])('runs global, controller and handler interceptors on a hit, with %s', async (_, scope, globalScope) => {
      const global = signing('global');
      const providers = [{ provide: APP_INTERCEPTOR, scope: globalScope, useFactory: () => global }];
      const controllers = [shopController({ scope, interceptors: [signing('class')] })];
      const get = await start({ controllers, providers });

      await get('inner');

      expect(await get('inner')).toEqual(['handler 1', 'method 2', 'class 2', 'global 2']);
    });

    it.each(['handler', 'controller', 'application'])('lets an interceptor of the %s reject a hit', async (place) => {
      let [isAllowed, calls] = [true, 0];
      const check: NestInterceptor = {
        intercept: (_, next) => (isAllowed ? next.handle() : Promise.reject(new ForbiddenException())),
      };
      const on = (target: string) => (target === place ? [check] : []);
      @Controller()
      @UseInterceptors(...on('controller'))
      class Checked {
        @Get('toys') @UseInterceptors(...on('handler')) @Cached() toys() {
          return ++calls;
        }
      }
      const providers = on('application').map((useValue) => ({ provide: APP_INTERCEPTOR, useValue }));
      const get = await start({ controllers: [Checked], providers });
      expect([await get('toys'), await get('toys')]).toEqual([1, 1]);

      isAllowed = false;
      expect(await get('toys')).toMatchObject({ statusCode: 403 });

      isAllowed = true;
      expect(await get('toys')).toBe(1);
    });

    it.each<[string, string, string[], unknown]>([
      ['a route', 'inner', [], ['handler 2', 'method 2']],
      ["a route with its controller's interceptor", 'inner', ['class'], ['handler 2', 'method 2', 'class 2']],
      ['a public route', 'open', [], ['handler 2', 'method 2']],
      ["a public route with its controller's interceptor", 'open', ['class'], ['handler 2', 'method 2', 'class 2']],
    ])('caches %s whose method was called through a proxy before listen()', async (_, path, names, expected) => {
      const Shop = shopController({ interceptors: names.map(signing) });
      const get = await start({ controllers: [Shop] }, (app) => app.get<Record<string, () => unknown>>(Shop)[path]?.());

      await get(path);

      expect(await get(path)).toEqual(expected);
    });

    describe.each([true, false])('if metadata is added at startup (instrument: %s)', (isInstrumented) => {
      type Moment = 'main.ts' | 'an earlier configure()' | 'a later configure()' | 'a configure() that awaits';
      const moments: Moment[] = [
        'main.ts',
        'an earlier configure()',
        'a later configure()',
        'a configure() that awaits',
      ];

      async function startChanging(Shop: Type, moment: Moment, change: (instance: Methods) => void) {
        const changeAt = (now: Moment) => void (now === moment && change(app.get<Methods>(Shop)));
        @Module({})
        class Earlier {
          configure = () => changeAt('an earlier configure()');
        }
        @Module({})
        class Later {
          async configure() {
            changeAt('a later configure()');
            await setImmediate();
            changeAt('a configure() that awaits');
          }
        }
        const database = followPostgres(server.url, { tables: 'all', install: true });
        const cache = CoherentCacheModule.forRoot({ database, metrics: false });
        @Module({ imports: [Earlier, cache, Later], controllers: [Shop] })
        class Root {}
        const warnings: string[] = [];
        const logger = { log: () => undefined, error: () => undefined, warn: (line: string) => warnings.push(line) };
        const instrumented = isInstrumented && { instrument: createObserveModule().ObserveInstrument };
        const app = await NestFactory.create(Root, adapterOf(platform), { logger, ...instrumented });
        apps.push(app);
        changeAt('main.ts');
        await app.listen(0, '127.0.0.1');
        const url = await app.getUrl();
        async function get(path: string, role = 'guest') {
          const response = await fetch(`${url}/${path}`, { headers: { 'user-agent': role } });
          const { status, headers } = response;
          const isHit = /; ?hit/.test(headers.get('cache-status') ?? '');
          return { status, isHit, policy: headers.get('x-policy'), body: await response.json() };
        }
        return { get, warnings: warnings.filter((line) => line.includes('Shop.')) };
      }

      describe.each(moments)('in %s', (moment) => {
        it.each(['prototype', 'instance'])(
          'keeps a guard and other metadata of a method on the %s, and caches',
          async (place) => {
            const Shop = shopController();
            const paths = ['marked', 'inner', 'open'];
            const { get, warnings } = await startChanging(Shop, moment, (instance) => {
              const decorators = [UseGuards(roleGuard), SetMetadata('role', 'admin'), Header('x-policy', 'admins')];
              for (const path of paths) decorate(place === 'instance' ? instance : Shop.prototype, path, ...decorators);
            });

            for (const path of paths)
              expect([
                await get(path),
                await get(path, 'admin'),
                await get(path, 'admin'),
                await get(path),
              ]).toMatchObject([
                { status: 403 },
                { status: 200, policy: 'admins', isHit: false },
                { status: 200, policy: 'admins', isHit: true },
                { status: 403 },
              ]);
            expect(warnings).toEqual([]);
          },
        );

        it('keeps an interceptor, and runs it on a hit', async () => {
          const Shop = shopController();
          const { get } = await startChanging(Shop, moment, () =>
            decorate(Shop.prototype, 'marked', UseInterceptors(signing('added'))),
          );

          await get('marked');

          expect((await get('marked')).body).toEqual(['handler 1', 'added 2']);
        });

        it.each(['prototype', 'instance'])(
          'never skips an interceptor that is added on the %s, and warns if that costs the hits',
          async (place) => {
            const Shop = shopController();
            const { get, warnings } = await startChanging(Shop, moment, (instance) => {
              for (const path of ['open', 'plain'])
                decorate(place === 'instance' ? instance : Shop.prototype, path, UseInterceptors(signing(path)));
            });
            // The tracer's proxy then has its own list of interceptors before the cache is bound.
            const isCached = !(isInstrumented && place === 'instance' && moments.indexOf(moment) < 2);

            for (const path of ['open', 'plain']) {
              await get(path);
              expect(await get(path)).toMatchObject({ isHit: isCached, body: expect.arrayContaining([`${path} 2`]) });
            }
            expect(warnings).toEqual(isCached ? [] : Array(2).fill(expect.stringContaining('Add @UseInterceptors')));
          },
        );

        it('caches a route whose method is read after it has received an interceptor', async () => {
          const Shop = shopController();
          const { get } = await startChanging(Shop, moment, (instance) => {
            decorate(Shop.prototype, 'inner', UseInterceptors(signing('added')));
            for (const path of ['marked', 'inner']) instance[path]?.();
          });

          await Promise.all([get('marked'), get('inner')]);

          expect([await get('marked'), await get('inner')]).toMatchObject([
            { isHit: true },
            { isHit: true, body: [expect.stringContaining('handler'), 'added 2', 'method 2'] },
          ]);
        });
      });
    });

    it('caches a route whose method a lifecycle hook replaces after Nest has registered it', async () => {
      let calls = 0;
      @Controller()
      class Patched {
        @Get('open') @Cached({ public: true }) async open() {
          return [`handler ${++calls}`];
        }
        onModuleInit() {
          Patched.prototype.open = Patched.prototype.open.bind(this);
        }
      }
      const get = await start({ controllers: [Patched] });

      expect([await get('open'), await get('open')]).toEqual([['handler 1'], ['handler 1']]);
    });

    it('caches a route whose list of interceptors is frozen', async () => {
      const Shop = shopController();
      Object.freeze(Reflect.getMetadata(INTERCEPTORS_METADATA, Shop.prototype.inner));
      const get = await start({ controllers: [Shop] });

      expect([await get('inner'), await get('inner')]).toEqual([
        ['handler 1', 'method 1'],
        ['handler 1', 'method 2'],
      ]);
    });

    it.each<[string, NestInterceptor[]]>([
      ['without', []],
      ['with', [{ intercept: (_, next) => next.handle() }]],
    ])(
      "runs a wrapper that replaces a public route's method on the instance for every request, %s an interceptor",
      async (_, interceptors) => {
        let calls = 0;
        @Controller()
        class Wrapped {
          constructor() {
            const method = this.open;
            this.open = () => [...method(), `wrapper ${++calls}`];
            for (const key of Reflect.getMetadataKeys(method))
              Reflect.defineMetadata(key, Reflect.getMetadata(key, method), this.open);
          }
          @Get('open') @UseInterceptors(...interceptors) @Cached({ public: true }) open() {
            return ['handler'];
          }
        }
        const get = await start({ controllers: [Wrapped] });

        await get('open');

        expect(await get('open')).toEqual(['handler', 'wrapper 2']);
      },
    );

    it('caches a route whose handler lists CacheInterceptor explicitly in @UseInterceptors', async () => {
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
          imports: [CoherentCacheModule.forRoot({ instances: 'one', metrics: false })],
        });

        const responses: unknown[] = [];
        for (const get of [first, second, later, withoutDatabase])
          responses.push(await get('marked'), await get('marked'));

        expect(responses).toEqual([1, 1, 2, 2, 3, 3, 4, 5].map((calls) => [`handler ${calls}`]));
      },
    );
  });
});
