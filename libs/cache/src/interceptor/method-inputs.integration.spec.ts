import 'reflect-metadata';

import { AsyncLocalStorage } from 'node:async_hooks';

import { describe, expect, it } from '@jest/globals';
import {
  createParamDecorator,
  Headers,
  Inject,
  Injectable,
  Next,
  Query,
  Req,
  Res,
  Scope,
  Session,
  UseGuards,
  UseInterceptors,
  type CallHandler,
  type ExecutionContext,
} from '@nestjs/common';
import { REQUEST } from '@nestjs/core';
import { map } from 'rxjs';

import { after, before, isHit, oneRoute, requestOf } from '../../test/one-route.js';
import { adapters, routeApplication } from '../../test/route-application.js';
import { missesPerSample } from '../serving/miss-causes.js';
import { CacheInterceptor } from './cache.interceptor.js';
import { Cached, type CachedOptions } from './cached.decorator.js';

type Request = { headers: Record<string, string> };

const cached = (options?: CachedOptions, ...later: object[]) => [
  UseInterceptors(CacheInterceptor, ...(later as never[])),
  Cached(options),
];
const fromRequest = (read: (request: never) => unknown) =>
  createParamDecorator((_, context) => read(requestOf(context) as never))();
/** `User-Agent` is not in the key, so only an argument or `inputs` can separate these callers. */
const agentOf = ({ headers }: Request) => headers['user-agent'];
const inputs = agentOf as CachedOptions['inputs'] & object;

