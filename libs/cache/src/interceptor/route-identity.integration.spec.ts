import 'reflect-metadata';

import { describe, expect, it } from '@jest/globals';
import { Controller, Get, UseInterceptors } from '@nestjs/common';

import { adapters, routeApplication } from '../../test/route-application.js';
import { CacheInterceptor } from './cache.interceptor.js';
import { Cached } from './cached.decorator.js';

describe.each(adapters)('controllers that inherit a cached handler on %s', (_, adapter) => {
  const start = routeApplication(adapter);

  it('each serve their own response', async () => {
    @UseInterceptors(CacheInterceptor)
    class Prices {
      @Get() @Cached({ key: () => 'prices/all' }) list() {
        return this.constructor.name;
      }
    }
    @Controller('dealers')
    class Dealers extends Prices {}
    @Controller('visitors')
    class Visitors extends Prices {}
    const { get, cache } = await start({ controllers: [Dealers, Visitors] });

    const bodies: string[] = [];
    for (const path of ['/dealers', '/visitors', '/dealers', '/visitors']) bodies.push((await get(path)).body);

    expect([bodies.join(), cache.stats().hits]).toEqual(['Dealers,Visitors,Dealers,Visitors', 2]);
  });
});
