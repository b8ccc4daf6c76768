import 'reflect-metadata';

import { EventEmitter } from 'node:events';
import { setImmediate } from 'node:timers/promises';

import { describe, expect, it } from '@jest/globals';
import {
  Controller,
  Get,
  Header,
  Req,
  Res,
  StreamableFile,
  UseGuards,
  UseInterceptors,
  type NestInterceptor,
} from '@nestjs/common';

import { adapters, routeApplication } from '../../test/route-application.js';
import type { KeepingOptions } from '../serving/cache-options.js';
import { absent } from '../serving/loaded.js';
import { createGate } from '../testing/gate.js';
import { CacheInterceptor } from './cache.interceptor.js';
import { Cached, type CachedOptions } from './cached.decorator.js';

type Request = { headers: Record<string, string>; user?: string };
type Reply = { header(name: string, value: string): unknown; removeHeader(name: string): unknown };
type Handler = (request: Request, reply: Reply) => unknown;

const ann = { authorization: 'ann' };
const bob = { authorization: 'bob' };
const setting =
  (name: string): Handler =>
  (_, reply) => (reply.header(name, '1'), ['tux']);
const renew: Handler = (request, reply) => (
  reply.header('X-Auth-Token', `for-${request.headers['authorization']}`),
  ['tux']
);
const intercepting = (handler: Handler): NestInterceptor => ({
  intercept(context, next) {
    handler(context.switchToHttp().getRequest(), context.switchToHttp().getResponse());
    return next.handle();
  },
});

