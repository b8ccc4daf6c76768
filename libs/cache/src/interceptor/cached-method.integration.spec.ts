import 'reflect-metadata';

import { setTimeout as sleep } from 'node:timers/promises';

import { describe, expect, it } from '@jest/globals';
import { Controller, ForbiddenException, Get, Param, UseInterceptors } from '@nestjs/common';
import { map, of, type Observable } from 'rxjs';

import { adapters, routeApplication } from '../../test/route-application.js';
import { cacheGroup } from '../core/cache-key.js';
import { absent, versioned } from '../serving/loaded.js';
import { createGate } from '../testing/gate.js';
import { CacheInterceptor } from './cache.interceptor.js';
import { Cached, type CachedOptions } from './cached.decorator.js';

type Method = (name: string) => unknown;
type Wrapper = (method: Method, name: string) => unknown;

function toysWith(wrapper: Wrapper, method: Method, options?: CachedOptions) {
  @Controller('toys')
  @UseInterceptors(CacheInterceptor)
  class Toys {}
  const wrap: MethodDecorator = (_target, _name, descriptor: PropertyDescriptor) => {
    const inner = descriptor.value as Method;
    descriptor.value = (name: string) => wrapper(inner, name);
  };
  const decorators = [Get(':name'), wrap, Cached(options) as MethodDecorator];
  Param('name')(Toys.prototype, 'find', 0);
  const descriptor = { value: method, configurable: true, writable: true };
  Object.defineProperty(Toys.prototype, 'find', Reflect.decorate(decorators, Toys.prototype, 'find', descriptor));
  return { controllers: [Toys] };
}

const listed = (value: unknown) => [value];
const afterPromise: Wrapper = (method, name) => (method(name) as Promise<unknown>).then(listed);
const piped = (result: unknown) => (result as Observable<unknown>).pipe(map(listed));

