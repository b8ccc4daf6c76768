import 'reflect-metadata';

import { AsyncLocalStorage } from 'node:async_hooks';
import { setTimeout as sleep } from 'node:timers/promises';

import { describe, expect, it } from '@jest/globals';
import {
  BadGatewayException,
  createParamDecorator,
  ForbiddenException,
  Header,
  HttpCode,
  NotFoundException,
  Query,
  Req,
  UseGuards,
  UseInterceptors,
  type ExecutionContext,
  type NestInterceptor,
  type Type,
} from '@nestjs/common';
import { APP_INTERCEPTOR, HttpAdapterHost, Reflector } from '@nestjs/core';
import { BehaviorSubject, catchError, firstValueFrom, map, of, retry, take, throwError, timer, toArray } from 'rxjs';
import { until } from '@toystore/harness';

import { after, before, isHit, oneRoute, requestOf } from '../../test/one-route.js';
import { adapters, routeApplication } from '../../test/route-application.js';
import { cacheGroup } from '../core/cache-key.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { absent, versioned } from '../serving/loaded.js';
import { createGate } from '../testing/gate.js';
import { CacheInterceptor } from './cache.interceptor.js';
import { Cached, type CachedOptions } from './cached.decorator.js';

const followedBy = (later: NestInterceptor, options?: CachedOptions) => [
  UseInterceptors(CacheInterceptor, later),
  Cached(options),
];
const setHeader = (context: ExecutionContext, name: string, value: string): void =>
  void context.switchToHttp().getResponse().header(name, value);

