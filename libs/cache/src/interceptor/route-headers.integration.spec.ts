import 'reflect-metadata';

import { get as httpGet, type IncomingMessage, type ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import {
  Controller,
  Get,
  Header,
  Param,
  Req,
  Res,
  StreamableFile,
  UseGuards,
  UseInterceptors,
  type CanActivate,
  type ExecutionContext,
  type INestApplication,
  type NestInterceptor,
} from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { NodeAdapter } from '@nestjs/platform-node';
import { tap } from 'rxjs';

import { CoherentCacheModule } from '../module/coherent-cache.module.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { missesPerSample } from '../serving/miss-causes.js';
import { createGate } from '../testing/gate.js';
import { CacheInterceptor } from './cache.interceptor.js';
import { Cached, type CachedOptions } from './cached.decorator.js';

interface Request {
  readonly headers: Record<string, string | undefined>;
}
interface Response {
  header(name: string, value: string): unknown;
}

const setVary = (context: ExecutionContext, value: string) =>
  context.switchToHttp().getResponse<Response>().header('vary', value);
const varyGuard = (value: string): CanActivate => ({ canActivate: (context) => Boolean(setVary(context, value)) });
const varyAfterwards = (value: string): NestInterceptor => ({
  intercept: (context, next) => next.handle().pipe(tap(() => setVary(context, value))),
});
const agentOf = ({ headers }: Request) => [headers['user-agent']];

/** These methods read only headers from the request. */
const Declared = (options?: CachedOptions) => Cached({ inputs: () => [], storeHeaders: ['vary'], ...options });

let slow = { arrivals: 0, gate: createGate() };

@Controller('own')
@UseInterceptors(CacheInterceptor)
class OwnController {
  @Get('path') @Declared() path(@Req() { headers }: Request) {
    return [headers['x-tenant']];
  }
  @Get('key/:name') @Declared({ key: ({ name }) => `keyed/${name}` }) key(@Req() { headers }: Request) {
    return [headers['x-tenant']];
  }
  @Get('rewritten')
  @UseGuards({
    canActivate(context) {
      const { headers } = context.switchToHttp().getRequest<Request>();
      headers['x-tenant'] = headers['user-agent'];
      return true;
    },
  } satisfies CanActivate)
  @Declared()
  rewritten(@Req() { headers }: Request) {
    return [headers['x-tenant']];
  }
  @Get('decorator') @Header('Vary', 'User-Agent') @Declared({ vary: ['dnt'] }) decorator(@Req() request: Request) {
    return agentOf(request);
  }
  @Get('middleware') @Declared() middleware(@Req() request: Request) {
    return agentOf(request);
  }
  @Get('guard') @UseGuards(varyGuard('User-Agent')) @Declared({ ignoreHeaders: ['*'] }) guard(@Req() request: Request) {
    return agentOf(request);
  }
  @Get('handler') @Declared() handler(@Req() request: Request, @Res({ passthrough: true }) response: Response) {
    response.header('vary', 'User-Agent');
    return agentOf(request);
  }
  @Get('language') @Declared() language(@Req() { headers }: Request, @Res({ passthrough: true }) response: Response) {
    response.header('vary', 'Accept-Language');
    return [headers['accept-language']];
  }
  @Get('encoding') @Declared() encoding(@Req() { headers }: Request, @Res({ passthrough: true }) response: Response) {
    response.header('vary', 'Accept-Encoding');
    return [headers['accept-encoding']];
  }
  @Get('slow')
  @UseGuards({ canActivate: () => (++slow.arrivals === 2 && setImmediate(slow.gate.open), true) })
  @Declared()
  async slow(@Req() request: Request, @Res({ passthrough: true }) response: Response) {
    await slow.gate.passed;
    response.header('vary', 'User-Agent');
    return agentOf(request);
  }
  @Get('star') @UseGuards(varyGuard('*')) @Declared() star(@Req() request: Request) {
    return agentOf(request);
  }
  @Get('cors') @UseGuards(varyGuard('Origin, Accept-Encoding')) @Declared({ ignoreHeaders: ['Origin'] }) cors() {
    return [];
  }
  @Get('split') @Declared() split() {
    return [];
  }
  @Get('declared') @Declared({ vary: ['x-job'] }) declared() {
    return [];
  }
  @Get('cold/:id') @Declared() cold(@Param('id') id: string) {
    return [id];
  }
  @Get('file') @Declared() file() {
    return new StreamableFile(Buffer.from('["tux"]'));
  }
  @Get('cookie') @Declared() cookie() {
    return [];
  }
}

@Controller('outer')
class OuterController {
  @Get('agent') @UseInterceptors(varyAfterwards('User-Agent'), CacheInterceptor) @Declared() agent(@Req() r: Request) {
    return agentOf(r);
  }
  @Get('star') @UseInterceptors(varyAfterwards('*'), CacheInterceptor) @Declared() star(@Req() request: Request) {
    return agentOf(request);
  }
}

describe.each([
  ['Express', () => new ExpressAdapter()],
  ['Fastify', () => new FastifyAdapter()],
  ['NodeAdapter', () => new NodeAdapter()],
])('request headers in the key of a cache for one process, on %s', (_, adapter) => {
  const warnings: string[] = [];
  let app: INestApplication;
  let url: string;

  beforeAll(async () => {
    const cache = CoherentCacheModule.forRoot({ instances: 'one', metrics: false, ignoreHeaders: ['X-Edge-*'] });
    const root = { module: class AppModule {}, imports: [cache], controllers: [OwnController, OuterController] };
    const logger = { log() {}, error() {}, warn: (message: string) => void warnings.push(message) };
    app = await NestFactory.create(root, adapter(), { logger });
    app.use((request: IncomingMessage, response: ServerResponse, next: () => void) => {
      if (request.url === '/own/middleware') response.setHeader('vary', 'User-Agent');
      next();
    });
    await app.listen(0, '127.0.0.1');
    url = await app.getUrl();
  });
  afterAll(() => app.close());

  async function get(path: string, headers: Record<string, string> = {}) {
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      httpGet(`${url}/${path}`, { headers }, resolve).on('error', reject),
    );
    const [value] = JSON.parse(await text(response)) as unknown[];
    return { value, isHit: String(response.headers['cache-status']).includes('hit'), vary: response.headers.vary };
  }

  /** Sends one request for each letter, with that letter as the header's value. A hit is returned in upper case. */
  async function served(path: string, header: string, letters: string): Promise<string> {
    let result = '';
    for (const letter of letters) {
      const { value, isHit } = await get(path, { [header]: letter });
      result += isHit ? String(value).toUpperCase() : String(value);
    }
    return result;
  }

  it('stays within the listener limit of a response that loads a file and that a request logger watches', async () => {
    const counts: number[] = [];
    app.getHttpServer().prependOnceListener('request', (_request: unknown, response: ServerResponse) => {
      response.on('newListener', (event: string) => counts.push(response.listenerCount(event) + 1));
      for (const event of ['close', 'finish']) response.on(event, () => undefined);
    });

    expect(await get('own/file')).toMatchObject({ value: 'tux', isHit: false });
    expect(Math.max(...counts)).toBeLessThanOrEqual(10);
  });

  it.each([
    ['own/path', 'x-tenant'],
    ['own/key/tux', 'x-tenant'],
    ['own/decorator', 'user-agent'],
    ['own/language', 'accept-language'],
  ])('caches %s separately for each value of %s from the first request on', async (path, header) => {
    expect(await served(path, header, 'abab')).toBe('abAB');
  });

  it.each([
    ['own/middleware', 'user-agent'],
    ['own/guard', 'user-agent'],
    ['own/handler', 'user-agent'],
    ['own/encoding', 'accept-encoding'],
    ['outer/agent', 'user-agent'],
  ])('adds a well-known header to the key of %s once a response has named it in Vary', async (path, header) => {
    expect(await served(path, header, 'ababa')).toBe('abaBA');
  });

  it('does not share the load that first names a header in Vary with a concurrent request', async () => {
    slow = { arrivals: 0, gate: createGate() };

    const responses = await Promise.all(['a', 'b'].map((agent) => get('own/slow', { 'user-agent': agent })));

    expect(responses.map(({ value }) => value)).toEqual(['a', 'b']);
  });

  it.each(['own/star', 'outer/star'])('does not share a response with Vary: *: %s', async (path) => {
    expect(await served(path, 'user-agent', 'abab')).toBe('abab');
  });

  it('uses the headers as a guard has left them', async () => {
    await get('own/rewritten', { 'user-agent': 'a' });

    expect((await get('own/rewritten', { 'user-agent': 'b', 'x-tenant': 'a' })).value).toBe('b');
  });

  it('sends the same Vary with a hit as with a miss', async () => {
    const [miss, hit] = [await get('own/decorator?again'), await get('own/decorator?again')];

    expect([miss.vary, hit.vary, hit.isHit]).toEqual(['User-Agent, dnt', 'User-Agent, dnt', true]);
  });

  it('shares an entry across ignored headers, Min-Version, and the Vary of CORS and compression', async () => {
    const headers = (value: string) =>
      Object.fromEntries(['origin', 'accept-encoding', 'x-edge-id', 'min-version'].map((name) => [name, value]));
    await get('own/cors', headers('a'));

    expect((await get('own/cors', headers('b'))).isHit).toBe(true);
  });

  it('explains and invalidates all variants by their key', async () => {
    const cache = app.get(CoherentCache);
    await served('own/key/fox', 'x-tenant', 'ab');
    expect(cache.explain('keyed/fox').wouldServe).toBe('hit');

    cache.invalidate('keyed/fox');

    expect(await served('own/key/fox', 'x-tenant', 'ab')).toBe('ab');
  });

  it('logs once which header or cookie causes most misses of a route, without its value', async () => {
    for (let count = 0; count < 2 * missesPerSample; count++) {
      const headers = { 'x-job': `secret${count}`, accept: count % 10 === 0 ? 'text/json' : '*/*' };
      await Promise.all([
        ...['own/split', 'own/declared', `own/cold/${count}`].map((path) => get(path, headers)),
        get('own/cookie', { cookie: `_ga=secret${count}` }),
      ]);
    }

    expect([...warnings].sort()).toEqual([
      expect.stringMatching(/^Most misses of OwnController.cookie .* Cookie header.* public: true/),
      expect.stringMatching(/^Most misses of OwnController.split .* headers: x-job\. .* ignoreHeaders/),
    ]);
    expect(warnings.join()).not.toContain('secret');
  }, 30_000);
});