describe.each(adapters)('a route with a wrapper above @Cached on %s', (_, adapter) => {
  const start = routeApplication(adapter);
  let loads = 0;

  it.each<[string, Wrapper, Method, string, RegExp?]>([
    ['an async method', afterPromise, async () => ++loads, '[1] [1] [1]'],
    ['a versioned result', afterPromise, async () => versioned(++loads, undefined), '[1] [1] [1]'],
    ['an undeclared promise', afterPromise, () => Promise.resolve(++loads), '[1] [2] [2]'],
    ['an observable', (method, name) => piped(method(name)), () => of(++loads), '[1] [2] [2]'],
    [
      'a promised observable',
      async (method, name) => piped(await method(name)),
      async () => of(++loads),
      '[1] [1] [1]',
    ],
    [
      'a second call',
      async (method, name) => [await method(name), await method(name)],
      async () => ++loads,
      '[1,2] [1,3] [1,4]',
    ],
    [
      'a synchronous method',
      (method, name) => [method(name)],
      () => ++loads,
      '[1] [2] [3]',
      /Declare the method async/,
    ],
    ['another argument', (method) => afterPromise(method, 'fox'), async () => ++loads, '[1] [1] [1]'],
  ])(
    'gives the wrapper the result that it expects of %s',
    async (_form, wrapper, method, expected, warning = undefined) => {
      loads = 0;
      const { get, warnings } = await start(toysWith(wrapper, method));

      const responses = [await get('/toys/tux'), await get('/toys/tux'), await get('/toys/tux')];

      expect(responses.map(({ body }) => body).join(' ')).toBe(expected);
      expect(warnings).toEqual(warning ? [expect.stringMatching(warning)] : []);
    },
  );

  it('reloads an expired entry only while the wrapper runs', async () => {
    loads = 0;
    const { get, cache } = await start(
      toysWith(afterPromise, async () => ++loads, { ttlMs: 1, staleWhileRevalidateMs: 60_000 }),
    );
    await get('/toys/tux');
    while (cache.explain('toys/tux').wouldServe === 'hit') await sleep(1);

    expect((await get('/toys/tux')).body).toBe('[2]');
  });

  it.each([
    ['a group that the wrapper names first', cacheGroup('before')],
    ['a group that the wrapper names afterwards', cacheGroup('after')],
    ['a key that a pipe reads', 'makers/7'],
  ])('depends on %s', async (_what, key) => {
    const naming: Wrapper = (method, name) => {
      shop.cache.dependsOn('before');
      return (method(name) as Promise<unknown>).finally(() => shop.cache.dependsOn('after'));
    };
    const transform = (): unknown => shop.cache.wrap('makers/7', () => 'Acme');
    const shop = await start(
      toysWith(naming, async () => []),
      (app) => app.useGlobalPipes({ transform }),
    );
    const isHit = async () => (await shop.get('/toys/tux')).headers['cache-status']?.includes('; hit');
    expect([await isHit(), await isHit()]).toEqual([false, true]);

    shop.cache.invalidate(key);

    expect([await isHit(), await isHit()]).toEqual([false, true]);
  });

  it.each([
    ['cache-control', 'no-store'],
    ['set-cookie', 'cart=1'],
    ['throws', ''],
  ])('does not keep a result if the wrapper then sets or does this: %s %s', async (name, value) => {
    let response!: { header(name: string, value: string): unknown };
    const veto = () =>
      name === 'throws' ? Promise.reject(new ForbiddenException()) : void response.header(name, value);
    const toys = toysWith(
      (method, toy) => (method(toy) as Promise<unknown>).finally(veto),
      async () => [],
    );
    const { get, cache } = await start(toys, (app) =>
      app.useGlobalGuards({ canActivate: (context) => Boolean((response = context.switchToHttp().getResponse())) }),
    );

    await get('/toys/tux');

    expect(cache.stats()).toMatchObject({ misses: 1, keys: [] });
  });

  it.each([
    [300_000, 600_000],
    [600_000, 300_000],
  ])('inherits the shorter ttlMs of a wrap in the wrapper, %i, and of one in a pipe, %i', async (inWrapper, inPipe) => {
    const wrapFor = (ttlMs: number): Promise<number> => shop.cache.wrap(`rates/${ttlMs}`, () => 1, { keep: { ttlMs } });
    const toys = toysWith(
      (method, name) => wrapFor(inWrapper).then(() => method(name)),
      async () => [],
    );
    const shop = await start({ ...toys, cache: { ttlMs: 3_600_000 } }, (app) =>
      app.useGlobalPipes({ transform: () => wrapFor(inPipe) }),
    );

    await shop.get('/toys/tux');

    expect(shop.cache.explain('toys/tux').freshForMs).toBeCloseTo(300_000, -5);
  });

  it('does not keep the result of a method that outlives its wrapper', async () => {
    const gate = createGate();
    let result: unknown;
    const { get, cache } = await start(
      toysWith(
        (method, name) => void (result = method(name)),
        async () => gate.passed.then(() => 10),
      ),
    );
    await get('/toys/tux');

    gate.open();

    expect([await result, cache.stats().keys]).toEqual([10, []]);
  });

  it.each([
    ['x-trace', '1', 1],
    ['set-cookie', 'token=1', 2],
    ['cache-control', 'private', 2],
    ['vary', 'accept-encoding', 2],
  ])('after a wrapper has set %s: %s, gives two concurrent requests %i results', async (name, value, count) => {
    const gate = createGate();
    let latest!: { header(name: string, value: string): unknown };
    const setting: Wrapper = (method, toy) => {
      const response = latest;
      return (method(toy) as Promise<unknown>).finally(() => void response.header(name, value));
    };
    const { get, cache } = await start(
      toysWith(setting, async () => gate.passed.then(() => ++loads)),
      (app) =>
        app.useGlobalGuards({ canActivate: (context) => Boolean((latest = context.switchToHttp().getResponse())) }),
    );
    const responses = Promise.all([get('/toys/tux'), get('/toys/tux')]);
    while (cache.stats().collapsed === 0) await sleep(1);

    gate.open();

    expect(new Set((await responses).map(({ body }) => body)).size).toBe(count);
  });

  it('does not share a result while its wrapper is still running, however long that takes', async () => {
    loads = 0;
    const [hasLoaded, mayEnd] = [createGate(), createGate()];
    const slowAtFirst: Wrapper = async (method, name) => {
      const result = await method(name);
      if (cache.stats().hits === 0) await (hasLoaded.open(), mayEnd.passed);
      return result;
    };
    const { get, cache } = await start(toysWith(slowAtFirst, async () => ++loads));
    const first = get('/toys/tux');
    await hasLoaded.passed;

    const second = await get('/toys/tux');
    mayEnd.open();

    expect([(await first).body, second.body]).toEqual(['1', '2']);
  });

  it('does not share a result that the wrapper has put into the session', async () => {
    loads = 0;
    let session: { token?: unknown };
    const toys = toysWith(
      async (method, name) => (session.token = await method(name)),
      async () => ++loads,
    );
    const { get } = await start(toys, (app) =>
      app.useGlobalGuards({
        canActivate: (context) => Boolean((session = context.switchToHttp().getRequest().session = {})),
      }),
    );

    expect([(await get('/toys/tux')).body, (await get('/toys/tux')).body]).toEqual(['1', '2']);
  });

  it('caches an absence, which the wrapper sees as undefined', async () => {
    const seen: unknown[] = [];
    const { get } = await start(
      toysWith(
        async (method, name) => void seen.push(await method(name)),
        async () => absent(),
      ),
    );

    const [miss, hit] = [await get('/toys/tux'), await get('/toys/tux')];

    expect([miss.status, hit.status, seen]).toEqual([404, 404, [undefined, undefined]]);
    expect(hit.headers['cache-status']).toContain('; hit');
  });

  it.each<CachedOptions>([{}, { key: ({ name }) => `toys/${name}`, ignoreHeaders: ['*'] }])(
    "serves no wrong result with %j if the wrapper runs one request's call in the context of another",
    async (options) => {
      const queue: (() => void)[] = [];
      const inPairs: Wrapper = (method, name) =>
        new Promise((resolve) => {
          if (queue.push(() => resolve(method(name))) === 2) for (const run of queue.splice(0)) run();
        });
      const { get } = await start(toysWith(inPairs, async (name) => name, options));
      const read = (...names: string[]) => Promise.all(names.map(async (name) => (await get(`/toys/${name}`)).body));

      const bodies = [await read('tux', 'fox'), await read('tux', 'tux'), await read('fox', 'fox')];

      expect(bodies.flat()).toEqual(['tux', 'fox', 'tux', 'tux', 'fox', 'fox']);
    },
  );

  it.each<CachedOptions>([{ public: true }, { scope: 'private', user: () => 'ada' }])(
    'runs a check on a hit with %j',
    async (options) => {
      let isAllowed = true;
      const check: Wrapper = (method, name) => (isAllowed ? method(name) : Promise.reject(new ForbiddenException()));
      const { get } = await start(toysWith(check, async () => [], options));
      await get('/toys/tux');
      expect((await get('/toys/tux')).headers['cache-status']).toContain('; hit');

      isAllowed = false;

      expect((await get('/toys/tux')).status).toBe(403);
    },
  );
});
