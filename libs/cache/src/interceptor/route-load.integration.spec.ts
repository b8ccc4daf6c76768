import 'reflect-metadata';

import { setImmediate } from 'node:timers/promises';

import { describe, expect, it } from '@jest/globals';
import { Controller, Get, HttpException, Query, Res, UseInterceptors, type NestInterceptor } from '@nestjs/common';
import { map, retry } from 'rxjs';

import { startFastify } from '../../test/fastify-application.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { versioned } from '../serving/loaded.js';
import { CoherentCacheTestingModule } from '../testing/coherent-cache-testing.module.js';
import { createGate } from '../testing/gate.js';
import { CacheInterceptor } from './cache.interceptor.js';
import { Cached } from './cached.decorator.js';

interface Reply {
  header(name: string, value: string): void;
}

const retrying: NestInterceptor = { intercept: (_, next) => next.handle().pipe(retry(1)) };
const counting: NestInterceptor = {
  intercept: (_, next) => next.handle().pipe(map((toys: string[]) => ({ count: toys.length }))),
};
const toys = () => versioned(['tux'], { epoch: 1, sequence: 1 });

async function start(interceptors: Parameters<typeof UseInterceptors>, handler: (reply: Reply, query: never) => unknown) {
  @Controller('toys')
  @UseInterceptors(...interceptors)
  class ToysController {
    @Get() @Cached({ inputs: () => [] }) list(@Res({ passthrough: true }) reply: Reply, @Query() query: never) {
      return handler(reply, query);
    }
  }
  return startFastify({ imports: [CoherentCacheTestingModule.forRoot()], controllers: [ToysController] });
}

describe('a request for a cached route', () => {
  it('gives a repeated load the arguments as they were before the method changed them', async () => {
    let loads = 0;
    const app = await start([CacheInterceptor], (_, query: { page?: string }) => {
      const { page } = query;
      delete query.page;
      return versioned({ page }, { epoch: 1, sequence: ++loads });
    });
    app.get(CoherentCache).invalidate('toys/index', { epoch: 1, sequence: 2 });

    expect([(await app.inject('/toys?page=2')).json(), loads]).toEqual([{ page: '2' }, 2]);
  });

  it.each([
    ['no inner interceptor', [], ['tux']],
    ['an inner interceptor', [counting], { count: 1 }],
    ['a second binding of the cache', [CacheInterceptor], ['tux']],
  ])('unwraps versioned() when an outer interceptor retries, with %s', async (_, inner, expected) => {
    let runs = 0;
    const app = await start([retrying, CacheInterceptor, ...inner], () =>
      ++runs === 1 ? Promise.reject(new Error('The first attempt fails.')) : toys(),
    );

    expect((await app.inject('/toys')).json()).toEqual(expected);
  });

  it('has the headers that the handler set before it threw, even if it waited for the load of another request', async () => {
    const gate = createGate<void>();
    const app = await start([CacheInterceptor], async (reply) => {
      await gate.passed;
      reply.header('retry-after', '7');
      throw new HttpException('Too many requests', 429);
    });
    const pending = Promise.all([app.inject('/toys'), app.inject('/toys')]);
    while (app.get(CoherentCache).runtime.counters.collapsed === 0) await setImmediate();

    gate.open();

    expect((await pending).map(({ headers }) => headers['retry-after'])).toEqual(['7', '7']);
  });
});
