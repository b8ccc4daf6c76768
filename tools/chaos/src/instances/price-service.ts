import 'reflect-metadata';
import { Controller, Get, Module, Param, Put, UseInterceptors } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { Cached, CacheInterceptor, CoherentCache, CoherentCacheModule } from '@quorumkit/cache';
import { acrossInstances } from '@quorumkit/cache/leader';
import { LeaderModule } from '@quorumkit/leader';
import { etcd } from '@quorumkit/leader/etcd';
import { postgres } from '@quorumkit/leader/postgres';
import { PriceTable } from './price-table.js';

@Controller('toys')
class ToysController {
  constructor(
    private readonly cache: CoherentCache,
    private readonly prices: PriceTable,
  ) {}

  @Get(':id')
  @UseInterceptors(CacheInterceptor)
  @Cached()
  toy(@Param('id') id: string) {
    return this.prices.read(id);
  }

  @Put(':id')
  raise(@Param('id') id: string) {
    return this.cache.mutate('toys/' + id, () => this.prices.raise(id));
  }
}

/** Runs the price service with the settings from `PriceFleet`. */
export async function servePrices(): Promise<void> {
  const { ENGINE, LOG_URL = '', DATABASE_URL = '', PORT = '' } = process.env;
  const group = LOG_URL === '' ? {} : { engine: ENGINE === 'etcd' ? etcd(LOG_URL) : postgres(LOG_URL) };
  const instances = acrossInstances();

  @Module({
    imports:
      ENGINE === 'none'
        ? [CoherentCacheModule.forRoot({ instances: 'one' })]
        : [LeaderModule.forRoot(group), CoherentCacheModule.forRoot({ instances })],
    controllers: [ToysController],
    providers: [{ provide: PriceTable, useValue: new PriceTable(DATABASE_URL) }],
  })
  class AppModule {}

  process.once('disconnect', () => process.exit());
  const app = await NestFactory.create(AppModule, new FastifyAdapter(), { logger: ['fatal'], abortOnError: false });
  await app.listen(PORT, '127.0.0.1');
  process.send?.('listening');
}
