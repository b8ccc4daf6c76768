import 'reflect-metadata';

import { CacheInterceptor as StockInterceptor, CacheModule } from '@nestjs/cache-manager';
import { Controller, type DynamicModule, Get, Module, Param, UseGuards, UseInterceptors } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { Cached, CacheInterceptor, CoherentCacheModule } from '@quorumkit/cache';
import { createKeyv } from 'cacheable';
import { cacheContestants, titleOf } from './cache-contestants.js';

/**
 * A Nest application that serves the JSON in the environment variable `BODY` at `GET /products/:name`, behind a guard,
 * with the platform and the cache that `CONTESTANT` names. Prints its port and runs until stopped.
 */
const capacity = 7;
const ttlMs = 3_600_000;
const products = new Map<string, unknown>([['tux', JSON.parse(process.env['BODY'] ?? '{}')]]);
const openGuard = { canActivate: (): boolean => true };

@Controller('products')
@UseGuards(openGuard)
@UseInterceptors(CacheInterceptor)
class CachedController {
  @Get(':name')
  @Cached({ ttlMs })
  product(@Param('name') name: string): unknown {
    return products.get(name);
  }
}

@Controller('products')
@UseGuards(openGuard)
@UseInterceptors(StockInterceptor)
class StockController {
  @Get(':name')
  product(@Param('name') name: string): unknown {
    return products.get(name);
  }
}

@Module({})
class ContestantModule {}

const contestant = cacheContestants.find((each) => titleOf(each) === process.env['CONTESTANT']);
if (contestant === undefined) throw new Error(`CONTESTANT is one of: ${cacheContestants.map(titleOf).join('; ')}.`);
const root: DynamicModule =
  contestant.cache === '@Cached()'
    ? {
        module: ContestantModule,
        controllers: [CachedController],
        imports: [CoherentCacheModule.forRoot({ instances: 'one', capacity })],
      }
    : {
        module: ContestantModule,
        controllers: [StockController],
        imports: [CacheModule.register({ ttl: ttlMs, stores: [createKeyv({ lruSize: capacity })] })],
      };
const app = await (contestant.platform === 'Fastify'
  ? NestFactory.create(root, new FastifyAdapter(), { logger: ['error', 'warn'] })
  : NestFactory.create(root, { logger: ['error', 'warn'] }));
await app.listen(0, '127.0.0.1');
process.stdout.write(`${new URL(await app.getUrl()).port}\n`);
process.on('disconnect', () => process.exit(0));
