import 'reflect-metadata';

import { describe, expect, it } from '@jest/globals';
import { CacheKey, CacheModule, CacheTTL, CacheInterceptor as NestCache } from '@nestjs/cache-manager';
import {
  Controller,
  Get,
  Injectable,
  Post,
  Scope,
  UseInterceptors,
  type CallHandler,
  type ExecutionContext,
  type INestApplication,
  type ModuleMetadata,
} from '@nestjs/common';
import { APP_INTERCEPTOR, NestFactory } from '@nestjs/core';

import { adapters, routeApplication } from '../../test/route-application.js';
import { CacheInterceptor } from '../interceptor/cache.interceptor.js';
import { Cached } from '../interceptor/cached.decorator.js';
import { CoherentCacheModule } from './coherent-cache.module.js';

class NestSubclass extends NestCache {}
class OwnSubclass extends CacheInterceptor {}

@Injectable()
class Delegating {
  constructor(private readonly cache: CacheInterceptor) {}

  intercept(context: ExecutionContext, next: CallHandler) {
    return this.cache.intercept(context, next);
  }
}

@Controller()
class Unbound {
  @Get('unbound') @Cached() find() {}
}

@Controller()
class Delegated {
  @Get('unbound') @Cached() @UseInterceptors(Delegating) find() {}
}

@Controller()
class Mistakes {
  @Get('a') @Cached() @UseInterceptors(NestCache) nests() {}
  @Get('b') @Cached() @UseInterceptors(CacheInterceptor, NestSubclass) both() {}
  @Get('c') @CacheTTL(5) @UseInterceptors(CacheInterceptor) onlyTtl() {}
  @Get('d') @CacheKey('d') @UseInterceptors(CacheInterceptor) onlyKey() {}
  @Get('e') @Cached() @CacheTTL(5) @UseInterceptors(CacheInterceptor) ignoredTtl() {}
  @Get('groups/:id') @Cached() @UseInterceptors(CacheInterceptor) group() {}
}

@Controller()
@CacheTTL(5)
@UseInterceptors(OwnSubclass)
class WithTtl {
  @Get('f') forgotten() {}
  @Get('h') @CacheKey(() => undefined) neverCached() {}
  @Get('i') @CacheKey(() => undefined) @UseInterceptors(NestCache) @Cached() exempt() {}
  @Post('f') write() {}
  @Get('g') @UseInterceptors(NestCache) notMigrated() {}
  @Get('groups') @Cached({ key: () => 'teams/all', ttlMs: 5 }) keyed() {}
  @Get('users/groups') @Cached({ ttlMs: 5 }) nested() {}
}

describe.each(adapters)('warnings about the interceptors of routes, on %s', (_, adapter) => {
  const start = routeApplication(adapter);
  // With a limit, Nest itself warns that it cannot apply one to the default store of cache-manager 8.
  const imports = [CacheModule.register({ max: 0 })];

  it('name each route that would be stale or uncached, and the remedy', async () => {
    const { warnings } = await start({ imports, controllers: [Unbound, Mistakes, WithTtl] });

    expect(warnings).toEqual(
      [
        /^Mistakes\.group is not cached.*"groups".*Give @Cached a key/,
        /^Unbound\.find .*Add @UseInterceptors\(CacheInterceptor\)/,
        /^Mistakes\.nests .*@nestjs\/cache-manager.*@quorumkit\/cache/,
        /^Mistakes\.both .*@nestjs\/cache-manager/,
        /^Mistakes\.onlyTtl is not cached.*@CacheTTL.*@Cached\({ ttlMs }\)/,
        /^Mistakes\.onlyKey is not cached.*@CacheKey.*@Cached\({ key }\)/,
        /^Mistakes\.ignoredTtl has @CacheTTL.*@Cached\({ ttlMs }\)/,
        /^WithTtl\.forgotten is not cached/,
      ].map((pattern) => expect.stringMatching(pattern)),
    );
  });

  it.each([
    [OwnSubclass, Scope.DEFAULT, []],
    [OwnSubclass, Scope.REQUEST, []],
    [NestSubclass, Scope.DEFAULT, [expect.stringContaining('@nestjs/cache-manager')]],
    [NestSubclass, Scope.REQUEST, [expect.stringContaining('@nestjs/cache-manager')]],
  ])('recognize the global interceptor %p with scope %d', async (useClass, scope, expected) => {
    const providers = [{ provide: APP_INTERCEPTOR, useClass, scope }];

    const { warnings } = await start({ imports, controllers: [Unbound], providers });

    expect(warnings).toEqual(expected);
  });

  it.each<{ bound: string; module?: ModuleMetadata; prepare?: (app: INestApplication) => unknown }>([
    { bound: 'to the handler', module: { controllers: [Delegated] } },
    { bound: 'globally', module: { providers: [{ provide: APP_INTERCEPTOR, useClass: Delegating }] } },
    {
      bound: 'for each request',
      module: { providers: [{ provide: APP_INTERCEPTOR, useClass: Delegating, scope: Scope.REQUEST }] },
    },
    { bound: 'as an instance', prepare: (app) => app.useGlobalInterceptors(new Delegating(app.get(CacheInterceptor))) },
  ])('accept an interceptor that delegates to the cache and is bound $bound', async ({ module, prepare }) => {
    const { get, warnings } = await start({ controllers: [Unbound], ...module }, prepare);

    await get('/unbound');

    expect((await get('/unbound')).headers['cache-status']).toContain('; hit');
    expect(warnings).toEqual([]);
  });

  it('name a route whose only interceptor does not use the cache', async () => {
    const logging = { intercept: (_: ExecutionContext, next: CallHandler) => next.handle() };

    const { warnings } = await start({ controllers: [Unbound] }, (app) => app.useGlobalInterceptors(logging));

    expect(warnings).toEqual([expect.stringMatching(/^Unbound\.find .*Add @UseInterceptors/)]);
  });

  it('name a route once whose key function returns a key in the collection "groups"', async () => {
    @Controller()
    @UseInterceptors(CacheInterceptor)
    class Teams {
      @Get('teams') @Cached({ key: () => 'groups/all' }) list() {}
      @Get('drafts') @Cached({ key: () => undefined }) drafts() {}
    }
    const { get, warnings } = await start({ controllers: [Teams] });

    for (const path of ['/teams', '/teams', '/drafts']) await get(path);

    expect(warnings).toEqual([expect.stringMatching(/^Teams\.list is not cached.*"groups"/)]);
  });

  it('recognize useGlobalInterceptors', async () => {
    const { warnings } = await start({ controllers: [Unbound] }, (app) =>
      app.useGlobalInterceptors(app.get(CacheInterceptor)),
    );

    expect(warnings).toEqual([]);
  });
});

it('does not warn of a missing interceptor in a script, which serves no routes', async () => {
  const warnings: string[] = [];
  const warn = (line: string): void => void warnings.push(line);
  const imports = [CoherentCacheModule.forRoot({ instances: 'one', metrics: false })];

  const script = await NestFactory.createApplicationContext(
    { module: class AppModule {}, imports, controllers: [Unbound] },
    { logger: { log: () => undefined, warn, error: warn } },
  );
  await script.close();

  expect(warnings).toEqual([]);
});
