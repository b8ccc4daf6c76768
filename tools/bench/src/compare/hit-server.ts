// A guarded `@Cached()` route on the platform that `PLATFORM` names. Prints its port and runs until stopped.
// A copy of this file runs with the packages of each checkout, so it must not import other files of the benchmark.
import 'reflect-metadata';

import { Controller, Get, Module, UseGuards, UseInterceptors } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { Cached, CacheInterceptor, CoherentCacheModule } from '@quorumkit/cache';

@Controller('toys')
@UseInterceptors(CacheInterceptor)
class ToysController {
  @Get(':name')
  @UseGuards({ canActivate: () => true })
  @Cached({ ttlMs: 3_600_000 })
  toy(): object {
    return { name: 'tux', price: 25.99, quantity: 100 };
  }
}

@Module({ imports: [CoherentCacheModule.forRoot({ instances: 'one' })], controllers: [ToysController] })
class ToysModule {}

const app = await (process.env['PLATFORM'] === 'Fastify'
  ? NestFactory.create(ToysModule, new FastifyAdapter(), { logger: ['error'] })
  : NestFactory.create(ToysModule, { logger: ['error'] }));
await app.listen(0, '127.0.0.1');
process.stdout.write(`${new URL(await app.getUrl()).port}\n`);
process.on('disconnect', () => process.exit(0));
