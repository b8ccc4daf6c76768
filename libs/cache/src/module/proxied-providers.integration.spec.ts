import 'reflect-metadata';

import { AsyncLocalStorage } from 'node:async_hooks';
import { runInNewContext } from 'node:vm';

import { describe, expect, it } from '@jest/globals';
import { Controller, Get, Inject, UseInterceptors, type CallHandler, type Provider } from '@nestjs/common';
import { APP_INTERCEPTOR } from '@nestjs/core';
import { map } from 'rxjs';

import { observedWithMockCollector } from '../../test/observed.js';
import { adapters, routeApplication } from '../../test/route-application.js';
import { CacheInterceptor } from '../interceptor/cache.interceptor.js';
import { Cached } from '../interceptor/cached.decorator.js';

const observed = observedWithMockCollector();

type State = Record<string, unknown>;

interface Shop<S> {
  /** Creates each request's store. Without it, the handler and the interceptor receive the tracer's storage. */
  readonly state?: () => object;
  readonly handler?: (state: S) => unknown;
  readonly outer?: (body: unknown, state: S) => unknown;
  readonly isObserved?: boolean;
}

class Privacy {
  hidesEmail = false;
}

class Fields extends Set<string> {
  isStrict = false;
}

class Opaque extends Set<string> {
  override [Symbol.iterator]() {
    return new Set<string>().values();
  }
}

function forwarding(set: Set<string>): Set<string> {
  return new Proxy(set, { get: (target, name) => (Reflect.get(target, name) as () => unknown).bind(target) });
}