@Injectable({ scope: Scope.REQUEST })
class Caller {
  #total = 0;
  constructor(@Inject(REQUEST) readonly request: Request) {}
  total(total = this.#total) {
    return (this.#total = total);
  }
}

function withCaller() {
  class Toys {
    constructor(@Inject(Caller) readonly caller: Caller) {}
  }
  return { type: Toys };
}

describe.each(adapters)("the inputs of a route's method on %s", (_, adapter) => {
  const start = routeApplication(adapter);

  /** Returns each caller's body, and marks a hit with `!`. */
  async function visit({ get }: Awaited<ReturnType<typeof start>>, header = 'user-agent') {
    const seen: string[] = [];
    for (const caller of ['ann', 'bob', 'ann']) {
      const response = await get('/toys', { [header]: caller });
      seen.push(response.body + (isHit(response) ? '!' : ''));
    }
    return seen.join(' ');
  }

  describe.each<CachedOptions>([
    {},
    { public: true },
    { key: () => 'toys/all' },
    { ignoreHeaders: ['*'] },
    { key: () => 'toys/all', ignoreHeaders: ['*'] },
    { scope: 'private', user: () => 'acme' },
  ])('with %j', (options) => {
    it.each([
      ['@Headers', () => Headers('user-agent')],
      ['a custom decorator', () => fromRequest(agentOf)],
    ])('separate the entries of callers whose arguments from %s differ', async (_, parameter) => {
      const controller = oneRoute(cached(options), async (agent) => agent, { parameters: [parameter()] });

      expect(await visit(await start({ controllers: [controller] }))).toBe('ann bob ann!');
    });
  });

  it('include the result of inputs even if the route has a key and ignores all headers', async () => {
    const controller = oneRoute(cached({ key: () => 'toys/all', ignoreHeaders: ['*'], inputs }), async () => 'same');

    expect(await visit(await start({ controllers: [controller] }))).toBe('same same same!');
  });

  it.each<[string, Record<string, unknown>, string]>([
    ['a list with zeros', { ann: [0, 1], bob: [0, 2] }, 'ann bob ann!'],
    ['lists with the same text', { ann: ['a,b', 'c'], bob: ['a', 'b,c'] }, 'ann bob ann!'],
    ['objects with their own text', { ann: { toString: () => 'a' }, bob: { toString: () => 'b' } }, 'ann bob ann!'],
    ['a list with a missing part', { ann: ['acme', undefined], bob: ['acme', undefined] }, 'ann bob ann'],
    ['an empty list', { ann: [], bob: [] }, 'ann bob ann'],
    ['plain objects', { ann: { id: 1 }, bob: { id: 2 } }, 'ann bob ann'],
    ['false', { ann: false, bob: false }, 'ann bob ann'],
    ['NaN', { ann: NaN, bob: NaN }, 'ann bob ann'],
  ])('keep the users of a private route apart if user returns %s', async (_, ids, expected) => {
    const user = (request: Request) => ids[agentOf(request) ?? ''];
    const controller = oneRoute(
      cached({ scope: 'private', user: user as never }),
      async (request) => agentOf(request),
      { parameters: [Req()] },
    );

    expect(await visit(await start({ controllers: [controller] }))).toBe(expected);
  });

  it('still include a header that selects a tenant in an async store', async () => {
    const tenants = new AsyncLocalStorage<string>();
    const entering = {
      intercept(context: ExecutionContext, next: CallHandler) {
        const { headers } = requestOf(context);
        const tenant = headers['x-tenant'];
        delete headers['x-tenant'];
        return tenants.run(tenant, () => next.handle());
      },
    };
    const controller = oneRoute(cached({}, entering), async () => tenants.getStore());

    expect(await visit(await start({ controllers: [controller] }), 'x-tenant')).toBe('ann bob ann!');
  });

  it('include a header that a later interceptor sets', async () => {
    let agent: unknown;
    const tagging = before((context) => (agent = requestOf(context).headers['x-role'] = agentOf(requestOf(context))));
    const controller = oneRoute(cached({}, tagging), async () => agent);

    expect(await visit(await start({ controllers: [controller] }))).toBe('ann bob ann!');
  });

  it.each<[string, string, (request: Request & { user?: unknown }) => unknown]>([
    ['removes Authorization', 'authorization', ({ headers }) => delete headers['authorization']],
    ['removes Cookie', 'cookie', ({ headers }) => delete headers['cookie']],
    ['sets the user', 'user-agent', (request) => (request.user = 'someone')],
  ])('bypass the cache if a guard or a later interceptor %s', async (_, header, change) => {
    let account: unknown;
    const login = (context: ExecutionContext) => (
      (account = requestOf(context).headers[header]),
      change(requestOf(context)),
      true
    );

    for (const decorators of [[UseGuards({ canActivate: login }), ...cached()], cached({}, before(login))]) {
      const controller = oneRoute(decorators, async () => account);
      expect(await visit(await start({ controllers: [controller] }), header)).toBe('ann bob ann');
    }
  });

  it.each<[string, (request: Request) => unknown]>([
    ['a function', (request) => ({ name: () => agentOf(request) })],
    ['the request', (request) => Object.assign(request, { name: () => agentOf(request) })],
  ])('bypass the cache, with one warning, if an argument is or has %s', async (_, read) => {
    const controller = oneRoute(cached(), async ({ name }: { name(): string }) => name(), {
      parameters: [fromRequest(read)],
    });
    const shop = await start({ controllers: [controller] });

    expect(await visit(shop)).toBe('ann bob ann');
    expect((await shop.get('/toys')).headers['cache-status']).toBe('cache; fwd=bypass; detail=arguments');
    expect(shop.warnings).toEqual([expect.stringMatching(/Toys\.find.*has a function/)]);
  });

  describe.each([
    ['@Req()', () => ({ parameters: [Req()] })],
    ['@Res()', () => ({ parameters: [Res({ passthrough: true })] })],
    ['@Res()', () => ({ parameters: [Res({ passthrough: true }), Next()].reverse() })],
    ['@Session()', () => ({ parameters: [Session()] })],
    ['provider Caller', withCaller],
  ])('that include %s', (name, parts) => {
    let agent: unknown;
    const login = {
      canActivate: (context: ExecutionContext) => (
        (agent = agentOf(requestOf(context))),
        (requestOf(context).session = { save() {} }),
        true
      ),
    };
    const shopWith = (options: CachedOptions) =>
      start({
        controllers: [oneRoute([UseGuards(login), ...cached(options)], async () => agent, parts())],
        providers: [Caller],
      });

    it('leave the route uncached, and startup says so once', async () => {
      const shop = await shopWith({});

      expect(await visit(shop)).toBe('ann bob ann');
      expect((await shop.get('/toys')).headers['cache-status']).toBe('cache; fwd=bypass; detail=inputs');
      expect(shop.warnings).toEqual([expect.stringMatching(/run uncached:\n.*Toys\.find can read anything.*inputs/)]);
      expect(shop.warnings[0]?.replace('@Next()', '@Res()')).toContain(name);
    });

    it.each<CachedOptions>([{ inputs }, { scope: 'private', user: inputs as never }])(
      'allow hits with %p',
      async (options) => {
        const shop = await shopWith(options);

        expect([await visit(shop), shop.warnings]).toEqual(['ann bob ann!', []]);
      },
    );
  });

  it('do not include the provider of a request-scoped guard', async () => {
    @Injectable()
    class Guard {
      constructor(@Inject(Caller) readonly caller: Caller) {}
      canActivate = () => true;
    }
    const shop = await start({
      controllers: [oneRoute([UseGuards(Guard), ...cached()], async () => 'same')],
      providers: [Caller],
    });

    expect([await visit(shop), shop.warnings]).toEqual(['same same! same!', []]);
  });

  describe('with a request-scoped provider that an interceptor injects too', () => {
    @Injectable()
    class Envelope {
      constructor(@Inject(Caller) readonly caller: Caller) {}
      intercept(_: unknown, next: CallHandler) {
        return next.handle().pipe(map(() => this.caller.total()));
      }
    }
    const controller = (total: number, ...interceptors: object[]) =>
      oneRoute(
        cached({ inputs: () => [] }, ...interceptors),
        async function (this: { caller: Caller }) {
          return this.caller.total(total);
        },
        withCaller(),
      );

    it('leave the route uncached, because the method may leave a value there', async () => {
      const shop = await start({ controllers: [controller(42, Envelope)], providers: [Caller] });

      expect([await visit(shop), shop.warnings]).toEqual([
        '42 42 42',
        [expect.stringContaining('set ignoreLocals: ["Caller"] in @Cached')],
      ]);
    });

    it('allow hits if ignoreLocals names it', async () => {
      const shop = await start({
        controllers: [controller(0, Envelope)],
        providers: [Caller],
        cache: { ignoreLocals: ['Caller'] },
      });

      expect([await visit(shop), shop.warnings]).toEqual(['0 0! 0!', []]);
    });

    it('allow hits only for the route whose own ignoreLocals names it', async () => {
      const method = async function (this: { caller: Caller }) {
        return this.caller.total();
      };
      const decorators = cached({ inputs: () => [], ignoreLocals: ['Caller'] }, Envelope);
      const harmless = oneRoute(decorators, method, { ...withCaller(), path: 'harmless' });
      const shop = await start({ controllers: [controller(42, Envelope), harmless], providers: [Caller] });
      await shop.get('/harmless');

      expect([isHit(await shop.get('/harmless')), await visit(shop)]).toEqual([true, '42 42 42']);
    });

    it("allow hits if that interceptor is another route's", async () => {
      const other = oneRoute([UseInterceptors(Envelope)], () => 0, { path: 'other' });
      const shop = await start({ controllers: [controller(42), other], providers: [Caller] });

      expect([await visit(shop), shop.warnings]).toEqual(['42 42! 42!', []]);
    });
  });

  it('are not stored if the method leaves a value in the argument of a custom decorator', async () => {
    const page = { total: 0 };
    const reading = [before(() => (page.total = 0)), after(() => page.total)];
    const controller = oneRoute(cached({}, ...reading), async (given: typeof page) => void (given.total = 42), {
      parameters: [fromRequest(() => page)],
    });
    const shop = await start({ controllers: [controller] });

    expect([await visit(shop), shop.warnings]).toEqual(['42 42 42', [expect.stringContaining('"arguments.0.total"')]]);
  });

  it.each([
    [
      'differs on every request',
      (count: number) => `id-${count}`,
      [expect.stringContaining(': "arguments.0.x-request-id". Give')],
    ],
    ['often repeats', (count: number) => `id-${count >> 1}`, []],
  ])('are named in a warning only if they prevent hits: an argument that %s', async (_, idOf, warnings) => {
    const shop = await start({ controllers: [oneRoute(cached(), async () => 'same', { parameters: [Headers()] })] });

    for (let count = 0; count < 2 * missesPerSample; count++) await shop.get('/toys', { 'x-request-id': idOf(count) });

    expect(shop.warnings).toEqual(warnings);
  });

  it('may have a default that the method fills into its own query', async () => {
    const controller = oneRoute(cached(), async (query: { limit?: number }) => (query.limit ??= 20), {
      parameters: [Query()],
    });

    expect(await visit(await start({ controllers: [controller] }))).toBe('20 20! 20!');
  });

  it('never select the entry of another route, of wrap or of get', async () => {
    const shared = () => cached({ key: () => 'users/ann', ignoreHeaders: ['*'] });
    const { get, cache } = await start({
      controllers: [
        oneRoute(shared(), async () => 'with password', { path: 'admin' }),
        oneRoute(shared(), async () => 'without', { path: 'public' }),
      ],
    });
    await get('/admin');

    const others = [
      cache.get('users/ann'),
      await cache.wrap('users/ann', () => 'wrapped'),
      (await get('/public')).body,
    ];
    await cache.mutate('users/ann', () => undefined);

    expect([others, cache.stats().keys]).toEqual([[undefined, 'wrapped', 'without'], []]);
  });
});
