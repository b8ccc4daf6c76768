import 'reflect-metadata';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import {
  Controller,
  Get,
  HttpException,
  Logger,
  NotFoundException,
  Param,
  Post,
  UseInterceptors,
  type LoggerService,
} from '@nestjs/common';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';

import { startFastify } from '../../test/fastify-application.js';
import type { IncomingRequest } from '../calls/call-auth.guard.js';
import { cacheGroup } from '../core/cache-key.js';
import { CacheInterceptor } from '../interceptor/cache.interceptor.js';
import { Cached } from '../interceptor/cached.decorator.js';
import { formatMinimumVersion } from '../interceptor/minimum-version.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { absent, versioned } from '../serving/loaded.js';
import { CoherentCacheTestingModule } from '../testing/coherent-cache-testing.module.js';
import { createGate, type Gate } from '../testing/gate.js';
import { ManualScheduler, settled } from '../testing/manual-scheduler.js';
import { createRawFastPath } from './raw-fast-path.js';

const owner = {
  reads: 0,
  sequence: 1,
  groups: [] as string[],
  isAbsent: false,
  fails: undefined as Error | undefined,
  gate: undefined as Gate<void> | undefined,
  async read(what: unknown) {
    this.reads += 1;
    const { sequence, groups, gate, isAbsent } = this;
    await gate?.passed;
    if (this.fails !== undefined) throw this.fails;
    const version = { epoch: 3, sequence };
    return isAbsent ? absent(version, { groups }) : versioned({ data: what, at: sequence }, version, { groups });
  },
};

const bearer = ({ headers }: IncomingRequest) =>
  String(headers['authorization'] ?? '').replace(/^Bearer /, '') || undefined;

@Controller()
@UseInterceptors(CacheInterceptor)
class ShopController {
  @Get('brief/:name')
  @Cached({ key: ({ name }) => `brief/${name}`, ttlMs: 10_000, staleWhileRevalidateMs: 20_000, staleIfErrorMs: 30_000 })
  brief(@Param('name') name: string) {
    return owner.read(name);
  }

  @Get('mine/:name')
  @Cached({ key: ({ name }) => `mine/${name}`, scope: 'private', user: bearer })
  mine(@Param('name') name: string) {
    return owner.read(name);
  }

  @Get('worded/:name')
  @Cached({ key: ({ name }) => `worded/${name}`, vary: ['Accept-Language'] })
  worded(@Param('name') name: string) {
    return owner.read(name);
  }

  @Get('grouped/:name')
  @Cached({ key: ({ name }) => `grouped/${name}`, groups: ({ name }) => [`shelf-${name?.[0]}`] })
  grouped(@Param('name') name: string) {
    return owner.read(name);
  }

  @Post('grouped/:name')
  @Cached({ key: ({ name }) => `grouped/${name}` })
  write(@Param('name') name: string) {
    return owner.read(name);
  }
}

class ListeningLogger implements LoggerService {
  readonly lines: string[] = [];
  log(): void {}
  error(): void {}
  warn(): void {}
  debug(message: unknown): void {
    this.lines.push(String(message));
  }
}

let app: NestFastifyApplication;
let cache: CoherentCache;
let scheduler: ManualScheduler;
let logger: ListeningLogger;

beforeEach(async () => {
  Object.assign(owner, { reads: 0, sequence: 1, groups: [], isAbsent: false, fails: undefined, gate: undefined });
  scheduler = new ManualScheduler();
  logger = new ListeningLogger();
  const caching = CoherentCacheTestingModule.forRoot({
    name: 'frontend',
    scheduler,
    epoch: 3,
    groupsHeader: true,
    logDecisions: true,
    leaseMs: 200_000,
  });
  app = await startFastify({ imports: [caching], controllers: [ShopController] }, { logger });
  cache = app.get(CoherentCache);
});

afterEach(() => void Logger.overrideLogger(false));

const get = (url: string, headers: Record<string, string> = {}) => app.inject({ method: 'GET', url, headers });
const statusOf = async (url: string, headers: Record<string, string> = {}) =>
  (await get(url, headers)).headers['cache-status'];

