import 'reflect-metadata';

import { createReadStream } from 'node:fs';
import { Readable } from 'node:stream';

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import {
  ClassSerializerInterceptor,
  Controller,
  Get,
  Header,
  HttpCode,
  Module,
  NotFoundException,
  Query,
  Redirect,
  Res,
  StreamableFile,
  UseInterceptors,
  type CallHandler,
  type ExecutionContext,
  type INestApplication,
  type NestInterceptor,
} from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { Exclude } from 'class-transformer';
import { map } from 'rxjs';

import { CoherentCacheModule } from '../module/coherent-cache.module.js';
import { CacheInterceptor } from './cache.interceptor.js';
import { Cached } from './cached.decorator.js';

/** The methods that Express and Fastify responses have in common. */
interface AnyResponse {
  header(name: string, value: string | string[]): unknown;
  status(code: number): unknown;
  removeHeader(name: string): unknown;
}

/** Mutates the handler's result, as the interceptors of applications sometimes do. */
class Counting implements NestInterceptor {
  intercept(_: ExecutionContext, next: CallHandler) {
    return next.handle().pipe(
      map((toy: { views?: number; cost?: number }) => {
        toy.views = (toy.views ?? 0) + 1;
        delete toy.cost;
        return toy;
      }),
    );
  }
}

class Toy {
  name = 'tux';
  @Exclude() cost = 7;
}

const inputs = () => [];
const runs = new Map<string, number>();

/** Typical handlers of an application. Each one counts its calls in `runs`. */
@Controller('kept')
class CacheableController {
  @Get('object') @Cached() object() {
    return { a: 1, at: new Date(0), none: null, left: undefined };
  }
  @Get('null') @Cached() null() {
    return null;
  }
  @Get('undefined') @Cached() undefined() {
    return undefined;
  }
  @Get('false') @Cached() false() {
    return false;
  }
  @Get('zero') @Cached() zero() {
    return 0;
  }
  @Get('empty') @Cached() empty() {
    return '';
  }
  @Get('text') @Cached() text() {
    return 'hé';
  }
  @Get('date') @Cached() date() {
    return new Date(0);
  }
  @Get('buffer') @Cached() buffer() {
    return Buffer.from([1, 2, 255, 254]);
  }
  @Get('bytes') @Cached() bytes() {
    return new Uint8Array([1, 2, 3]);
  }
  @Get('png') @Header('Content-Type', 'image/png') @Cached() png() {
    return Buffer.from([137, 80, 78, 71]);
  }
  @Get('xml') @Header('Content-Type', 'application/xml') @Cached() xml() {
    return '<a/>';
  }
  @Get('json-type') @Header('Content-Type', 'application/vnd.api+json') @Cached() jsonType() {
    return { a: 1 };
  }
  @Get('wrong-type') @Header('Content-Type', 'text/csv') @Cached() wrongType() {
    return { a: 1 };
  }
  @Get('attachment') @Header('Content-Disposition', 'attachment; filename="t.csv"') @Cached() attachment() {
    return 'a,b\n';
  }
  @Get('public') @Header('Cache-Control', 'public, max-age=300') @Cached() public() {
    return { a: 1 };
  }
  @Get('file') @Cached() file() {
    return new StreamableFile(Buffer.from('toys'), {
      type: 'text/csv',
      disposition: 'attachment; filename="toys.csv"',
    });
  }
  @Get('file-stream') @Cached() fileStream() {
    return new StreamableFile(Readable.from(['file ', 'of ', 'toys']));
  }
  @Get('file-on-disk') @Cached() fileOnDisk() {
    return new StreamableFile(createReadStream(new URL('../../jest.config.js', import.meta.url)), {
      type: 'text/javascript',
    });
  }
  @Get('stream') @Cached() stream() {
    return Readable.from(['file ', 'of ', 'toys']);
  }
  @Get('no-content') @HttpCode(204) @Cached() noContent() {
    return undefined;
  }
  @Get('other-status') @HttpCode(203) @Cached() otherStatus() {
    return { a: 1 };
  }
  @Get('redirect') @Redirect('/elsewhere', 307) @Cached() redirect() {
    return { url: '/kept/object' };
  }
  @Get('own-headers') @Cached({ inputs, storeHeaders: ['X-Total-Count', 'Link', 'X-Given'] }) ownHeaders(@Res({ passthrough: true }) response: AnyResponse) {
    response.header('X-Total-Count', '5');
    response.header('Link', '</kept?page=2>; rel="next"');
    response.header('X-Given', 'by the method');
    return [1, 2];
  }
  @Get('own-type') @Cached({ inputs, storeHeaders: ['Content-Type'] }) ownType(@Res({ passthrough: true }) response: AnyResponse) {
    response.header('Content-Type', 'image/svg+xml');
    return '<svg/>';
  }
  @Get('own-etag') @Cached({ inputs, storeHeaders: ['ETag'] }) ownEtag(@Res({ passthrough: true }) response: AnyResponse) {
    response.header('ETag', '"mine"');
    return { a: 1 };
  }
  @Get('changed') @UseInterceptors(Counting) @Cached() changed() {
    return { name: 'tux', cost: 7 };
  }
  @Get('serialized') @UseInterceptors(ClassSerializerInterceptor) @Cached() serialized() {
    return new Toy();
  }
  @Get('page') @Cached() page(@Query('page') page = '1') {
    return { page };
  }
  /** This value cannot be serialized as JSON, so the framework reports an error for each request. */
  @Get('bigint') @Cached() bigint() {
    return { n: 10n };
  }
}

