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

// Releases up to 0.10.0 reject this mode, and run in it when no mode is named.
const mode = await NestFactory.createApplicationContext(
  CoherentCacheModule.forRoot({ instances: 'one', metrics: false }),
  { logger: false, abortOnError: false },
).then(
  (probe) => probe.close().then(() => ({ instances: 'one' }) as const),
  () => ({}) as never,
);

@Module({ imports: [CoherentCacheModule.forRoot(mode)], controllers: [ToysController] })
class ToysModule {}

const app = await (process.env['PLATFORM'] === 'Fastify'
  ? NestFactory.create(ToysModule, new FastifyAdapter(), { logger: ['error'] })
  : NestFactory.create(ToysModule, { logger: ['error'] }));
await app.listen(0, '127.0.0.1');
process.stdout.write(`${new URL(await app.getUrl()).port}\n`);
process.on('disconnect', () => process.exit(0));
