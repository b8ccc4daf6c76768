// Serves a list of articles with the cache that `CACHE` names. Prints its port and runs until stopped.
import 'reflect-metadata';

import type { IncomingMessage } from 'node:http';
import { createKeyv } from '@keyv/redis';
import { CACHE_MANAGER, CacheInterceptor as StockInterceptor, CacheModule } from '@nestjs/cache-manager';
import {
  type CanActivate,
  Controller,
  type ExecutionContext,
  Get,
  Inject,
  Module,
  type ModuleMetadata,
  Param,
  Put,
  UseInterceptors,
} from '@nestjs/common';
import { APP_INTERCEPTOR } from '@nestjs/core';
import { Cached, CoherentCacheModule } from '@quorumkit/cache';
import { followPostgres } from '@quorumkit/cache/postgres';
import type { Cache } from 'cache-manager';
import pg from 'pg';
import { setting } from '../harness/settings.js';
import { apiKey, Articles } from './articles.js';
import { FloorInterceptor } from './floor.interceptor.js';
import { serve } from './serve.js';
import { loadTypeorm } from './typeorm.js';

const articles = await Articles.connect(loadTypeorm(setting('TYPEORM_FOLDER')), setting('DATABASE_URL'));

class ApiKeyGuard implements CanActivate {
  canActivate(context: ExecutionContext): boolean {
    return context.switchToHttp().getRequest<IncomingMessage>().headers['x-api-key'] === apiKey;
  }
}

/** `@Cached()` has no effect when the application runs without the cache module. */
@Controller()
class ArticlesController {
  @Get('list')
  @Cached()
  list(): Promise<object[]> {
    return articles.list();
  }

  /**
   * A copy of `list` for the benchmark's read-after-write check. Those reads keep missing, which makes the cache stop
   * caching the route, and that must not affect the measurement of `list`.
   */
  @Get('written')
  @Cached()
  written(): Promise<object[]> {
    return articles.list();
  }

  @Get('unmarked')
  unmarked(): Promise<object[]> {
    return articles.list();
  }

  @Put('revision/:revision')
  revise(@Param('revision') revision: string): Promise<void> {
    return articles.revise(Number(revision));
  }
}

@Controller()
class RedisController {
  constructor(@Inject(CACHE_MANAGER) private readonly cache: Cache) {}

  @Get('list')
  @UseInterceptors(StockInterceptor)
  list(): Promise<object[]> {
    return articles.list();
  }

  @Put('revision/:revision')
  async revise(@Param('revision') revision: string): Promise<void> {
    await articles.revise(Number(revision));
    await this.cache.del('/list');
  }
}

async function metadataFor(cache: string): Promise<ModuleMetadata> {
  if (cache === 'none') return { controllers: [ArticlesController] };
  if (cache === 'redis') {
    const stores = [createKeyv(setting('REDIS_URL'))];
    return { imports: [CacheModule.register({ stores, ttl: 60_000 })], controllers: [RedisController] };
  }
  if (cache === 'floor') {
    const client = new pg.Client(setting('DATABASE_URL'));
    await client.connect();
    const floor = { provide: APP_INTERCEPTOR, useValue: new FloorInterceptor(client) };
    return { controllers: [ArticlesController], providers: [floor] };
  }
  const database = followPostgres(setting('DATABASE_URL'), { tables: 'all', install: true });
  return { imports: [CoherentCacheModule.forRoot({ database })], controllers: [ArticlesController] };
}

@Module(await metadataFor(setting('CACHE')))
class ArticlesModule {}

await serve(ArticlesModule, [new ApiKeyGuard()]);
