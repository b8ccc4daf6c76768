import 'reflect-metadata';

import { once } from 'node:events';
import {
  createServer,
  request as httpRequest,
  type IncomingMessage,
  type RequestOptions,
  type Server,
} from 'node:http';
import { connect } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { Controller, Get, Logger, Req, type NestInterceptor } from '@nestjs/common';
import { NestFactory, type AbstractHttpAdapter } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { NodeAdapter } from '@nestjs/platform-node';

import { CoherentCacheModule } from '../module/coherent-cache.module.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { CacheInterceptor } from './cache.interceptor.js';
import { Cached } from './cached.decorator.js';

type Request = IncomingMessage & { raw?: IncomingMessage };

interface Setup {
  readonly options?: { ignoreLocals?: string[]; verify?: number; onMismatch?: () => void };
  readonly outer?: NestInterceptor[];
}

const cleanups: (() => unknown)[] = [];

afterEach(() => Promise.all(cleanups.splice(0).map((cleanup) => cleanup())));

async function listen(server: Server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  cleanups.push(() => server.close());
  return (server.address() as AddressInfo).port;
}

async function send(port: number, options: RequestOptions = {}, body?: string) {
  const request = httpRequest({ host: '127.0.0.1', port, path: '/toys/tux', agent: false, ...options }).end(body);
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  const { value } = JSON.parse((await text(response)) || '{}') as { value?: unknown };
  return { value, isHit: String(response.headers['cache-status']).includes('; hit') };
}

async function start(
  adapter: AbstractHttpAdapter,
  handler: (request: Request) => unknown,
  { options, outer = [] }: Setup = {},
) {
  @Controller('toys')
  class ToysController {
    @Get(':name') @Cached({ inputs: () => [], public: true, key: () => 'toys/tux' }) async find(@Req() request: Request) {
      return { value: await handler(request) };
    }
  }
  const app = await NestFactory.create(
    {
      module: class Shop {},
      imports: [CoherentCacheModule.forRoot({ instances: 'one', ...options })],
      controllers: [ToysController],
    },
    adapter,
    { logger: false, abortOnError: false },
  );
  cleanups.push(() => app.close());
  await app.useGlobalInterceptors(...outer, app.get(CacheInterceptor)).init();
  if (adapter instanceof FastifyAdapter) await adapter.getInstance().ready();
  const server = app.getHttpServer() as Server;
  return { app, server, cache: app.get(CoherentCache), port: await listen(server) };
}

const hit = (value: unknown) => ({ value, isHit: true });
const miss = (value: unknown) => ({ value, isHit: false });
const echoBody = (request: Request) => text(request.raw ?? request);
const logging: NestInterceptor = { intercept: (_, next) => next.handle() };

describe.each([
  ['Express', (): AbstractHttpAdapter => new ExpressAdapter()],
  ['Fastify', (): AbstractHttpAdapter => new FastifyAdapter()],
  ['NodeAdapter', (): AbstractHttpAdapter => new NodeAdapter()],
])('a cached route on %s', (_, adapter) => {
  it.each([{ 'content-length': '3' }, { 'transfer-encoding': 'chunked' }])(
    'shares nothing with a request that has a body and %j',
    async (headers) => {
      const { port } = await start(adapter(), echoBody);

      expect(await send(port, { headers }, 'one')).toEqual(miss('one'));
      expect(await send(port, { headers, method: 'HEAD' }, 'two')).toEqual(miss(undefined));
      expect(await send(port)).toEqual(miss(''));
      expect(await send(port, { headers }, 'two')).toEqual(miss('two'));
      expect(await send(port, { headers, method: 'HEAD' }, 'two')).toEqual(miss(undefined));
      expect(await send(port, { headers: { 'content-length': '0' } })).toEqual(hit(''));
    },
  );

  it('has hits and finds a wrong key if the server listens on a new port for each request', async () => {
    let price = 10;
    const onMismatch = jest.fn();
    const { server, cache } = await start(adapter(), () => price, { options: { verify: 1, onMismatch } });
    const read = () => once(server.close(), 'close').then(async () => send(await listen(server)));
    expect([await read(), await read()]).toEqual([miss(10), hit(10)]);

    await cache.mutate('toys/wrong', () => void (price = 12));
    await read();

    expect(onMismatch).toHaveBeenCalledTimes(1);
  });

  it('has separate entries for a second server, and for other ports and names in Host', async () => {
    const { server, port: firstPort } = await start(adapter(), ({ headers }) => headers.host);
    const second = await listen(createServer((request, response) => server.emit('request', request, response)));
    await once(server.close(), 'close');
    const port = await listen(server);

    for (const host of new Set([
      `127.0.0.1:${port}`,
      '127.0.0.1:81',
      `localhost:${port}`,
      `shop:${port}`,
      `shop:${firstPort}`,
    ]))
      expect(await send(port, { headers: { host } })).toEqual(miss(host));
    expect(await send(second)).toEqual(miss(`127.0.0.1:${second}`));
  });

  it.each([
    [[], ['["request.start", "request.startTime"]']],
    [['request.start'], ['["request.startTime"]']],
    [['request.start', 'request.startTime'], []],
  ])('with ignoreLocals %j, has hits or names the values that prevent them', async (ignoreLocals, advice) => {
    const warn = jest.spyOn(Logger.prototype, 'warn').mockClear();
    const handler = (request: Request) => void Object.assign(request, { start: 1, startTime: 1 });
    const { port } = await start(adapter(), handler, { options: { ignoreLocals }, outer: [logging] });
    await send(port);

    expect((await send(port)).isHit).toBe(advice.length === 0);
    expect(warn.mock.calls.flatMap(([message]) => /ignoreLocals: (\[.*])/.exec(String(message))?.[1] ?? [])).toEqual(
      advice,
    );
  });
});

it('shares nothing with an HTTP/2 request that has a body without Content-Length', async () => {
  const handler = jest.fn(echoBody);
  const { port } = await start(new FastifyAdapter({ http2: true }), handler);
  const session = connect(`http://127.0.0.1:${port}`);
  cleanups.unshift(() => session.close());

  for (const value of ['one', '', 'two', '']) {
    const stream = session.request({ ':path': '/toys/tux' }, { endStream: value === '' });
    expect(JSON.parse(await text(value === '' ? stream : stream.end(value)))).toEqual({ value });
  }
  expect(handler).toHaveBeenCalledTimes(3);
});
