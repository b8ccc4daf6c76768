import 'reflect-metadata';

import { afterEach, describe, expect, it } from '@jest/globals';
import {
  All,
  Controller,
  Delete,
  Get,
  Head,
  Post,
  Req,
  UseGuards,
  type ExecutionContext,
  type INestApplication,
  type Type,
} from '@nestjs/common';
import { APP_INTERCEPTOR, NestFactory } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { NodeAdapter } from '@nestjs/platform-node';

import { CacheInterceptor } from '../interceptor/cache.interceptor.js';
import { Cached, type CachedRequest } from '../interceptor/cached.decorator.js';
import { perUserOrVisitor } from '../../test/examples/optional-login.js';
import { CoherentCacheModule } from './coherent-cache.module.js';

@Controller()
class Methods {
  @Get('get') @Cached() get() {}
  @Head('head') @Cached() head() {}
  @All('all') @Cached() all() {}
  @Post('post') @Cached() post() {}
  @Cached() @Delete('delete') delete() {}
  // With two route decorators on one handler, Nest registers only the HTTP method of the topmost one.
  @Post('stacked') @Cached() @Get('stacked') stackedPost() {}
  @Get('stacked') @Cached() @Post('stacked') stackedGet() {}
}

const users: Readonly<Record<string, object>> = { ann: { id: 1 }, bob: { id: 2 }, 'no-id': { sub: 3 } };

/** Admits every request, and sets `user` if it knows the token. */
const optionalLogin = {
  canActivate(context: ExecutionContext): boolean {
    const request = context.switchToHttp().getRequest<CachedRequest>();
    Object.assign(request, { user: users[String(request.headers['authorization'])] });
    return true;
  },
};

@Controller()
@UseGuards(optionalLogin)
class Pages {
  @Get('orders') @Cached({ scope: 'private', user: ({ user }) => user?.id }) orders() {}
  @Get('drafts') @Cached({ scope: 'private', user: ({ user }) => user?.id }) drafts() {}
  @Get('feed') @Cached(perUserOrVisitor) feed(@Req() { headers }: CachedRequest) {
    return `for ${String(headers['authorization'] ?? headers['cookie'] ?? 'visitors')}`;
  }
}

describe.each([
  ['Express', () => new ExpressAdapter()],
  ['Fastify', () => new FastifyAdapter()],
  ['NodeAdapter', () => new NodeAdapter()],
])('@Cached on routes or requests that cannot be cached, on %s', (_, adapter) => {
  let app: INestApplication;
  let logged: string[];
  afterEach(() => app.close());

  async function start(controller: Type): Promise<void> {
    logged = [];
    const log = (line: string): void => void logged.push(line);
    const root = {
      module: class AppModule {},
      imports: [CoherentCacheModule.forRoot({ instances: 'one', metrics: false })],
      controllers: [controller],
      providers: [{ provide: APP_INTERCEPTOR, useClass: CacheInterceptor }],
    };
    app = await NestFactory.create(root, adapter(), { logger: { log: () => undefined, warn: log, error: log } });
    await app.listen(0, '127.0.0.1');
  }

  async function get(path: string, headers: Record<string, string> = {}): Promise<string> {
    const response = await fetch(`${await app.getUrl()}${path}`, { headers });
    const status = /hit|stored|detail=user/.exec(String(response.headers.get('cache-status')));
    return `${await response.text()} (${status?.[0]})`;
  }

  it('warns at startup about each route whose HTTP method is never cached', async () => {
    await start(Methods);

    expect(logged).toEqual([
      expect.stringMatching(/Methods\.post has no effect.* POST.*CoherentCache\.wrap/),
      expect.stringMatching(/Methods\.delete has no effect.* DELETE/),
      expect.stringMatching(/Methods\.stackedPost has no effect.* POST/),
    ]);
  });

  it('warns once about each per-user route whose `user` option has never identified a user', async () => {
    await start(Pages);

    for (const path of ['/orders', '/orders', '/drafts']) await get(path, { authorization: 'no-id' });

    expect(logged).toEqual([
      expect.stringMatching(/Pages\.orders was not cached.*"One entry per user" in docs\/cache\/users\.md/),
      expect.stringContaining('Pages.drafts was not cached'),
    ]);
  });

  it('does not warn that a per-user route cannot identify users if an anonymous request follows one whose user was identified', async () => {
    await start(Pages);

    await get('/orders', { authorization: 'ann' });
    await get('/orders');

    expect(logged).toEqual([]);
  });

  it('with optional login, caches one response for all anonymous requests, one per user, and none for unverified credentials', async () => {
    await start(Pages);
    const requests: readonly (readonly [Record<string, string>, string])[] = [
      [{ authorization: 'ann' }, 'for ann (stored)'],
      [{ authorization: 'unverified' }, 'for unverified (detail=user)'],
      [{ cookie: 'session=1' }, 'for session=1 (detail=user)'],
      [{ authorization: 'no-id' }, 'for no-id (detail=user)'],
      [{}, 'for visitors (stored)'],
      [{}, 'for visitors (hit)'],
      [{ authorization: 'unverified' }, 'for unverified (detail=user)'],
      [{ authorization: 'bob' }, 'for bob (stored)'],
      [{ authorization: 'ann' }, 'for ann (hit)'],
    ];

    const responses: string[] = [];
    for (const [headers] of requests) responses.push(await get('/feed', headers));

    expect(responses).toEqual(requests.map(([, expected]) => expected));
  });
});
