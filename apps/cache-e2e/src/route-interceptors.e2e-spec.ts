import 'reflect-metadata';

import { describe, expect, it } from '@jest/globals';
import {
  Controller,
  ForbiddenException,
  Get,
  Req,
  Scope,
  UseInterceptors,
  type NestInterceptor,
  type Type,
} from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  BehaviorSubject,
  catchError,
  concat,
  EMPTY,
  filter,
  first,
  from,
  identity,
  ignoreElements,
  interval,
  map,
  Observable,
  of,
  retry,
  Subject,
  take,
  takeUntil,
  tap,
  throwError,
  timer,
  toArray,
} from 'rxjs';

import * as library from '@quorumkit/cache';
import * as postgres from '@quorumkit/cache/postgres';
import { hasPostgres } from '@toystore/harness';
import { adapterOf, platforms } from './test-bed.js';
import { withTestBed } from './test-bed-hooks.js';
import { until, type TestBed } from './test-bed.js';

const { absent, Cached, cacheGroup, CacheInterceptor, CoherentCache, CoherentCacheModule } = library;
type Interceptors = Parameters<typeof UseInterceptors>;
type Request = {
  params: { name: string };
  headers: Record<string, unknown>;
  total?: number;
  paging: { total?: number };
};
type Handler = (request: Request) => unknown;
type Operator = (values: Observable<unknown>) => Observable<unknown>;

const forbidden = throwError(() => new ForbiddenException());

const collecting = (operator: Operator): NestInterceptor => ({
  intercept: (_, next) => next.handle().pipe(operator, toArray()),
});

const changing = (change: (request: Request) => unknown): NestInterceptor => ({
  intercept: (context, next) => (change(context.switchToHttp().getRequest()), next.handle()),
});

class ByRole implements NestInterceptor {
  intercept: NestInterceptor['intercept'] = (context, next) => {
    const { authorization } = context.switchToHttp().getRequest().headers;
    if (authorization === 'banned') throw new ForbiddenException();
    return next.handle().pipe(tap((toy) => authorization === 'admin' || delete toy?.cost));
  };
}

function toys({
  onClass = [ByRole] as Interceptors,
  onMethod = [] as Interceptors,
  scope = Scope.DEFAULT,
  options = {} as library.CachedOptions,
  handler = (() => ({ cost: 4 })) as Handler,
} = {}): Type {
  @Controller({ path: 'toys', scope })
  @UseInterceptors(...onClass)
  class Toys {
    @Get(':name') @UseInterceptors(...onMethod) @Cached({ public: true, inputs: () => [], ...options }) find(
      @Req() request: never,
    ) {
      return handler(request);
    }
  }
  return Toys;
}

