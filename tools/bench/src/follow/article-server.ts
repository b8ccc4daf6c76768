// Serves a list of articles with the cache that `CACHE` names. Prints its port and runs until stopped.
import 'reflect-metadata';

import { createKeyv } from '@keyv/redis';
import { CACHE_MANAGER, CacheInterceptor as StockInterceptor, CacheModule } from '@nestjs/cache-manager';
import { Controller, Get, Inject, Module, type ModuleMetadata, Param, Put, UseInterceptors } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { Cached, CoherentCacheModule } from '@quorumkit/cache';
import { followPostgres } from '@quorumkit/cache/postgres';
import type { Cache } from 'cache-manager';
import { Articles } from './articles.js';
import { loadTypeorm } from './typeorm.js';

function setting(name: string): string {
  const value = process.env[name];
  if (value === undefined) throw new Error(`The environment variable ${name} is not set.`);
  return value;
}

const ttlMs = 60_000;
const articles = await Articles.connect(loadTypeorm(setting('TYPEORM_FOLDER')), setting('DATABASE_URL'));

@Controller('uncached')
class UncachedController {
  @Get('list')
  list(): Promise<object[]> {
    return articles.list();
  }

  @Get('find')
  listWithFind(): Promise<object[]> {
    return articles.listWithFind();
  }

  @Get('constant')
  async constant(): Promise<object> {
    return { status: 'ok' };
  }
}

@Controller()
class RevisionController {
  @Put('revision/:revision')
  revise(@Param('revision') revision: string): Promise<void> {
    return articles.revise(Number(revision));
  }
}

@Controller()
class FollowingController {
  @Get('list')
  @Cached({ ttlMs })
  list(): Promise<object[]> {
    return articles.list();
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

function metadataFor(cache: string): ModuleMetadata {
  if (cache === 'none') return { controllers: [UncachedController, RevisionController] };
  if (cache === 'redis') {
    const stores = [createKeyv(setting('REDIS_URL'))];
    return { imports: [CacheModule.register({ stores, ttl: ttlMs })], controllers: [RedisController] };
  }
  const maxStalenessMs = Number(setting('MAX_STALENESS_MS'));
  const database = followPostgres(setting('DATABASE_URL'), { tables: 'all', install: true, maxStalenessMs });
  return {
    imports: [CoherentCacheModule.forRoot({ database })],
    controllers: [FollowingController, UncachedController, RevisionController],
  };
}

@Module(metadataFor(setting('CACHE')))
class ArticlesModule {}

const app = await (setting('PLATFORM') === 'Fastify'
  ? NestFactory.create(ArticlesModule, new FastifyAdapter(), { logger: ['error'] })
  : NestFactory.create(ArticlesModule, { logger: ['error'] }));
await app.listen(0, '127.0.0.1');
process.stdout.write(`${new URL(await app.getUrl()).port}\n`);
process.on('disconnect', () => process.exit(0));
