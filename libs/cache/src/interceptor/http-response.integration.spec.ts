import 'reflect-metadata';

import { describe, expect, it } from '@jest/globals';
import {
  Controller,
  Get,
  Header,
  Res,
  UseInterceptors,
  type NestInterceptor,
} from '@nestjs/common';
import { tap } from 'rxjs';

import { adapters, routeApplication } from '../../test/route-application.js';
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
  @Get('proxied') @Cached({ inputs: () => [], storeHeaders: ['cache-control', 'age'] }) proxied(@Res({ passthrough: true }) reply: Reply) {
    reply.header('Cache-Control', 's-maxage=900').header('Age', '700');
    return [];
  }
  @Get('expires') @Header('Expires', future) @Cached() expires() {
    return [];
  }
  @Get('dated') @Cached({ inputs: () => [], storeHeaders: ['expires'] }) dated(@Res({ passthrough: true }) reply: Reply) {
    reply.header('Expires', future);
    return [];
  }
  @Get('both') @Header('Expires', future) @Header('Cache-Control', 'no-cache') @Cached() both() {
    return [];
  }
  @Get('mine') @Header('Expires', future) @Cached({ scope: 'private', user: () => 'ada' }) mine() {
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

  it('leaves ETag and 304 to the framework', async () => {
    const { get } = await start({ controllers: [Routes] });
    const { etag = '"none"' } = (await get('/plain')).headers;

    const { status, headers } = await get('/plain', { 'if-none-match': etag });

    expect([status, headers['cache-status']]).toEqual([platform === 'Express' ? 304 : 200, expect.stringContaining('; hit')]);
  });
});