describe.each(adapters)('the response headers that a load sets, on %s', (platform, adapter) => {
  const startApplication = routeApplication(adapter);

  async function start(
    handler: Handler,
    {
      options = {} as CachedOptions,
      cache = {} as KeepingOptions,
      before = [] as NestInterceptor[],
      after = [] as NestInterceptor[],
    } = {},
  ) {
    const login = {
      canActivate(context: { switchToHttp(): { getRequest(): Request } }) {
        const request = context.switchToHttp().getRequest();
        if (request.headers['x-request-id'] !== undefined) request.user = 'ann';
        return true;
      },
    };
    @Controller('toys')
    class Toys {
      @Get()
      @Header('X-Declared-Token', 'the same for all')
      @UseGuards(login)
      @UseInterceptors(...before, CacheInterceptor, ...after)
      @Cached(options.scope === 'private' ? options : { public: true, ...options })
      list(@Req() request: never, @Res({ passthrough: true }) reply: never) {
        return handler(request, reply);
      }
    }
    const app = await startApplication({ controllers: [Toys], cache });
    const get = async (headers: Record<string, string> = {}) => {
      const response = await app.get('/toys', headers);
      return { ...response, token: response.headers['x-auth-token'], how: String(response.headers['cache-status']) };
    };
    const second = async (headers: Record<string, string> = {}) => (await get(headers), get(headers));
    return { ...app, get, second };
  }

  describe('are stored', () => {
    it('if they are content headers, or come from @Header', async () => {
      const names =
        'Content-Language Access-Control-Allow-Credentials Cache-Control CDN-Cache-Control ETag Last-Modified Expires Pragma Age Date Location Link Accept-Ranges Server-Timing X-Response-Time X-Total-Count';
      const { second, warnings } = await start((request, reply) =>
        names.split(' ').map((name) => setting(name)(request, reply)),
      );

      expect(await second(ann)).toMatchObject({
        how: expect.stringContaining('; hit'),
        headers: { 'x-total-count': '1', 'x-declared-token': 'the same for all' },
      });
      expect(warnings).toEqual([]);
    });

    it.each(['x-page', 'x-author', 'x-oauth-scopes'])(
      'for an anonymous request with the neutral name %s',
      async (name) => {
        const { second } = await start(setting(name));

        expect(await second()).toMatchObject({ how: expect.stringContaining('; hit'), headers: { [name]: '1' } });
      },
    );

    it('if storeHeaders lists them in any case', async () => {
      const { second } = await start(setting('x-next-token'), { options: { storeHeaders: ['X-Next-TOKEN'] } });

      expect(await second(ann)).toMatchObject({
        how: expect.stringContaining('; hit'),
        headers: { 'x-next-token': '1' },
      });
    });
  });

  it('do not include those that are set outside the load, or that it removes', async () => {
    const { get } = await start((_, reply) => (reply.removeHeader('x-declared-token'), ['tux']), {
      before: [intercepting(renew)],
    });
    await get(ann);

    expect(await get(bob)).toMatchObject({ how: expect.stringContaining('; hit'), token: 'for-bob' });
  });

  describe('prevent sharing', () => {
    it.each<Record<string, string>>([ann, { cookie: 'a=b' }, { 'x-request-id': 'the guard sets user' }])(
      'for a request with %j',
      async (headers) => {
        const { second } = await start(setting('x-page'));

        expect(await second(headers)).toMatchObject({
          how: 'cache; fwd=bypass; detail=header',
          body: '["tux"]',
          headers: { 'x-page': '1' },
        });
      },
    );

    it.each<[string, Handler]>([
      ['sets the user', (request) => (request.user = 'ann')],
      ['removes the credentials', (request) => delete request.headers['authorization']],
    ])('if an inner interceptor %s', async (title, change) => {
      const { second } = await start(setting('x-page'), { after: [intercepting(change)] });

      // On NodeAdapter, the cache assumes that later code reads the request, so the new property alone prevents sharing.
      const detail = platform === 'NodeAdapter' && title === 'sets the user' ? 'locals' : 'header';
      expect((await second(title === 'sets the user' ? {} : ann)).how).toContain(`detail=${detail}`);
    });

    it.each([
      'Authorization',
      'X-AccessToken',
      'X-Session-Id',
      'X-CSRF',
      'XSRF-Value',
      'X-JWT',
      'Auth',
      'X-Auth',
      'X-Auth-Key',
    ])('for an anonymous request with the name %s', async (name) => {
      const { second } = await start(setting(name));

      expect((await second()).how).toContain('detail=header');
    });

    it.each<[string, CachedOptions]>([
      ['public', {}],
      ['private', { scope: 'private', user: () => 'one tenant' }],
    ])('on a %s route, with one warning that has no value', async (_, options) => {
      const { get, warnings } = await start(() => ['tux'], { options, after: [intercepting(renew)] });

      expect([await get(ann), await get(bob)]).toMatchObject([{ token: 'for-ann' }, { token: 'for-bob' }]);
      expect(warnings).toEqual([expect.stringMatching(/Toys\.list.*storeHeaders: \["x-auth-token"\]/)]);
      expect(warnings[0]).not.toContain('for-ann');
    });

    it('with requests that wait for the load', async () => {
      const gate = createGate();
      const { get, cache } = await start((request, reply) => gate.passed.then(() => renew(request, reply)));

      const responses = Promise.all([get(ann), get(bob)]);
      while (cache.stats().collapsed === 0) await setImmediate();
      gate.open();

      expect(await responses).toMatchObject([{ token: 'for-ann' }, { token: 'for-bob' }]);
    });

    it.each<[string, () => unknown, object]>([
      ['a file', () => new StreamableFile(Buffer.from('tux')), { status: 200, body: 'tux' }],
      ['an absent result', () => absent(), { status: 404 }],
    ])('of %s, which its own caller still receives', async (_, result, expected) => {
      const { get } = await start((request, reply) => (renew(request, reply), result()));
      await get(ann);

      expect(await get(bob)).toMatchObject({ ...expected, token: 'for-bob' });
    });
  });

  it.each<[string, Handler]>([
    ['set-cookie', setting('Set-Cookie')],
    ['cache-control', (_, reply) => (reply.header('Cache-Control', 'no-store'), [])],
    ['vary', (_, reply) => (reply.header('Vary', '*'), [])],
    ['uncopyable', () => ({ toy: new EventEmitter() })],
  ])('yield to the refusal %s, which storeHeaders does not lift', async (reason, handler) => {
    const { second, warnings } = await start((request, reply) => (renew(request, reply), handler(request, reply)), {
      options: { storeHeaders: ['set-cookie'] },
      before: [intercepting(() => undefined)],
    });

    expect((await second(ann)).how).toContain(`detail=${reason}`);
    expect(warnings.filter((line) => line.includes('storeHeaders'))).toEqual([]);
  });

  it('are left out when verify compares a load that cannot be shared', async () => {
    let price = 10;
    const mismatches: string[] = [];
    const { get } = await start(
      (request, reply) => (reply.header('x-page', String(request.headers['cookie'])), { price }),
      {
        cache: { verify: 1, onMismatch: ({ path }) => void mismatches.push(path) },
      },
    );
    await get();

    expect((await get({ cookie: 'a=b' })).how).toContain('; hit');
    expect(mismatches).toEqual([]);
    price = 11;
    await get({ cookie: 'a=b' });
    expect(mismatches).toEqual(['price']);
  });
});

describe('the option storeHeaders', () => {
  it.each([[['x-page-*']], ['x-page'], [['']]])('rejects %j', (storeHeaders) => {
    const decorate = Cached({ storeHeaders: storeHeaders as string[] });

    expect(() => decorate({}, 'list', { value: () => undefined })).toThrow(/storeHeaders must/);
  });
});
