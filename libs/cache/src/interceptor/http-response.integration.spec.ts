import 'reflect-metadata';

import { createServer, type RequestListener } from 'node:http';

import { describe, expect, it } from '@jest/globals';
import {
  Controller,
  Get,
  Header,
  Res,
  UseInterceptors,
  type INestApplication,
  type NestInterceptor,
} from '@nestjs/common';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { tap } from 'rxjs';

import { adapters, routeApplication } from '../../test/route-application.js';
import { createRawFastPath } from '../fast-path/raw-fast-path.js';
import { CacheInterceptor } from './cache.interceptor.js';
import { Cached } from './cached.decorator.js';

interface Reply {
  header(name: string, value: string): Reply;
}

const future = 'Thu, 01 Jan 2099 00:00:00 GMT';

const lateMaxAge: NestInterceptor = {
  intercept: (context, next) =>
    next
      .handle()
      .pipe(tap(() => void context.switchToHttp().getResponse<Reply>().header('Cache-Control', 'max-age=2'))),
};

@Controller()
class Outer {
  @Get('late') @UseInterceptors(lateMaxAge, CacheInterceptor) @Cached() late() {
    return [];
  }
}

@Controller()
@UseInterceptors(CacheInterceptor)
class Routes {
  @Get('plain') @Cached() plain() {
    return [];
  }
  @Get('declared') @Header('Cache-Control', 'public, max-age=2') @Cached() declared() {
    return [];
  }
  @Get('cdn') @Header('CDN-Cache-Control', 'max-age=2') @Cached() cdn() {
    return [];
  }
  @Get('proxied') @Cached() proxied(@Res({ passthrough: true }) reply: Reply) {
    reply.header('Cache-Control', 's-maxage=900').header('Age', '700');
    return [];
  }
  @Get('expires') @Header('Expires', future) @Cached() expires() {
    return [];
  }
  @Get('dated') @Cached() dated(@Res({ passthrough: true }) reply: Reply) {
    reply.header('Expires', future);
    return [];
  }
  @Get('both') @Header('Expires', future) @Header('Cache-Control', 'no-cache') @Cached() both() {
    return [];
  }
  @Get('mine') @Header('Expires', future) @Cached({ scope: 'private', user: () => 'ada' }) mine() {
    return [];
  }
  @Get('weak') @Cached() weak(@Res({ passthrough: true }) reply: Reply) {
    reply.header('ETag', 'W/"v1"');
    return [];
  }
  @Get('unquoted') @Cached() unquoted(@Res({ passthrough: true }) reply: Reply) {
    reply.header('ETag', 'v1');
    return [];
  }
}

describe.each(adapters)("the application's own caching headers on %s", (platform, adapter) => {
  const start = routeApplication(adapter);

  it.each([
    ['/plain', expect.stringMatching(/^\d+$/)],
    ['/declared', undefined],
    ['/late', undefined],
    ['/cdn', undefined],
    ['/proxied', '700'],
  ])('adds Age to a hit only if that shortens no lifetime: %s', async (path, age) => {
    const { get } = await start({ controllers: [Routes, Outer] });
    await get(path);

    const { headers } = await get(path);

    expect([headers['cache-status'], headers.age]).toEqual([expect.stringContaining('hit'), age]);
  });

  it.each([
    ['/plain', 'no-cache'],
    ['/expires', undefined],
    ['/dated', undefined],
    ['/both', 'no-cache'],
    ['/mine', 'private, no-cache'],
  ])('overrides Expires only to protect a private response: %s has Cache-Control: %s', async (path, cacheControl) => {
    const { get } = await start({ controllers: [Routes] });

    const [miss, hit] = [await get(path), await get(path)];

    expect([miss.headers['cache-control'], hit.headers['cache-control']]).toEqual([cacheControl, cacheControl]);
    expect(hit.headers['cache-status']).toContain('; hit');
  });

  it.each([
    ['/weak', '"v0", W/"v1"', 304],
    ['/weak', '"v1"', 304],
    ['/weak', 'W/"v0", W/"v11"', 200],
    ['/unquoted', 'v0,v1', 304],
  ])('responds to %s with If-None-Match: %s with %d', async (path, tags, status) => {
    const { get } = await start({ controllers: [Routes] });

    const miss = await get(path, { 'if-none-match': tags });
    const hit = await get(path, { 'if-none-match': tags });

    // The cache leaves conditional requests to NodeAdapter, which does not evaluate them.
    const expected = platform === 'NodeAdapter' ? 200 : status;
    expect([miss.status, hit.status]).toEqual([expected, expected]);
  });

  it('adds an ETag, except on NodeAdapter', async () => {
    const { get } = await start({ controllers: [Routes] });

    expect('etag' in (await get('/plain')).headers).toBe(platform !== 'NodeAdapter');
  });
});

describe('the raw fast path', () => {
  let serve: ReturnType<typeof createRawFastPath>;
  const start = routeApplication(
    () =>
      new FastifyAdapter({
        serverFactory: (next: RequestListener) =>
          createServer((request, response) => serve(request, response) || next(request, response)),
      }),
  );

  it('sends the max-age that the route declares, without Age', async () => {
    @Controller('toys')
    @UseInterceptors(CacheInterceptor)
    class Toys {
      @Get(':name') @Header('Cache-Control', 'max-age=2') @Cached({ key: ({ name }) => `toys/${name}` }) find() {
        return [];
      }
    }
    let before!: INestApplication;
    let hits = 0;
    const { get, cache } = await start({ controllers: [Toys] }, (app) => (before = app));
    serve = createRawFastPath(cache, {
      before,
      prefix: '/toys/',
      key: (name) => `toys/${name}`,
      answered: () => void hits++,
    });
    await get('/toys/tux');

    const { headers } = await get('/toys/tux');

    expect([hits, headers['cache-control'], headers.age]).toEqual([1, 'max-age=2', undefined]);
  });
});
