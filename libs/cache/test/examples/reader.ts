/* eslint-disable @nx/enforce-module-boundaries -- written as an application writes it: the manual shows this file */
// example: reader
import 'reflect-metadata';
import { Controller, Get, Module, UseInterceptors } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  Cached,
  CacheInterceptor,
  CacheInvalidationModule,
  CoherentCache,
  CoherentCacheModule,
  versioned,
  type Version,
} from '@quorumkit/cache';

const { PORT = 8080, INTERNAL_PORT = 8081, OWNER_PORT = 8082 } = process.env;
const owner = `http://127.0.0.1:${OWNER_PORT}`;

@Controller('toys')
@UseInterceptors(CacheInterceptor)
class ToysController {
  @Get('tux') @Cached() async read() {
    const response = await fetch(`${owner}/toys/tux`);
    const { toy, version } = (await response.json()) as { toy: object; version: Version };
    return versioned(toy, version);
  }
}
const cacheModule = CoherentCacheModule.forRoot({
  subscriberId: 'reader-1', // unique for each process
  origin: { url: owner, receiver: 'owner' },
  callbackUrl: `http://127.0.0.1:${INTERNAL_PORT}`, // where the owner sends invalidations
  auth: 'none',
});
@Module({ imports: [cacheModule], controllers: [ToysController] })
class PublicModule {}

const app = await NestFactory.create(PublicModule);
const cache = app.get(CoherentCache);
const internal = await NestFactory.create(CacheInvalidationModule.forRoot({ cache, auth: 'none' }), { rawBody: true });
await internal.listen(INTERNAL_PORT, '127.0.0.1');
await app.listen(PORT, '127.0.0.1');
// end