describe('a cached route with ttlMs, staleWhileRevalidateMs and staleIfErrorMs', () => {
  it('serves the expired entry while it reloads, and the new entry afterwards', async () => {
    await get('/brief/tux');
    await scheduler.advance(10_500);
    Object.assign(owner, { sequence: 2 });

    const stale = await get('/brief/tux');
    await settled();

    expect(stale.headers).toMatchObject({
      'cache-status': 'frontend; hit; ttl=-1',
      age: '10',
      etag: '"3.1-KcADKEWtkoLn"',
    });
    expect(stale.json()).toEqual({ data: 'tux', at: 1 });
    expect((await get('/brief/tux')).json()).toEqual({ data: 'tux', at: 2 });
    expect(owner.reads).toBe(2);
  });

  it('keeps serving the expired entry when the background reload fails', async () => {
    await get('/brief/tux');
    await scheduler.advance(10_500);
    owner.fails = new Error('the owner is away');

    const statuses = [await statusOf('/brief/tux'), await statusOf('/brief/tux')];
    await settled();

    expect(statuses).toEqual(['frontend; hit; ttl=-1', 'frontend; hit; ttl=-1']);
    expect(cache.stats()).toMatchObject({ staleHits: 2 });
  });

  it('serves the expired entry when the load fails, and reports that in Cache-Status', async () => {
    await get('/brief/tux');
    await scheduler.advance(35_000);
    owner.fails = new HttpException('the owner is away', 502);

    const response = await get('/brief/tux');

    expect([response.statusCode, response.headers['cache-status'], response.headers['age']]).toEqual([
      200,
      'frontend; fwd=stale; ttl=-25; detail=error',
      '35',
    ]);
    expect(cache.stats().staleOnError).toBe(1);
  });

  it.each([
    {
      circumstance: 'the load fails with a 4xx error',
      prepare: () => void (owner.fails = new NotFoundException()),
      status: 404,
    },
    {
      circumstance: 'the entry was invalidated meanwhile',
      prepare: () => {
        owner.fails = new HttpException('away', 502);
        cache.invalidate('brief/tux', { epoch: 3, sequence: 2 });
      },
      status: 502,
    },
    {
      circumstance: 'the lease has expired',
      prepare: () => {
        owner.fails = new HttpException('away', 502);
        cache.runtime.state.lease = { kind: 'none' };
      },
      status: 502,
    },
  ])('does not serve the expired entry when $circumstance', async ({ prepare, status }) => {
    await get('/brief/tux');
    await scheduler.advance(35_000);
    prepare();

    expect((await get('/brief/tux')).statusCode).toBe(status);
  });
});

describe("a cached route with scope 'private' (one entry per user)", () => {
  const [ann, bob] = [{ authorization: 'Bearer ann' }, { authorization: 'Bearer bob' }];

  it('has an entry for each user, whose ETag does not match for another user', async () => {
    const first = await get('/mine/cart', ann);
    const again = await get('/mine/cart', ann);
    const other = await get('/mine/cart', { ...bob, 'if-none-match': String(first.headers['etag']) });

    expect(again.headers).toMatchObject({
      'cache-status': 'frontend; hit; ttl=60',
      'cache-control': 'private, no-cache',
      etag: first.headers['etag'],
    });
    expect([other.statusCode, other.headers['cache-status']]).toEqual([200, 'frontend; fwd=uri-miss; stored']);
    expect(cache.stats()).toMatchObject({ keys: [], privateEntries: 2 });
  });

  it('bypasses the cache when the user cannot be identified', async () => {
    expect([await statusOf('/mine/cart'), await statusOf('/mine/cart')]).toEqual([
      'frontend; fwd=bypass; detail=user',
      'frontend; fwd=bypass; detail=user',
    ]);
    expect(await statusOf('/mine/cart', { authorization: `Bearer ${'x'.repeat(300)}` })).toBe(
      'frontend; fwd=bypass; detail=user',
    );
    expect((await get('/mine/cart')).headers['cache-control']).toBe('private, no-cache');
  });

  it('removes the entries of all users when the key is invalidated', async () => {
    await get('/mine/cart', ann);
    await get('/mine/cart', bob);

    cache.invalidate('mine/cart', { epoch: 3, sequence: 1 });
    expect(await statusOf('/mine/cart', ann)).toContain('; hit;');
    cache.invalidate('mine/cart', { epoch: 3, sequence: 2 });
    owner.sequence = 2;

    expect([await statusOf('/mine/cart', ann), await statusOf('/mine/cart', bob)]).toEqual(
      Array(2).fill('frontend; fwd=uri-miss; stored'),
    );
  });

  it('caches a 404 per user too', async () => {
    owner.isAbsent = true;

    expect((await get('/mine/cart', ann)).statusCode).toBe(404);
    const second = await get('/mine/cart', ann);
    expect([second.headers['cache-status'], second.headers['cache-control']]).toEqual([
      'frontend; hit; ttl=5; detail=absent',
      'private, no-cache',
    ]);
  });

  it("cannot be read through a crafted URL parameter that imitates the cache key of a user's entry", async () => {
    await get('/mine/cart', ann);

    expect(await statusOf(`/worded/${encodeURIComponent('cart\nuser="ann"')}`)).toBe('frontend; fwd=bypass');
  });
});

