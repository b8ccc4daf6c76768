import 'reflect-metadata';

import { setImmediate } from 'node:timers/promises';

import { describe, expect, it } from '@jest/globals';
import {
  Controller,
  Get,
  Header,
  Req,
  Res,
  StreamableFile,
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
type Reply = { header(name: string, value: string | string[]): unknown; getHeader(name: string): string; removeHeader(name: string): unknown };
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

describe.each(adapters)('the response headers that a method sets, on %s', (_, adapter) => {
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
    @Controller('toys')
    class Toys {
      @Get()
      @Header('X-Declared-Token', 'the same for all')
      @UseInterceptors(...before, CacheInterceptor, ...after)
      @Cached(options.scope === 'private' ? options : { public: true, inputs: () => [], ...options })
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

  it('are stored if storeHeaders lists them in any case', async () => {
    const { second, warnings } = await start(setting('x-next-token'), { options: { storeHeaders: ['X-Next-TOKEN'] } });

    expect(await second(ann)).toMatchObject({
      how: expect.stringContaining('; hit'),
      headers: { 'x-next-token': '1', 'x-declared-token': 'the same for all' },
    });
    expect(warnings).toEqual([]);
  });

  it.each(['before', 'after'])('do not include those of an interceptor %s the cache, even if listed', async (place) => {
    const { get } = await start(() => ['tux'], { [place]: [intercepting(renew)], options: { storeHeaders: ['x-auth-token'] } });
    await get(ann);

    expect(await get(bob)).toMatchObject({ how: expect.stringContaining('; hit'), token: 'for-bob' });
  });

  describe('prevent sharing', () => {
    describe.each<Record<string, string>>([{}, ann])('for a request with %j', (headers) => {
      it.each(['x-visitor', 'link', 'x-total-count', 'etag', 'content-language'])('with the name %s', async (name) => {
        const { second } = await start(setting(name));

        expect(await second(headers)).toMatchObject({ how: 'cache; fwd=bypass; detail=header', body: '["tux"]', headers: { [name]: '1' } });
      });
    });

    it.each<[string, Handler, string | undefined]>([
      ['removes', (_, reply) => reply.removeHeader('x-auth-token'), undefined],
      ['appends a member to', (_, reply) => reply.header('x-auth-token', `${reply.getHeader('x-auth-token')}, 1`), 'for-bob, 1'],
      ['appends a line to', (_, reply) => reply.header('x-auth-token', [reply.getHeader('x-auth-token'), '1']), 'for-bob, 1'],
    ])('even of a listed header that the method %s', async (_, change, token) => {
      const { get } = await start((request, reply) => (change(request, reply), ['tux']), {
        before: [intercepting(renew)],
        options: { storeHeaders: ['x-auth-token'] },
      });
      await get(ann);

      expect(await get(bob)).toMatchObject({ how: 'cache; fwd=bypass; detail=header', token });
    });

    it.each<[string, CachedOptions]>([
      ['public', {}],
      ['private', { scope: 'private', user: () => 'one tenant' }],
    ])('on a %s route, with one warning that has no value', async (_, options) => {
      const { get, warnings } = await start(renew, { options });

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
    ['status', (_, reply) => ((reply as never as { status(code: number): void }).status(201), [])],
  ])('yield to the refusal %s, which storeHeaders does not lift', async (reason, handler) => {
    const { second, warnings } = await start((request, reply) => (renew(request, reply), handler(request, reply)), {
      options: { storeHeaders: ['set-cookie', 'cache-control', 'vary'] },
      before: [intercepting(() => undefined)],
    });

    expect((await second(ann)).how).toContain(`detail=${reason}`);
    expect(warnings.filter((line) => line.includes('storeHeaders'))).toEqual([]);
  });

  it('are compared by verify, whose own call leaves none behind', async () => {
    let page = 1;
    const mismatches: string[] = [];
    const { get } = await start((_, reply) => (reply.header('x-page', String(page)), ['tux']), {
      options: { storeHeaders: ['x-page'] },
      cache: { verify: 1, onMismatch: ({ path }) => void mismatches.push(path) },
    });
    await get();
    page = 2;

    expect([(await get()).headers['x-page'], mismatches]).toEqual(['1', ['header x-page']]);
  });
});

describe('the option storeHeaders', () => {
  it.each([[['x-page-*']], ['x-page'], [['']]])('rejects %j', (storeHeaders) => {
    const decorate = Cached({ storeHeaders: storeHeaders as string[] });

    expect(() => decorate({}, 'list', { value: () => undefined })).toThrow(/storeHeaders must/);
  });
});