/** Responses that are meant for one client, and errors. They are never cached. */
@Controller('for-one')
class UnshareableController {
  private count(name: string) {
    runs.set(name, (runs.get(name) ?? 0) + 1);
    return { run: runs.get(name) };
  }

  @Get('cookie') @Cached({ inputs }) cookie(@Res({ passthrough: true }) response: AnyResponse) {
    const body = this.count('cookie');
    response.header('Set-Cookie', `visit=${body.run}`);
    return body;
  }
  @Get('no-store') @Header('Cache-Control', 'no-store') @Cached() noStore() {
    return this.count('no-store');
  }
  @Get('private') @Cached({ inputs }) private(@Res({ passthrough: true }) response: AnyResponse) {
    response.header('Cache-Control', 'private, max-age=60');
    return this.count('private');
  }
  @Get('varying') @Cached({ inputs }) varying(@Res({ passthrough: true }) response: AnyResponse) {
    response.header('Vary', '*');
    return this.count('varying');
  }
  @Get('own-status') @Cached({ inputs }) ownStatus(@Res({ passthrough: true }) response: AnyResponse) {
    response.status(203);
    return this.count('own-status');
  }
  @Get('unavailable') @Cached({ inputs }) unavailable(@Res({ passthrough: true }) response: AnyResponse) {
    response.status(503);
    return this.count('unavailable');
  }
  @Get('long-file') @Cached() longFile() {
    this.count('long-file');
    return new StreamableFile(Readable.from(Array.from({ length: 40 }, (_, index) => `${index};`.repeat(10))));
  }
  @Get('long-stream') @Cached() longStream() {
    this.count('long-stream');
    return Readable.from(Array.from({ length: 40 }, (_, index) => `${index};`.repeat(10)));
  }
  @Get('lost-file') @Cached() lostFile() {
    this.count('lost-file');
    return new StreamableFile(createReadStream('/no/such/file'));
  }
  @Get('missing') @Cached() missing() {
    this.count('missing');
    throw new NotFoundException('no such toy');
  }
}

const adapters = [
  { platform: 'Express', createAdapter: () => new ExpressAdapter() },
  { platform: 'Fastify', createAdapter: () => new FastifyAdapter() },
];

describe.each(adapters)('a route with @Cached on $platform', ({ createAdapter }) => {
  const apps: INestApplication[] = [];
  let plain: string;
  let cached: string;

  async function start(isCached: boolean): Promise<string> {
    @Module({
      imports: [CoherentCacheModule.forRoot({ instances: 'one', metrics: false, streamBytesMax: 400 })],
      controllers: [CacheableController, UnshareableController],
    })
    class AppModule {}

    const app = await NestFactory.create(AppModule, createAdapter(), { logger: false });
    app.use((_: unknown, response: { setHeader(name: string, value: string): void }, next: () => void) => {
      response.setHeader('X-Given', 'by a middleware');
      next();
    });
    if (isCached) app.useGlobalInterceptors(app.get(CacheInterceptor));
    apps.push(app);
    await app.listen(0, '127.0.0.1');
    return app.getUrl();
  }

  beforeAll(async () => {
    plain = await start(false);
    cached = await start(true);
  });

  afterAll(() => Promise.all(apps.map((app) => app.close())));

  /** Returns the response without the headers that belong to the cache or to the connection. */
  async function request(origin: string, path: string) {
    const reply = await fetch(origin + path, { redirect: 'manual' });
    const of = new Set(['date', 'connection', 'keep-alive', 'etag', 'age', 'cache-status', 'transfer-encoding']);
    const headers = Object.fromEntries([...reply.headers].filter(([name]) => !of.has(name)));
    if (headers['cache-control'] === 'no-cache') delete headers['cache-control'];
    const body = Buffer.from(await reply.arrayBuffer()).toString('latin1');
    return { observed: { status: reply.status, headers, body }, how: reply.headers.get('cache-status') };
  }

  const pathsOf = (prefix: string, controller: { prototype: object }) =>
    Object.getOwnPropertyNames(controller.prototype)
      .filter((name) => name !== 'constructor')
      .map((name) => Reflect.getMetadata('path', (controller.prototype as Record<string, object>)[name] as object))
      .filter((path): path is string => typeof path === 'string')
      .map((path) => `/${prefix}/${path}`);

  it.each(pathsOf('kept', CacheableController))(
    'sends the same response for %s without the cache, on a miss, from a shared load, and on a hit',
    async (path) => {
      const expected = await request(plain, path);

      const together = await Promise.all([request(cached, path), request(cached, path), request(cached, path)]);
      const hits = [await request(cached, path), await request(cached, path)];

      for (const { observed } of [...together, ...hits]) expect(observed).toEqual(expected.observed);
      expect(hits.map(({ how }) => how)).toEqual([
        expect.stringContaining('; hit;'),
        expect.stringContaining('; hit;'),
      ]);
    },
  );

  it.each(pathsOf('for-one', UnshareableController))(
    'runs the handler again for each request to %s, whose response must not be cached',
    async (path) => {
      const name = path.split('/').at(-1) as string;
      const expected = await request(plain, path);
      runs.delete(name);

      const responses = await Promise.all([request(cached, path), request(cached, path), request(cached, path)]);
      responses.push(await request(cached, path));

      expect(responses.map(({ observed }) => observed.status)).toEqual(responses.map(() => expected.observed.status));
      expect(responses.some(({ how }) => how?.includes('; hit;'))).toBe(false);
      expect(runs.get(name)).toBe(4);
      if (!expected.observed.body.includes('"run"'))
        expect(responses.map(({ observed }) => observed.body)).toEqual(responses.map(() => expected.observed.body));
    },
  );
});