describe('a route that varies by a header', () => {
  it('has an entry for each value and for a missing header, and sends Vary', async () => {
    const german = await get('/worded/tux', { 'accept-language': 'de' });
    const english = await get('/worded/tux', { 'accept-language': 'en' });
    const any = await get('/worded/tux');

    expect([german, english, any].map(({ headers }) => headers['cache-status'])).toEqual(
      ['uri-miss', 'vary-miss', 'vary-miss'].map((why) => `frontend; fwd=${why}; stored`),
    );
    expect(new Set([german, english, any].map(({ headers }) => headers['etag'])).size).toBe(3);
    const hit = await get('/worded/tux', { 'accept-language': 'de' });
    expect(hit.headers).toMatchObject({
      'cache-status': 'frontend; hit; ttl=60',
      vary: 'accept-language',
      etag: german.headers['etag'],
    });
  });

  it('sends Vary with 304 as well', async () => {
    const { headers } = await get('/worded/tux', { 'accept-language': 'de' });

    const response = await get('/worded/tux', { 'accept-language': 'de', 'if-none-match': String(headers['etag']) });

    expect([response.statusCode, response.headers['vary'], response.headers['content-type']]).toEqual([
      304,
      'accept-language',
      undefined,
    ]);
  });

  it('bypasses the cache if the header value is too long', async () => {
    expect(await statusOf('/worded/tux', { 'accept-language': 'x'.repeat(257) })).toBe('frontend; fwd=bypass');
  });

  it.each<{ circumstance: string; headers: Record<string, string> }>([
    { circumstance: 'the header value is too long', headers: { 'accept-language': 'x'.repeat(257) } },
    {
      circumstance: 'the request has an Authorization header',
      headers: { authorization: 'Bearer ann', 'accept-language': 'de' },
    },
    { circumstance: 'the request is a miss', headers: { 'accept-language': 'de' } },
  ])(
    'sends Vary and Cache-Control: no-cache even with a response that does not come from the cache, as when $circumstance',
    async ({ headers }) => {
      for (const [fails, status] of [
        [undefined, 200],
        [new NotFoundException(), 404],
      ] as const) {
        owner.fails = fails;
        const response = await get(status === 200 ? '/worded/tux' : '/worded/owl', headers);

        expect([response.statusCode, response.headers['vary'], response.headers['cache-control']]).toEqual([
          status,
          'accept-language',
          'no-cache',
        ]);
      }
    },
  );
});

describe('cache groups (tags for invalidating several entries together)', () => {
  it('can be declared by the route or the returned value, appear in Cache-Groups, and invalidate their members', async () => {
    owner.groups = ['plush', 'say "hi"'];
    const { headers } = await get('/grouped/tux');
    expect(headers['cache-groups']).toBe('"shelf-t", "plush", "say \\"hi\\""');
    expect(cache.explain('grouped/tux').groups).toEqual(['groups/shelf-t', 'groups/plush', 'groups/say "hi"']);

    expect(cache.invalidate(cacheGroup('plush'), { epoch: 3, sequence: 2 })).toBe('dropped');
    owner.sequence = 2;

    expect((await get('/grouped/tux')).json()).toMatchObject({ at: 2 });
    expect(cache.invalidate(cacheGroup('shelf-t'), { epoch: 3, sequence: 3 })).toBe('dropped');
    expect(cache.invalidate(cacheGroup('shelf-f'), { epoch: 3, sequence: 3 })).toBe('raised');
  });

  it.each([cacheGroup('plüsch'), 'groups/plüsch'])(
    'may have a non-ASCII name, and are then invalidated by the key %s',
    async (key) => {
      owner.groups = ['plüsch'];

      expect((await get('/grouped/tux')).statusCode).toBe(200);
      expect(cache.invalidate(key, { epoch: 3, sequence: 2 })).toBe('dropped');
    },
  );
});

