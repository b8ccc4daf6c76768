import { createKeyv } from '@keyv/redis';
import { Controller, Get, Param, Put } from '@nestjs/common';
import { PriceTable, servePrices } from '@toystore/chaos/instances';
import { createCache } from 'cache-manager';

@Controller('uncached')
class UncachedController {
  constructor(private readonly prices: PriceTable) {}

  @Get(':id')
  toy(@Param('id') id: string) {
    return this.prices.read(id);
  }

  @Put(':id')
  raise(@Param('id') id: string) {
    return this.prices.raise(id);
  }
}

/** The best setup with cache-manager: all instances share one Redis, and a write calls `del` before it responds. */
@Controller('redis')
class RedisController {
  private readonly cache = createCache({ stores: [createKeyv(process.env['REDIS_URL'])], ttl: 1_000 });

  constructor(private readonly prices: PriceTable) {}

  @Get(':id')
  toy(@Param('id') id: string) {
    return this.cache.wrap(id, () => this.prices.read(id));
  }

  @Put(':id')
  async raise(@Param('id') id: string) {
    const price = await this.prices.raise(id);
    await this.cache.del(id);
    return price;
  }
}

await servePrices(process.env['REDIS_URL'] ? [UncachedController, RedisController] : [UncachedController]);
