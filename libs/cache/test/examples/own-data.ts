/* eslint-disable @nx/enforce-module-boundaries -- written as an application writes it: the manual shows this file */
// example: own-data
import 'reflect-metadata';
import { Body, Controller, Get, Module, Param, Put, UseInterceptors } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Cached, CacheInterceptor, CoherentCache, CoherentCacheModule } from '@quorumkit/cache';

const prices = new Map([['tux', 10]]); // stands in for your database

@Controller('toys')
@UseInterceptors(CacheInterceptor)
class ToysController {
  constructor(private readonly cache: CoherentCache) {}
  @Get(':name') @Cached() toy(@Param('name') name: string) {
    return { name, price: prices.get(name) };
  }
  @Put(':name') change(@Param('name') name: string, @Body() { price }: { price: number }) {
    return this.cache.mutate(`toys/${name}`, () => void prices.set(name, price));
  }
}
@Module({ imports: [CoherentCacheModule.forRoot({ instances: 'one', isGlobal: true })], controllers: [ToysController] })
class AppModule {}

const app = await NestFactory.create(AppModule);
await app.listen(process.env.PORT ?? 3000, '127.0.0.1');
// end