describe('a request with a Min-Version header, which names the oldest data version that the client accepts', () => {
  const seen = (sequence: number) => ({ 'min-version': formatMinimumVersion({ epoch: 3, sequence }) });

  it('is served from the cache if the entry is new enough, and reloads it otherwise', async () => {
    await get('/grouped/tux');
    Object.assign(owner, { sequence: 5 });

    expect(await statusOf('/grouped/tux', seen(1))).toContain('; hit;');
    const reloaded = await get('/grouped/tux', seen(5));
    expect([reloaded.headers['cache-status'], reloaded.json().at]).toEqual(['frontend; fwd=request; stored', 5]);
    expect(await statusOf('/grouped/tux', seen(5))).toContain('; hit;');
    expect(cache.stats().belowMinimum).toBe(1);
  });

  it('gets a newer result if the load that was already in flight returns a version below Min-Version', async () => {
    owner.gate = createGate();
    const early = get('/grouped/tux');
    while (owner.reads < 1) await settled();
    Object.assign(owner, { sequence: 5 });
    const own = get('/grouped/tux', seen(5));
    while (cache.stats().collapsed < 1) await settled();

    owner.gate.open();

    expect([(await early).json().at, (await own).json().at]).toEqual([1, 5]);
  });

  it('accepts the result of a load in flight that is new enough', async () => {
    owner.sequence = 5;
    owner.gate = createGate();
    const responses = [get('/grouped/tux'), get('/grouped/tux', seen(5))];
    while (cache.stats().collapsed < 1) await settled();

    owner.gate.open();

    expect((await Promise.all(responses)).map((response) => response.json().at)).toEqual([5, 5]);
    expect(owner.reads).toBe(1);
  });

  it.each(['9;9', 'nonsense', '3;1, 3;2', ''])(
    'causes exactly one reload if the version is malformed or was never issued: %s',
    async (field) => {
      await get('/grouped/tux');

      expect((await get('/grouped/tux', { 'min-version': field })).json()).toMatchObject({ at: 1 });
      expect(owner.reads).toBe(2);
    },
  );

  it('accepts a lower version from a load that started after the request arrived, so that a version that does not exist cannot cause endless reloads', async () => {
    owner.gate = createGate();
    const early = get('/grouped/tux');
    while (owner.reads < 1) await settled();
    const own = [get('/grouped/tux', seen(99)), get('/grouped/tux', seen(99))];
    while (cache.stats().collapsed < 2) await settled();

    owner.gate.open();

    expect((await Promise.all([early, ...own])).map((response) => response.json().at)).toEqual([1, 1, 1]);
    expect(owner.reads).toBe(2);
  });

  it('is served by the raw HTTP fast path only if the cached entry is new enough', async () => {
    await get('/grouped/tux');
    const fast = createRawFastPath(cache, { prefix: '/grouped/', key: (name) => `grouped/${name}`, before: app });
    const request = (headers: Record<string, string>) =>
      fast(
        { method: 'GET', url: '/grouped/tux', headers: { host: 'localhost:80', ...headers } } as never,
        { writeHead: () => undefined, end: () => undefined } as never,
      );

    expect([request({}), request(seen(1)), request(seen(2)), request({ 'min-version': '?' })]).toEqual([
      true,
      true,
      false,
      false,
    ]);
  });
});