describe.each(adapters)('a cached route behind an interceptor, on %s', (_, adapter) => {
  const startApplication = routeApplication(adapter);

  async function start<S = State>(shop: Shop<S>) {
    const storage = new AsyncLocalStorage<object>();
    const state: Provider = {
      provide: 'state',
      ...(shop.state ? { useValue: storage } : { useExisting: AsyncLocalStorage }),
    };
    const stateIn = (given: object) => (shop.state ? storage.getStore() : given) as S;
    const { handler, outer = (body) => body, isObserved = true } = shop;
    let calls = 0;
    @Controller('toys')
    class ToysController {
      constructor(@Inject('state') private readonly state: object) {}
      @Get(':name') @UseInterceptors(CacheInterceptor) @Cached() async find() {
        const call = ++calls;
        return (await handler?.(stateIn(this.state))) ?? { call };
      }
    }
    const interceptor: Provider = {
      provide: APP_INTERCEPTOR,
      inject: ['state'],
      useFactory: (given: object) => ({
        intercept: (_context: unknown, next: CallHandler) =>
          next.handle().pipe(map((body) => outer(body, stateIn(given)))),
      }),
    };
    const { module, instrument } = observed();
    const { get, warnings } = await startApplication(
      {
        ...(isObserved && instrument && { imports: [module], instrument }),
        controllers: [ToysController],
        providers: [state, interceptor],
      },
      (app) => app.use((_: unknown, __: unknown, next: () => void) => storage.run(shop.state?.() ?? {}, next)),
    );
    const body = async (name = 'traced') => JSON.parse((await get(`/toys/${name}`)).body) as unknown;
    return { body, warnings: () => warnings.filter((line) => line.includes('was not cached')) };
  }

  describe.each(['traced', 'untraced'])('in a request that is %s', (name) => {
    it('has hits, and logs no warning', async () => {
      const { body, warnings } = await start({});

      expect([await body(name), await body(name), warnings()]).toEqual([{ call: 1 }, { call: 1 }, []]);
    });

    it("has hits although the handler fetches the tracer's store, with its trace ID", async () => {
      const { body } = await start<AsyncLocalStorage<unknown>>({ handler: (storage) => void storage.getStore() });

      expect([await body(name), await body(name)]).toEqual([{ call: 1 }, { call: 1 }]);
    });

    it('never shows a field that the interceptor hides because of a flag in an async store', async () => {
      const { body, warnings } = await start<Privacy>({
        state: () => new Privacy(),
        handler: (privacy) => ((privacy.hidesEmail = true), { name: 'ann', email: 'ann@example.com' }),
        outer: (user, { hidesEmail }) => (hidesEmail ? { name: (user as State)['name'] } : user),
      });

      expect([await body(name), await body(name)]).toEqual([{ name: 'ann' }, { name: 'ann' }]);
      expect(warnings()).toEqual([expect.stringContaining('because "state.hidesEmail" changed')]);
    });

    describe.each<[string, (hidden: string[]) => object, (state: never) => Set<string>]>([
      ['in a store', (hidden) => ({ hidden: new Set(hidden) }), (state: State) => state['hidden'] as never],
      ['that is a store', (hidden) => new Set(hidden), (state) => state],
      ['whose subclass is a store', (hidden) => new Fields(hidden), (state) => state],
      ['that hides its members', (hidden) => ({ hidden: new Opaque(hidden) }), ({ hidden }) => hidden],
      ['behind a proxy', (hidden) => ({ hidden: forwarding(new Set(hidden)) }), ({ hidden }) => hidden],
      ['of another realm', (hidden) => runInNewContext('({ set: new Set(hidden) })', { hidden }), ({ set }) => set],
    ])('with a Set %s', (_where, create, setOf) => {
      const startWith = (hidden: string[], change: (set: Set<string>) => unknown) =>
        start<never>({
          state: () => create(hidden),
          handler: (state) => void change(setOf(state)),
          outer: (body, state) => ({ ...(body as State), isHidden: setOf(state).has('email') }),
        });

      it.each<[string, string[], (set: Set<string>) => unknown, boolean]>([
        ['adds', [], (set) => set.add('email'), true],
        ['replaces', ['phone'], (set) => set.delete('phone') && set.add('email'), true],
        ['deletes', ['email'], (set) => set.delete('email'), false],
      ])('has no hits if the handler %s a member', async (_how, hidden, change, isHidden) => {
        const { body, warnings } = await startWith(hidden, change);

        expect([await body(name), await body(name)]).toEqual([1, 2].map((call) => ({ call, isHidden })));
        expect(warnings()).toEqual([expect.stringMatching(/because "state\.(0", "state|\w+)\.members" changed/)]);
      });

      it('has hits if the handler leaves the members as they are', async () => {
        const { body } = await startWith(['email'], (set) => set.add('email'));

        expect([await body(name), await body(name)]).toEqual([1, 1].map((call) => ({ call, isHidden: true })));
      });
    });

    it("notices a change to another entry of the tracer's store", async () => {
      const { body, warnings } = await start<AsyncLocalStorage<Map<string, State>>>({
        handler: (storage) => void Object.assign(storage.getStore()?.get('paging') ?? {}, { total: '42' }),
      });

      expect([await body(name), await body(name)]).toEqual([{ call: 1 }, { call: 2 }]);
      expect(warnings()).toEqual([expect.stringMatching(/because ("\w+.paging.total"(, )?)+ changed/)]);
    });
  });

  describe('without instrumentation', () => {
    it.each<[string, () => object, (state: State) => unknown]>([
      ['a store', () => new Proxy({}, {}), (state) => (state['flag'] = true)],
      ['its data', () => ({ data: new Proxy({}, {}) }), ({ data }) => ((data as State)['flag'] = true)],
    ])("notices a change behind the application's own proxy of %s", async (_what, create, change) => {
      const { body } = await start({ state: create, handler: (s) => void change(s), isObserved: false });

      expect([await body(), await body()]).toEqual([{ call: 1 }, { call: 2 }]);
    });

    it.each<[string, () => object, (state: never) => unknown, number]>([
      ['notices a property of a subclass of Set', () => new Fields(), (set: Fields) => (set.isStrict = true), 2],
      [
        'notices a property behind a proxy of a Set that cannot be iterated',
        () => new Proxy(new Fields(), {}),
        (set: Fields) => (set.isStrict = true),
        2,
      ],
      [
        'notices a change to an array and a Set in a nested object',
        () => ({ loader: { keys: [], seen: new Set() } }),
        ({ loader }: { loader: { keys: string[]; seen: Set<string> } }) =>
          loader.keys.push('a') && loader.seen.add('a'),
        2,
      ],
    ])('%s', async (_what, create, change, call) => {
      const { body } = await start<never>({
        state: create,
        handler: (state) => void change(state),
        isObserved: false,
      });

      expect([await body(), await body()]).toEqual([{ call: 1 }, { call }]);
    });

    it.each<[string, (count: number) => unknown, number]>([
      ['ignores a string', String, 1],
      ['does not ignore a number', Number, 2],
      ['does not ignore an object', (count) => ({ count }), 2],
    ])('%s that differs at each read', async (_what, valueOf, call) => {
      let reads = 0;
      const getOwnPropertyDescriptor = () => ({ value: valueOf(++reads), enumerable: true, configurable: true });
      const state = () => new Proxy({ span: '' }, { getOwnPropertyDescriptor });
      const { body } = await start({ state, isObserved: false });

      expect([await body(), await body()]).toEqual([{ call: 1 }, { call }]);
    });

    it('calls no getter behind a proxy, and has hits although other proxies throw', async () => {
      let getterCalls = 0;
      const counted = { enumerable: true, get: () => ++getterCalls };
      const withGetters = (target: object) => new Proxy(Object.defineProperty(target, 'user', counted), {});
      const { proxy: revoked, revoke } = Proxy.revocable({}, {});
      revoke();
      const keyless = new Proxy({}, { ownKeys: () => Reflect.ownKeys(revoked) });
      const classless = Object.defineProperty({}, 'constructor', counted);
      const state = () => withGetters({ data: withGetters({}), classless, revoked, keyless });
      const { body } = await start({ state, isObserved: false });

      expect([await body(), await body(), getterCalls]).toEqual([{ call: 1 }, { call: 1 }, 0]);
    });
  });
});
