import 'reflect-metadata';

import { AsyncLocalStorage } from 'node:async_hooks';
import { Readable } from 'node:stream';

import { describe, expect, it } from '@jest/globals';
import { NotFoundException, Param, StreamableFile, UseInterceptors, type NestInterceptor } from '@nestjs/common';
import { defer, map } from 'rxjs';
import { until } from '@toystore/harness';

import { isHit, oneRoute, requestOf } from '../../test/one-route.js';
import { adapters, routeApplication } from '../../test/route-application.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { missesPerSample } from '../serving/miss-causes.js';
import { createGate } from '../testing/gate.js';
import { CacheInterceptor } from './cache.interceptor.js';
import { Cached, type CachedOptions } from './cached.decorator.js';
import { storagesMax } from './route-stores.js';

const { getStore } = AsyncLocalStorage.prototype;
const key = Symbol('tenant');
let ids = 0;

class Tenant {
  readonly _loadedAt = ++ids;
  readonly service = { find: () => undefined };
  constructor(readonly name: string) {}
}

/** Runs each request in a store for its `User-Agent`, which is not in the key. The caller `guest` has no store. */
function entering<S>(storage: AsyncLocalStorage<S>, storeOf: (caller: string) => S): NestInterceptor {
  return {
    intercept(context, next) {
      const caller = requestOf(context).headers['user-agent'] as string;
      return caller === 'guest' ? next.handle() : storage.run(storeOf(caller), () => next.handle());
    },
  };
}

const route = (steps: NestInterceptor[], method: (name: string) => unknown, options?: CachedOptions, path = 'toys') =>
  oneRoute([UseInterceptors(...steps, CacheInterceptor), Cached(options)], method, {
    path: `${path}/:name`,
    parameters: [Param('name')],
  });