describe("a cached route's conformance to RFC 9110, 9111 and 9211", () => {
  it.each([
    { field: 'W/"3.1-KcADKEWtkoLn"', status: 304, why: 'weak comparison' },
    { field: '"x,\\", W/"3.1-KcADKEWtkoLn"', status: 304, why: 'commas and backslashes are part of a tag' },
    { field: '"", "3.1-KcADKEWtkoLn"', status: 304, why: 'the empty tag is a tag' },
    { field: ' * ', status: 304, why: '* matches any existing resource' },
    { field: '"*"', status: 200, why: 'a quoted star is a tag' },
    { field: '"3.1-KcADKEWtkoLn', status: 200, why: 'an unclosed quote is not a valid entity tag' },
    { field: '"3.1-KcADKEWtkoLn "', status: 200, why: 'a tag cannot contain spaces' },
    { field: 'w/"3.2"', status: 200, why: 'another tag' },
  ])('responds to If-None-Match $field with $status, for both GET and HEAD: $why', async ({ field, status }) => {
    await get('/grouped/tux');

    const headers = { 'if-none-match': field };
    const both = [
      await get('/grouped/tux', headers),
      await app.inject({ method: 'HEAD', url: '/grouped/tux', headers }),
    ];

    expect(both.map(({ statusCode }) => statusCode)).toEqual([status, status]);
    expect(both[1]?.rawPayload.length).toBe(0);
    for (const response of both)
      expect(response.headers).toMatchObject({ etag: '"3.1-KcADKEWtkoLn"', 'cache-control': 'no-cache', age: '0' });
  });

  it('responds with 404, not 304, to If-None-Match: * for a missing resource (§13.1.2 applies to 2xx only)', async () => {
    owner.isAbsent = true;

    expect((await get('/grouped/tux', { 'if-none-match': '*' })).statusCode).toBe(404);
  });

  it('sends 304 without a body, Content-Length or Content-Type, even on a miss (§15.4.5)', async () => {
    const response = await get('/grouped/tux', { 'if-none-match': '"3.1-KcADKEWtkoLn"' });

    expect([
      response.statusCode,
      response.body,
      response.headers['content-type'],
      response.headers['cache-status'],
    ]).toEqual([304, '', undefined, 'frontend; fwd=uri-miss; stored']);
  });

  it('sends Age only with a response that comes from the cache (RFC 9111 §5.1)', async () => {
    const miss = await get('/grouped/tux');
    await scheduler.advance(1_999);

    expect([miss.headers['age'], (await get('/grouped/tux')).headers['age']]).toEqual([undefined, '1']);
  });

  it('fills the cache on a HEAD request, and responds as to a GET without the body', async () => {
    const head = await app.inject({ method: 'HEAD', url: '/grouped/tux' });

    expect([head.statusCode, head.rawPayload.length, head.headers['content-length']]).toEqual([200, 0, '21']);
    expect(await statusOf('/grouped/tux')).toContain('; hit;');
  });

  it('reports fwd=method in Cache-Status for a POST (RFC 9211 §2.2), and caches nothing', async () => {
    const response = await app.inject({ method: 'POST', url: '/grouped/tux' });

    expect([response.statusCode, response.headers['cache-status']]).toEqual([201, 'frontend; fwd=method']);
    expect(cache.stats().keys).toEqual([]);
  });
});

describe('the logDecisions option', () => {
  it('logs for each request whether it was a hit, a load or a bypass, and why', async () => {
    await get('/grouped/tux');
    await get('/grouped/tux');
    await get('/mine/cart');
    cache.invalidate('grouped/tux', { epoch: 3, sequence: 2 });
    owner.sequence = 2;
    await get('/grouped/tux');

    const logged = logger.lines.filter((line) => /^"|bypass/.test(line));
    expect(logged).toEqual([
      expect.stringMatching(/^"grouped\/tux" load: Nothing is cached: the key was not requested recently/),
      '"grouped/tux" hit: The entry of version 3.1 is fresh and the lease is valid.',
      'GET /mine/cart bypass: the route is private and its user function did not identify a user.',
      expect.stringMatching(
        /^"grouped\/tux" load: Nothing is cached: "grouped\/tux" was invalidated up to version 3\.2/,
      ),
    ]);
  });
});

describe('@Cached', () => {
  it('rejects contradictory options, and lists all problems in one error', () => {
    const bad = {
      key: () => undefined,
      scope: 'private',
      fastPath: true,
      public: true,
      ttlMs: 0,
      vary: ['two words'],
    } as const;

    expect(() => Cached(bad)(ShopController.prototype, 'same', {})).toThrow(
      /user and scope: 'private' must be set together[^]*public: true contradict[^]*fastPath: true contradict[^]*ttlMs must be/,
    );
  });
});