describe.each(adapters)('a request for a cached route on %s', (_, adapter) => {
  const start = routeApplication(adapter);
  const toy = async () => ({ name: 'tux', cost: 4 });

  type Binding = (step: NestInterceptor, options: CachedOptions) => { controllers: Type[]; providers?: never[] };
  const globally = (...steps: object[]) => steps.map((step) => ({ provide: APP_INTERCEPTOR, ...step }) as never);
  const bindings: [string, Binding][] = [
    [
      'after it',
      (step, options) => ({ controllers: [oneRoute([UseInterceptors(step, CacheInterceptor), Cached(options)], toy)] }),
    ],
    ['before it', (step, options) => ({ controllers: [oneRoute(followedBy(step, options), toy)] })],
    [
      'on both sides of it',
      (step, options) => ({
        controllers: [oneRoute([UseInterceptors(CacheInterceptor, step, CacheInterceptor), Cached(options)], toy)],
      }),
    ],
    [
      'to the controller',
      (step, options) => ({
        controllers: [
          oneRoute([UseInterceptors(step), Cached(options)], toy, { onClass: [UseInterceptors(CacheInterceptor)] }),
        ],
      }),
    ],
    [
      'globally',
      (step, options) => ({
        controllers: [oneRoute([Cached(options)], toy)],
        providers: globally({ useClass: CacheInterceptor }, { useValue: step }),
      }),
    ],
  ];

  describe.each(bindings)('with an interceptor, and the cache bound %s', (_, bind) => {
    it('is rejected once the interceptor rejects it', async () => {
      let isAllowed = true;
      const check = before(() => isAllowed || Promise.reject(new ForbiddenException()));
      const { get } = await start(bind(check, {}));
      await get('/toys');
      expect(isHit(await get('/toys'))).toBe(true);

      isAllowed = false;

      expect((await get('/toys')).status).toBe(403);
    });

    it.each([
      ['ann', 'guest'],
      ['guest', 'ann'],
    ])('shows a field only to the user if %s comes before %s', async (...callers) => {
      const hide = after(({ name, cost }, context) =>
        requestOf(context).headers.authorization ? { name, cost } : { name },
      );
      const { get, cache, warnings } = await start(bind(hide, { public: true }));

      for (const caller of callers) {
        const { body } = await get('/toys', caller === 'ann' ? { authorization: caller } : {});
        expect(body.includes('cost')).toBe(caller === 'ann');
      }
      expect([cache.stats().hits, warnings]).toEqual([1, []]);
    });

    it("sends each visitor the interceptor's own header", async () => {
      let visitors = 0;
      const { get } = await start(
        bind(
          before((context) => setHeader(context, 'x-visitor', `${++visitors}`)),
          {},
        ),
      );
      await get('/toys');

      const second = await get('/toys');

      expect([second.headers['x-visitor'], isHit(second)]).toEqual(['2', true]);
    });
  });

  type Checked = (check: () => true) => Type;
  const cached = () => [UseInterceptors(CacheInterceptor), Cached()];

  it.each<[string, Checked]>([
    ['a guard', (check) => oneRoute([UseGuards({ canActivate: check }), ...cached()], toy)],
    ['a pipe', (check) => oneRoute(cached(), toy, { parameters: [Query('token', { transform: check })] })],
    ['a parameter decorator', (check) => oneRoute(cached(), toy, { parameters: [createParamDecorator(check)()] })],
    [
      "a wrapper on the controller's instance",
      (check) => {
        class Toys {
          constructor() {
            const method = Reflect.get(this, 'find') as typeof toy;
            const find = () => (check(), method.call(this).then((result) => result));
            for (const key of Reflect.getMetadataKeys(method))
              Reflect.defineMetadata(key, Reflect.getMetadata(key, method), find);
            Object.assign(this, { find });
          }
        }
        return oneRoute(cached(), toy, { type: Toys });
      },
    ],
  ])('runs %s exactly once, also on a hit', async (_, controller) => {
    let checks = 0;
    const check = (): true => {
      if (++checks === 3) throw new ForbiddenException();
      return true;
    };
    const { get } = await start({ controllers: [controller(check)] });

    const responses = [await get('/toys'), await get('/toys'), await get('/toys'), await get('/toys')];

    expect(responses.map((each) => (isHit(each) ? 'hit' : each.status))).toEqual([200, 'hit', 403, 'hit']);
    expect(checks).toBe(4);
  });

  it('keeps @Header and @HttpCode on a hit', async () => {
    const { get } = await start({
      controllers: [oneRoute([Header('x-shop', 'toys'), HttpCode(203), ...cached()], toy)],
    });
    await get('/toys');

    const hit = await get('/toys');

    expect([hit.status, hit.headers['x-shop'], isHit(hit)]).toEqual([203, 'toys', true]);
  });

  describe('whose later interceptor marks the response', () => {
    const marks: [string, string, CachedOptions, number][] = [
      ['set-cookie', 'cart=1', { storeHeaders: ['set-cookie'] }, 2],
      ['cache-control', 'no-store', { storeHeaders: ['cache-control'] }, 2],
      ['cache-control', 'private', {}, 2],
      ['vary', 'user-agent', {}, 2],
      ['vary', '*', {}, 2],
      ['cache-control', 'private', { scope: 'private', user: () => 'ann' }, 1],
      ['cache-control', 'max-age=5', {}, 1],
    ];

    describe.each([
      ['before', before],
      ['after', (step: (context: ExecutionContext) => void) => after((result, context) => (step(context), result))],
    ])('%s the method', (_, at) => {
      it.each(marks)(
        'with %s: %s and %j gives two concurrent requests %i results',
        async (name, value, options, count) => {
          const gate = createGate();
          let loads = 0;
          const marking = at((context) => setHeader(context, name, value));
          const controller = oneRoute(followedBy(marking, options), async () => gate.passed.then(() => ++loads));
          const { get, cache } = await start({ controllers: [controller] });
          const responses = Promise.all([get('/toys'), get('/toys')]);
          await until(() => cache.stats().collapsed > 0);

          gate.open();

          expect(new Set((await responses).map(({ body }) => body)).size).toBe(count);
          expect(cache.stats().keys.length + cache.stats().privateEntries).toBe(count === 1 ? 1 : 0);
        },
      );
    });

    it('differs from one whose middleware does that', async () => {
      const { get } = await start({ controllers: [oneRoute(cached(), toy)] }, (app) =>
        app.use((_: unknown, response: { setHeader(name: string, value: string): void }, next: () => void) => {
          response.setHeader('set-cookie', 'visitor=1');
          response.setHeader('cache-control', 'no-store');
          next();
        }),
      );
      await get('/toys');

      expect(isHit(await get('/toys'))).toBe(true);
    });
  });

  it('does not describe the entry to a caller whom a later interceptor rejects', async () => {
    const check = after((result, context) => {
      if (requestOf(context).headers.authorization !== 'ann') throw new NotFoundException();
      return result;
    });
    const route = oneRoute(followedBy(check, { public: true, groups: ['ann'] }), toy);
    const { get } = await start({ controllers: [route], cache: { groupsHeader: true } });
    await get('/toys', { authorization: 'ann' });

    const { status, headers } = await get('/toys', { authorization: 'bob' });

    expect(status).toBe(404);
    expect([headers['cache-groups'], headers['cache-status'], headers.age]).toEqual([undefined, undefined, undefined]);
  });

  describe('whose later interceptor gives the method an instance of a class', () => {
    class Page {
      total?: number;
      _reads = 0;
    }
    const envelope: NestInterceptor = {
      intercept(context, next) {
        const { page } = Object.assign(requestOf(context), { page: new Page() });
        return next.handle().pipe(map((toys: unknown) => ({ toys, total: page.total })));
      },
    };
    const routeThat = (change: (page: Page) => unknown): Type =>
      oneRoute(
        followedBy(envelope, { inputs: () => [] }),
        async ({ page }: { page: Page }) => (change(page), ['tux']),
        {
          parameters: [Req()],
        },
      );

    it('receives the value that the method leaves in a field', async () => {
      const { get, warnings } = await start({ controllers: [routeThat((page) => (page.total = 7))] });
      await get('/toys');

      expect(JSON.parse((await get('/toys')).body)).toEqual({ toys: ['tux'], total: 7 });
      expect(warnings).toEqual([expect.stringContaining('"request.page.total"')]);
    });

    it('is a hit if the method changes only an internal field', async () => {
      const { get } = await start({ controllers: [routeThat((page) => page._reads++)] });
      await get('/toys');

      expect(isHit(await get('/toys'))).toBe(true);
    });
  });

  it('logs the remedy if the application has constructed the interceptor itself', async () => {
    const { get, warnings } = await start({ controllers: [oneRoute([Cached()], toy)] }, (app) =>
      app.useGlobalInterceptors(
        new CacheInterceptor(app.get(CoherentCache), app.get(HttpAdapterHost), app.get(Reflector)),
      ),
    );

    await get('/toys');

    expect(warnings.join()).toContain('app.get(CacheInterceptor)');
  });

  it('stores nothing if a later interceptor rejects the result', async () => {
    const reject = after(() => {
      throw new ForbiddenException();
    });
    const { get, cache } = await start({ controllers: [oneRoute(followedBy(reject), toy)] });

    expect([(await get('/toys')).status, cache.stats().keys]).toEqual([403, []]);
  });

  it.each([
    ['a key that a later interceptor has read', 'settings/shop'],
    ['a group that it names before the method', cacheGroup('before')],
    ['a group that it names after the result', cacheGroup('after')],
  ])('depends on %s', async (_, key) => {
    const naming: NestInterceptor = {
      async intercept(_, next) {
        await shop.cache.wrap('settings/shop', () => 'EUR');
        shop.cache.dependsOn('before');
        return next.handle().pipe(map((result) => (shop.cache.dependsOn('after'), result)));
      },
    };
    const shop = await start({ controllers: [oneRoute(followedBy(naming), toy)] });
    const hits = async () => [isHit(await shop.get('/toys')), isHit(await shop.get('/toys'))];
    expect(await hits()).toEqual([false, true]);

    shop.cache.invalidate(key);

    expect(await hits()).toEqual([false, true]);
  });

  it('stores nothing if a group that is named after the result was invalidated during the load', async () => {
    const naming = after((result) => (shop.cache.dependsOn('makers'), result));
    const method = async () => (shop.cache.invalidate(cacheGroup('makers')), []);
    const shop = await start({ controllers: [oneRoute(followedBy(naming), method)] });

    await shop.get('/toys');

    expect(shop.cache.stats().keys).toEqual([]);
  });

  it('calls the method again, in the context of the request, when a later interceptor retries', async () => {
    const tenants = new AsyncLocalStorage<string>();
    let calls = 0;
    const retrying: NestInterceptor = {
      intercept: (_, next) => tenants.run('acme', () => next.handle().pipe(retry(1))),
    };
    const method = async () =>
      ++calls === 1 ? Promise.reject(new Error('down')) : versioned([tenants.getStore()], undefined);
    const { get, cache } = await start({ controllers: [oneRoute(followedBy(retrying), method)] });

    expect([(await get('/toys')).body, cache.stats().keys]).toEqual(['["acme"]', []]);
  });

  it('caches an absence that a later interceptor for errors does not see', async () => {
    const mapping: NestInterceptor = {
      intercept: (_, next) => next.handle().pipe(catchError(() => throwError(() => new BadGatewayException()))),
    };
    const { get } = await start({ controllers: [oneRoute(followedBy(mapping), async () => absent())] });

    const [miss, hit] = [await get('/toys'), await get('/toys')];

    expect([miss.status, hit.status, isHit(hit)]).toEqual([404, 404, true]);
  });

  it.each<[string, () => unknown, NestInterceptor['intercept'], string, boolean]>([
    [
      'one late value',
      () => timer(1).pipe(map(() => 'tux')),
      async (_, next) => of(await firstValueFrom(next.handle())),
      'tux',
      true,
    ],
    ['an endless observable', () => new BehaviorSubject('tux'), (_, next) => next.handle().pipe(take(1)), 'tux', false],
    ['several values', () => of('tux', 'fox'), (_, next) => next.handle().pipe(toArray()), '["tux","fox"]', false],
    ['no value', () => of(), (_, next) => next.handle().pipe(toArray()), '[]', false],
  ])('gives a later interceptor %s as the method emits it', async (_, method, intercept, body, hasHits) => {
    const { get, warnings } = await start({ controllers: [oneRoute(followedBy({ intercept }), method)] });

    const [first, second] = [await get('/toys'), await get('/toys')];

    expect([first.body, second.body, isHit(second)]).toEqual([body, body, hasHits]);
    expect(warnings).toEqual(hasHits ? [] : [expect.stringContaining('did not complete immediately after one value')]);
  });

  describe('whose entry has expired', () => {
    async function expired(decorators: unknown[], reload: () => unknown) {
      let loads = 0;
      const shop = await start({ controllers: [oneRoute(decorators, async () => (++loads === 1 ? 'old' : reload()))] });
      await shop.get('/toys');
      while (shop.cache.explain('toys/index').wouldServe === 'hit') await sleep(1);
      return { ...shop, loads: () => loads };
    }
    const revalidated = () => [
      UseInterceptors(CacheInterceptor),
      Cached({ ttlMs: 1, staleWhileRevalidateMs: 600_000 }),
    ];

    it('reloads it, while other requests receive the old one', async () => {
      const gate = createGate();
      const { get, loads } = await expired(revalidated(), () => gate.passed.then(() => 'new'));
      const reloading = get('/toys');
      await until(() => loads() === 2);

      const other = await get('/toys');
      gate.open();

      expect([(await reloading).body, other.body, loads()]).toEqual(['new', 'old', 2]);
    });

    it('receives the old one if that load fails', async () => {
      const { get, loads } = await expired(revalidated(), () => Promise.reject(new Error('down')));

      expect([(await get('/toys')).body, loads()]).toEqual(['old', 2]);
    });

    const notFound: NestInterceptor = {
      intercept: (_, next) => next.handle().pipe(catchError(() => throwError(() => new NotFoundException()))),
    };

    it.each<[string, Error, NestInterceptor[], number]>([
      ['any error without a later interceptor', new Error('down'), [], 200],
      ['a 5xx with one', new BadGatewayException(), [notFound], 200],
      ['no other error with one', new Error('no such row'), [notFound], 404],
    ])('lets staleIfErrorMs hide %s', async (_, error, later, status) => {
      const decorators = [UseInterceptors(CacheInterceptor, ...later), Cached({ ttlMs: 1, staleIfErrorMs: 600_000 })];
      const { get } = await expired(decorators, () => Promise.reject(error));

      expect((await get('/toys')).status).toBe(status);
    });
  });
});