(hasPostgres ? describe : describe.skip)('the interceptors of a route whose cache follows PostgreSQL', () => {
  let bed: TestBed;
  withTestBed((opened) => (bed = opened));

  describe.each(platforms)('on %s', (platform) => {
    async function start(controllers: Type[], globals: NestInterceptor[] = []) {
      const database = postgres.followPostgres(bed.url, { tables: 'all', install: true });
      const root = {
        module: class Root {},
        imports: [CoherentCacheModule.forRoot({ database, metrics: false })],
        controllers,
      };
      const warnings: string[] = [];
      const warn = (line: string) => void warnings.push(line);
      const options = { logger: { log: () => undefined, warn, error: warn } };
      const app = await NestFactory.create(root, adapterOf(platform), options);
      bed.onClose(() => app.close());
      await app.useGlobalInterceptors(...globals).listen(0, '127.0.0.1');
      const url = await app.getUrl();
      const get = async (authorization = 'admin', path = 'toys/tux') => {
        const response = await fetch(`${url}/${path}`, { headers: { authorization } });
        const body = await response.text();
        return `${response.ok ? body : response.status}${/; hit/.test(response.headers.get('cache-status') ?? '') ? ' hit' : ''}`;
      };
      const warm = (path?: string) => until(async () => (await get('admin', path)).endsWith('hit'));
      return { url, get, warm, warnings, cache: app.get(CoherentCache) };
    }

    it.each<[string, Parameters<typeof toys>[0]]>([
      ['the controller', {}],
      ['the handler', { onClass: [], onMethod: [ByRole] }],
      ['a controller that binds the cache before them', { onClass: [CacheInterceptor, ByRole] }],
      ['a request-scoped controller', { scope: Scope.REQUEST }],
      ['a route with a key', { options: { key: () => 'toys/tux', tables: [] } }],
    ])('run on hits if they belong to %s, in each application', async (_, setup) => {
      const controller = toys(setup);

      for (const { get, warm, warnings } of [await start([controller]), await start([controller])]) {
        await warm();

        expect([await get('guest'), await get(), await get('banned')]).toEqual(['{} hit', '{"cost":4} hit', '403']);
        expect(warnings).toEqual([]);
      }
    });

    it('run on hits in a controller that inherits the handler from one without interceptors', async () => {
      const Plain = toys({ onClass: [], options: { key: () => 'toys/tux' } });
      @Controller('shop')
      @UseInterceptors(ByRole)
      class Shop extends Plain {}
      const { get, warm } = await start([Plain, Shop]);

      await Promise.all([warm(), warm('shop/tux')]);

      expect([await get('guest', 'shop/tux'), await get('guest')]).toEqual(['{} hit', '{"cost":4} hit']);
    });

    it('run for each request that shares a load', async () => {
      const handler = () => until(() => shop.cache.stats().collapsed > 0).then(() => ({ cost: 4 }));
      const shop = await start([toys({ handler })]);

      expect(await Promise.all([shop.get('guest'), shop.get()])).toEqual(['{}', '{"cost":4}']);
    });

    it.each(['a group before', 'a group after', 'a key', 'a table'])('make the entry depend on %s', async (input) => {
      let version = 1;
      const naming: NestInterceptor = {
        async intercept(_, next) {
          shop.cache.dependsOn('a group before');
          await shop.cache.wrap('makers/7', () => 'Acme', { tables: [] });
          await bed.read('select name from users');
          return next.handle().pipe(tap(() => shop.cache.dependsOn('a group after')));
        },
      };
      const handler = () => bed.read('select price from toys').then(() => version);
      const shop = await start([toys({ onClass: [naming], handler })]);
      await shop.warm();

      version = 2;
      if (input === 'a table') await bed.sql("update users set name = 'Bob'");
      else shop.cache.invalidate(input === 'a key' ? 'makers/7' : cacheGroup(input));

      expect(await shop.get()).toBe('2');
    });

    it('may leave a value on the request that the option inputs returns', async () => {
      const counting: NestInterceptor = {
        intercept(context, next) {
          const request = context.switchToHttp().getRequest();
          request.total = request.headers.authorization === 'admin' ? 2 : 1;
          return next.handle();
        },
      };
      const options = { inputs: (request: object) => (request as Request).total };
      const controller = toys({ onClass: [counting], options, handler: ({ total }) => total });
      const { get, warm, warnings } = await start([controller], [{ intercept: (_, next) => next.handle() }]);
      await warm();

      expect([await get('guest'), await get('guest'), await get(), warnings]).toEqual(['1', '1 hit', '2 hit', []]);
    });

    it.each<[string, library.CachedOptions, Parameters<library.CoherentCache['invalidate']>[0]]>([
      ['the default key', {}, 'toys/tux'],
      ['key', { key: ({ name }) => `items/${name}` }, 'items/tux'],
      ['groups', { groups: ({ name }) => [`toy-${name}`] }, cacheGroup('toy-tux')],
    ])('may convert a parameter that %s reads', async (_, options, target) => {
      const parsing = changing(({ params }) => Object.assign(params, { name: { id: params.name } }));
      const { get, warm, cache } = await start([
        toys({ onClass: [parsing], options, handler: ({ params }) => params.name }),
      ]);
      await warm();

      expect(await get('admin', 'toys/fox')).toBe('{"id":"fox"}');
      cache.invalidate(target);
      expect(await get()).toBe('{"id":"tux"}');
    });

    it('may select an entry with a header', async () => {
      const naming = changing(({ headers }) => (headers['x-role'] = headers['authorization']));
      const { get, warm, cache } = await start([
        toys({ onClass: [naming], handler: ({ headers }) => headers['x-role'] }),
      ]);
      await warm();

      expect([await get('guest'), await get('guest'), await get()]).toEqual(['guest', 'guest hit', 'admin hit']);
      cache.invalidate('toys/tux');
      expect(await get('guest')).toBe('guest');
    });

    it.each<[string, Handler]>([
      ['of', () => of(1)],
      ['a promise', () => from(bed.read('select price from toys').then(() => 1))],
      ['an async method', async () => timer(1).pipe(map(() => 1))],
      ['first', () => new BehaviorSubject(1).pipe(first())],
    ])('receive the only value of an observable from %s on hits', async (_, handler) => {
      const { get, warm, warnings } = await start([toys({ onClass: [collecting(identity)], handler })]);

      expect([await get(), await warm().then(() => get()), warnings]).toEqual(['[1]', '[1] hit', []]);
    });

    it.each<[string, Observable<unknown>, Operator, string]>([
      ['is empty', EMPTY, identity, '[]'],
      ['has several values', of(1, 2, 3), identity, '[1,2,3]'],
      ['completes later', concat(of(1), timer(1).pipe(ignoreElements())), identity, '[1]'],
      ['stays open', new BehaviorSubject(1), first(), '[1]'],
      ['is endless', interval(1), take(3), '[0,1,2]'],
      ['fails after a value', concat(of(1), forbidden), catchError(() => of(0)), '[1,0]'],
      ['fails later', concat(of(1), timer(1), forbidden), identity, '403'],
      ['has versions', of(library.versioned(1, undefined), library.versioned(2, undefined)), identity, '[1,2]'],
      ['ends with an absence', of(1, absent()), identity, '404'],
    ])('receive an observable that %s as without the cache', async (_, values, operator, expected) => {
      let [open, emitted] = [0, 0];
      const handler = () =>
        values.pipe(tap({ subscribe: () => open++, next: () => emitted++, finalize: () => open-- }));
      const { get, warnings } = await start([toys({ onClass: [collecting(operator)], handler })]);

      const bodies = [await get(), ...(await Promise.all([get(), get(), get()]))];

      expect([bodies, open]).toEqual([Array(4).fill(expected), 0]);
      expect(emitted).toBeLessThanOrEqual(4 * 3);
      expect(warnings).toEqual([expect.stringContaining('did not complete immediately after one value')]);
    });

    it.each<[string, number, Operator]>([
      ['end early', 1e6, take(3)],
      ['read to its end', 20_000, filter((value) => Number(value) < 3)],
    ])('receive a long synchronous observable that they %s from its start', async (_, length, operator) => {
      let emitted = 0;
      function* numbers() {
        for (let value = 0; value < length; value++) yield (emitted++, value);
      }
      const { get } = await start([toys({ onClass: [collecting(operator)], handler: () => from(numbers()) })]);

      expect([await get(), await get()]).toEqual(['[0,1,2]', '[0,1,2]']);
      expect(emitted).toBeLessThan(100_000);
    });

    it('do not wait for one another after a stream, until the handler returns one value again', async () => {
      const upstream = new Subject<number>();
      let [values, subscriptions] = [of(1, 2) as Observable<number>, 0];
      const { url, get, warm, cache } = await start([toys({ onClass: [collecting(first())], handler: () => values })]);
      await get();
      values = upstream.pipe(tap({ subscribe: () => subscriptions++ }));
      const responses = Promise.all([get(), fetch(`${url}/toys/tux`)]);
      await until(() => subscriptions + cache.stats().collapsed === 2);

      upstream.next(3);
      upstream.complete();

      const [body, other] = await responses;
      expect([body, await other.text()]).toEqual(['[3]', '[3]']);
      expect([subscriptions, cache.stats().collapsed]).toEqual([2, 0]);
      values = of(4);
      await warm();
    });

    it('cancel the handler if they give up, and a request that waited for it runs its own', async () => {
      const [deadline, upstream] = [new Subject<void>(), new Subject<number>()];
      let requests = 0;
      const impatient = collecting((values) => (requests++ === 0 ? values.pipe(takeUntil(deadline)) : values));
      const handler: Handler = ({ headers }) => (headers['authorization'] === 'guest' ? upstream : of(1));
      const { get, warm, cache, warnings } = await start([toys({ onClass: [impatient], handler })]);
      const abandoned = get('guest');
      await until(() => upstream.observed);
      const waiting = get();
      await until(() => cache.stats().collapsed > 0);

      deadline.next();

      expect([await abandoned, await waiting, upstream.observed, warnings]).toEqual(['[]', '[1]', false, []]);
      await warm();
    });

    it.each([false, true])(
      'prevent caching only if the handler fills in an object on the request (global: %s)',
      async (isGlobal) => {
        const paging = [changing((request) => (request.paging = {}))];
        const handler: Handler = ({ params, paging }) => (params.name === 'tux' ? 1 : (paging.total = 3));
        const { get, warm, warnings } = await start(
          [toys({ onClass: isGlobal ? [ByRole] : paging, handler })],
          isGlobal ? paging : [],
        );
        await warm();

        expect([await get('admin', 'toys/all'), await get('admin', 'toys/all')]).toEqual(['3', '3']);
        expect(warnings).toEqual([expect.stringContaining('request.paging.total')]);
      },
    );

    it('prevent caching if they read the clock before the handler, unlike a global interceptor', async () => {
      const clock: NestInterceptor = { intercept: (_, next) => bed.read('select now()').then(() => next.handle()) };
      await (await start([toys()], [clock])).warm();
      const own = await start([toys({ onClass: [clock] })]);

      await own.get();

      expect([await own.get(), own.warnings]).toEqual(['{"cost":4}', [expect.stringContaining('ttlMs')]]);
    });

    it.each([
      ['x-trace', '1', 'no-cache', 'hit'],
      ['expires', 'Fri, 01 Jan 2100 00:00:00 GMT', null, 'hit'],
      ['cache-control', 'max-age=30', 'max-age=30', 'hit'],
      ['cache-control', 'no-store', 'no-store', 'fwd=bypass'],
      ['set-cookie', 'cart=1', 'private, no-cache', 'fwd=bypass'],
    ])('may add a missing %s: %s after the handler', async (name, value, cacheControl, status) => {
      const adding: NestInterceptor = {
        intercept(context, next) {
          const response = context.switchToHttp().getResponse();
          return next.handle().pipe(tap(() => response.getHeader(name) ?? response.header(name, value)));
        },
      };
      const { url, get } = await start([toys({ onClass: [adding] })]);
      await get();

      const response = await fetch(`${url}/toys/tux`);

      expect([await response.text(), response.headers.get('cache-control')]).toEqual(['{"cost":4}', cacheControl]);
      expect(response.headers.get('cache-status')).toContain(status);
    });

    it('pass an absence on as 404, also in the retry of a global interceptor', async () => {
      let failures = 1;
      const flaky: NestInterceptor = {
        intercept: (_, next) =>
          failures-- > 0 ? Promise.reject(new Error()) : next.handle().pipe(map((data) => ({ data }))),
      };
      const retrying: NestInterceptor = {
        intercept: (_, next) => (failures > 0 ? next.handle().pipe(retry(1)) : next.handle()),
      };
      const { get, warm } = await start([toys({ onClass: [flaky], handler: () => absent() })], [retrying]);

      expect([await get(), await warm().then(() => get())]).toEqual(['404', '404 hit']);
    });

    it.each<library.CachedOptions>([{}, { key: ({ name }) => `toys/${name}`, ignoreHeaders: ['*'] }])(
      "may continue one request in another's async context, with %j",
      async (options) => {
        const queue: (() => void)[] = [];
        const inPairs: NestInterceptor = {
          intercept: (_, next) =>
            new Observable((subscriber) => {
              if (queue.push(() => next.handle().subscribe(subscriber)) === 2) for (const run of queue.splice(0)) run();
            }),
        };
        const { get, cache } = await start([
          toys({ onClass: [inPairs], options, handler: ({ params }) => params.name }),
        ]);
        const readBoth = () => Promise.all([get('admin', 'toys/tux'), get('admin', 'toys/fox')]);

        expect([...(await readBoth()), ...(await readBoth())]).toEqual(['tux', 'fox', 'tux hit', 'fox hit']);
        cache.invalidate('toys/tux');
        expect(await readBoth()).toEqual(['tux', 'fox hit']);
      },
    );

    it.each<[string, Parameters<typeof toys>[0]]>([
      ['has private state', { handler: () => ({ cost: new WeakMap() }) }],
      ['"request.total" changed', { handler: (request) => ({ cost: (request.total = 4) }) }],
    ])('receive an uncached result after the one warning "%s"', async (problem, setup) => {
      const { get, warnings } = await start([toys(setup)]);

      expect([await get('guest'), await get('guest')]).toEqual(['{}', '{}']);
      expect(warnings).toEqual([expect.stringContaining(problem)]);
    });
  });
});