describe.each(adapters)("an async store that a route's method fetches, on %s", (_, adapter) => {
  const startApplication = routeApplication(adapter);

  async function start(...[module]: Parameters<typeof startApplication>) {
    const { get, ...rest } = await startApplication(module);
    /** Returns the body, and marks a hit with `!`. */
    const read = async (caller: string, path = '/toys/tux') => {
      const response = await get(path, { 'user-agent': caller });
      return response.status === 200 ? response.body + (isHit(response) ? '!' : '') : JSON.parse(response.body).message;
    };
    const visit = async (callers = 'ann ann bob ann bob', path?: string) => {
      const seen: string[] = [];
      for (const caller of callers.split(' ')) seen.push(await read(caller, path));
      return seen.join(' ');
    };
    return { ...rest, read, visit };
  }

  const tenants = new AsyncLocalStorage<string>();
  const inTenant = entering(tenants, (caller) => caller);

  it.each<[string, (caller: string) => unknown, (store: never) => unknown]>([
    ['a string', (caller) => caller, (store) => store],
    ['a property', (tenant) => ({ tenant }), ({ tenant }) => tenant],
    ['a property under a symbol', (caller) => ({ [key]: caller }), (store) => store[key]],
    ['a symbol', (caller) => ({ role: Symbol(caller) }), ({ role }: { role: symbol }) => role.description],
    ['an inherited property', (tenant) => Object.create({ tenant }), ({ tenant }) => tenant],
    ['a property without a prototype', (tenant) => ({ __proto__: null, tenant }), ({ tenant }) => tenant],
    ['an entry of a Map', (caller) => new Map([[Tenant, caller]]), (store: Map<unknown, string>) => store.get(Tenant)],
    ['a deep value', (caller) => ({ a: [[[[[[caller]]]]]] }), ({ a }) => String(a)],
    ['a public field', (caller) => ({ tenant: new Tenant(caller) }), ({ tenant }: { tenant: Tenant }) => tenant.name],
    ['a value next to a function', (name) => ({ user: { name, can: () => ++ids } }), ({ user }) => user['name']],
    ['a claim of a renewed token', (sub) => ({ user: { sub, iat: ++ids, jti: `${ids}` } }), ({ user }) => user['sub']],
  ])('separates the callers for whom %s differs', async (_, storeOf, read) => {
    const storage = new AsyncLocalStorage<unknown>();
    const controller = route([entering(storage, storeOf)], async () => read(storage.getStore() as never));
    const { visit, warnings } = await start({ controllers: [controller] });

    expect([await visit(), warnings]).toEqual(['ann ann! bob ann! bob!', []]);
  });

  it.each<[string, (cache: CoherentCache) => unknown, CachedOptions?]>([
    ['after it has waited', () => new Promise((resolve) => setImmediate(() => resolve(tenants.getStore())))],
    ['in an observable', () => defer(async () => tenants.getStore())],
    [
      'in a stream',
      () =>
        new StreamableFile(
          new Readable({
            read() {
              this.push(tenants.getStore());
              this.push(null);
            },
          }),
        ),
    ],
    ['for the key of wrap', (cache) => ((name) => cache.wrap(`names/${name}`, () => name))(tenants.getStore())],
    ['although it has inputs', () => tenants.getStore(), { inputs: () => [] }],
    ['although it has a key', () => tenants.getStore(), { key: () => 'toys/tux', ignoreHeaders: ['*'] }],
  ])('is an input if the method fetches it %s', async (_, method, options = {}) => {
    const shop = await start({
      controllers: [route([inTenant], async (): Promise<unknown> => method(shop.cache), options)],
    });

    expect(await shop.visit()).toBe('ann ann! bob ann! bob!');
  });

  it.each([
    ['guest ann guest ann', 'nobody ann nobody! ann!'],
    ['ann guest ann guest', 'ann nobody ann! nobody!'],
  ])('separates callers from those without a store, in the order %s', async (callers, expected) => {
    const { visit } = await start({ controllers: [route([inTenant], () => tenants.getStore() ?? 'nobody')] });

    expect(await visit(callers)).toBe(expected);
  });

  it.each<[string, () => unknown, (storage: AsyncLocalStorage<unknown>) => unknown]>([
    ['that only other code fetches', () => ({ id: ++ids }), () => undefined],
    ['that is an instance', () => new Tenant(`${++ids}`), (storage) => storage.getStore()],
    ['that the method creates', () => undefined, (storage) => storage.run(++ids, () => storage.getStore())],
    ['that the method enters', () => undefined, (storage) => (storage.enterWith(++ids), storage.getStore())],
  ])('is no input in the case of a store %s', async (_, storeOf, use) => {
    const storage = new AsyncLocalStorage<unknown>();
    const logging: NestInterceptor = {
      intercept: (_, next) => next.handle().pipe(map((body) => (storage.getStore(), body))),
    };
    const { visit } = await start({
      controllers: [route([entering(storage, storeOf), logging], () => (use(storage), 'same'))],
    });

    expect(await visit('ann bob')).toBe('same same!');
  });

  it('ends the hits of entries from before the method first fetched it', async () => {
    const controller = route([inTenant], (name) => (name === 'tux' ? tenants.getStore() : name));
    const { visit } = await start({ controllers: [controller] });

    expect([
      await visit('ann bob', '/toys/kite'),
      await visit('ann ann'),
      await visit('ann ann', '/toys/kite'),
    ]).toEqual(['kite kite!', 'ann ann!', 'kite kite!']);
  });

  describe.each(['result', 'error'])('for the first time, while others wait for its %s', (outcome) => {
    const respond = (caller = 'guest') =>
      outcome === 'result' ? caller : Promise.reject(new NotFoundException(caller));

    it.each(['ann ann bob bob guest', 'guest guest ann bob bob'])(
      'shares it only with equal callers: %s',
      async (order) => {
        const gate = createGate();
        const loads: unknown[] = [];
        const method = () => gate.passed.then(() => (loads.push(tenants.getStore()), respond(tenants.getStore())));
        const { read, cache } = await start({ controllers: [route([inTenant], method)] });
        const { counters } = cache.runtime;
        const pages: Promise<string>[] = [];
        for (const caller of order.split(' ')) {
          pages.push(read(caller));
          await until(() => counters.misses + counters.collapsed === pages.length);
        }

        gate.open();

        expect([(await Promise.all(pages)).join(' '), loads.length]).toEqual([order, 3]);
      },
    );

    it('does not share that of a concurrent load whose key lacks the store', async () => {
      const gate = createGate();
      const method = async (name: string) => (name === 'tux' && (await gate.passed), respond(tenants.getStore()));
      const { read, cache } = await start({ controllers: [route([inTenant], method)] });
      const { counters } = cache.runtime;
      const loading = read('ann');
      await until(() => counters.misses === 1);
      const waiting = read('guest');
      await until(() => counters.collapsed === 1);
      await read('guest', '/toys/kite');

      gate.open();

      expect([await loading, await waiting, await read('guest')]).toEqual(['ann', 'guest', 'guest']);
    });
  });

  it('stays an input if the method also creates a storage for each call', async () => {
    const method = () => {
      const tenant = tenants.getStore();
      for (let count = 0; count < storagesMax / 2; count++) new AsyncLocalStorage().getStore();
      return tenant;
    };
    const { visit } = await start({ controllers: [route([inTenant], method)] });
    const callers = 'ann bob bob ann guest ann bob bob ann';

    expect((await visit(callers)).replaceAll('!', '')).toBe(callers.replace('guest', ''));
  });

  describe('and changes', () => {
    type Page = { total?: number };
    const places: [string, (page: Page) => object, (store: never) => Page, string][] = [
      ['a property', (page) => page, (store) => store, 'total'],
      ['a symbol', (page) => ({ [key]: page }), (store) => store[key], 'Symbol(tenant).total'],
      ['a nested object', (page) => ({ a: { b: [page] } }), ({ a }) => a['b'][0], 'a.b.0.total'],
      [
        'a public field',
        (page) => ({ page: Object.assign(new Tenant('ann'), { page }) }),
        ({ page }) => page['page'],
        'page.page.total',
      ],
    ];

    describe.each(places)('%s in it', (_, storeOf, pageIn, name) => {
      const storage = new AsyncLocalStorage<object>({ name: 'context' });
      let page: Page;
      const envelope: NestInterceptor = { intercept: (_, next) => next.handle().pipe(map(() => `${page.total}`)) };
      const steps = [entering(storage, () => storeOf((page = {}))), envelope];
      const fetching = () => void (pageIn(storage.getStore() as never).total = 42);

      it.each<[string, () => unknown, object]>([
        ['that is no provider', fetching, {}],
        [
          'through an earlier reference',
          () => (page.total = 42),
          { providers: [{ provide: 'context', useValue: storage }] },
        ],
      ])('keeps the result from being stored: a storage %s', async (_, method, module) => {
        const { visit, warnings } = await start({ controllers: [route(steps, method)], ...module });

        expect([await visit('ann ann'), warnings]).toEqual([
          '42 42',
          [expect.stringContaining(`set ignoreLocals: ["context.${name}"] in @Cached`)],
        ]);
      });

      it("has hits with the route's ignoreLocals, which does not cover another route", async () => {
        const harmless = route(steps, fetching, { ignoreLocals: [`context.${name}`] }, 'harmless');
        const { visit } = await start({ controllers: [harmless, route(steps, fetching)] });

        expect([await visit('ann ann', '/harmless/tux'), await visit('ann ann')]).toEqual(['42 undefined!', '42 42']);
      });
    });
  });

  describe.each<[string, (address: string) => object]>([
    ['an object as the key of a Map', (address) => new Map([[{ address }, 1]])],
    ['a number as the key of a Map', (address) => new Map([[address === 'ann' ? 4711 : 4712, 1]])],
    ['the key of a nested Map', (address) => ({ seen: new Map([[address, 1]]) })],
    ['a nested key that is no identifier', (address) => ({ seen: { [`${address}@example.com`]: 1 } })],
  ])('with data in %s', (_, dataOf) => {
    const storage = new AsyncLocalStorage<{ data?: object }>();

    it('separates the callers by that key', async () => {
      const steps = [entering(storage, (caller) => ({ data: dataOf(caller) }))];
      const { visit } = await start({ controllers: [route(steps, () => typeof storage.getStore())] });

      expect(await visit()).toBe('object object! object object! object!');
    });

    it('keeps that key out of the warning about a change', async () => {
      const method = () => void Object.assign(storage.getStore() ?? {}, { data: dataOf('ann') });
      const { visit, warnings } = await start({ controllers: [route([entering(storage, () => ({}))], method)] });

      await visit('ann');

      expect(warnings).toEqual([expect.stringContaining('"AsyncLocalStorage.data"')]);
      expect(warnings[0]).not.toMatch(/ann\b|4711/);
    });
  });

  describe("with the request's ID", () => {
    const storage = new AsyncLocalStorage<{ call: { tenant: string; id: number } }>();
    const steps = [entering(storage, (tenant) => ({ call: { tenant, id: ++ids } }))];
    const method = () => storage.getStore()?.call.tenant;
    const ignoreLocals = ['AsyncLocalStorage.call.id'];

    it.each([1, 7])('has no hits, and one warning names only the ID, with %d tenants', async (tenantCount) => {
      const { read, warnings } = await start({ controllers: [route(steps, method)] });

      for (let count = 0; count < 2 * missesPerSample; count++)
        expect(await read(`tenant-${count % tenantCount}`)).toBe(`tenant-${count % tenantCount}`);

      expect(warnings).toEqual([
        expect.stringContaining(`set ignoreLocals: ${JSON.stringify(ignoreLocals)} in @Cached`),
      ]);
    });

    it.each([
      ['route', { ignoreLocals }, {}],
      ['module', {}, { ignoreLocals }],
    ])("separates only by the rest if the %s's ignoreLocals names the ID", async (_, options, cache) => {
      const { visit } = await start({ controllers: [route(steps, method, options)], cache });

      expect(await visit()).toBe('ann ann! bob ann! bob!');
    });

    it.each([
      ['', 'AsyncLocalStorage.value', 'ann ann bob ann bob'],
      ['', 'AsyncLocalStorage', 'ann ann bob ann bob'],
      ['id', 'id.value', 'ann ann! bob ann! bob!'],
    ])(
      'never ignores another storage if that of the ID has the name %j, and %s is listed',
      async (name, listed, expected) => {
        const idStorage = new AsyncLocalStorage<number>({ name });
        const controller = route(
          [inTenant, entering(idStorage, () => ++ids)],
          () => idStorage.getStore() && tenants.getStore(),
          {
            ignoreLocals: [listed],
          },
        );

        expect(await (await start({ controllers: [controller] })).visit()).toBe(expected);
      },
    );
  });

  it('leaves getStore as it was once the loads have ended, also by failing', async () => {
    const method = (name: string) => (name === 'tux' ? tenants.getStore() : Promise.reject(new NotFoundException()));
    const { read } = await start({ controllers: [route([inTenant], method)] });

    await Promise.all([read('ann'), read('ann', '/toys/kite')]);

    expect(AsyncLocalStorage.prototype.getStore).toBe(getStore);
  });
});
