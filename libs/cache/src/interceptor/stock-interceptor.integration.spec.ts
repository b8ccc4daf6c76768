import 'reflect-metadata';

import { beforeEach, describe, expect, it } from '@jest/globals';
import {
  CACHE_MANAGER,
  CacheInterceptor as StockCacheInterceptor,
  CacheModule,
  type Cache,
} from '@nestjs/cache-manager';
import { Controller, Get, Param, UseInterceptors } from '@nestjs/common';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';

import { startFastify } from '../../test/fastify-application.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { versioned } from '../serving/loaded.js';
import { CoherentCacheTestingModule } from '../testing/coherent-cache-testing.module.js';
import { createGate, type Gate } from '../testing/gate.js';
import { CacheInterceptor } from './cache.interceptor.js';
import { Cached } from './cached.decorator.js';

/**
 * The data source for the two cache interceptors under comparison. A read captures the quantity and its version in the
 * same event loop turn. If the test has queued a promise in `gates`, the read waits until the test resolves it.
 */
const stock = { quantity: 10, sequence: 0, gates: [] as Gate<void>[], reads: 0 };

async function read() {
  stock.reads += 1;
  const { quantity, sequence } = stock;
  await stock.gates.shift()?.passed;
  return { quantity, sequence };
}

function sell(): void {
  stock.quantity -= 1;
  stock.sequence += 1;
}

async function readsStarted(count: number): Promise<void> {
  while (stock.reads < count) await new Promise((resolve) => setImmediate(resolve));
}

beforeEach(() => void Object.assign(stock, { quantity: 10, sequence: 0, gates: [], reads: 0 }));

@Controller('products')
@UseInterceptors(StockCacheInterceptor)
class StockController {
  @Get(':name')
  async product(@Param('name') name: string) {
    return { name, quantity: (await read()).quantity };
  }
}

@Controller('products')
@UseInterceptors(CacheInterceptor)
class CoherentController {
  @Get(':name')
  @Cached({ key: ({ name }) => `products/${name}` })
  async product(@Param('name') name: string) {
    const { quantity, sequence } = await read();
    return versioned({ name, quantity }, { epoch: 1, sequence });
  }
}

interface Implementation {
  readonly name: string;
  start(): Promise<NestFastifyApplication>;
  /** Invalidates the entry as a request from the data owner would, and resolves once that is acknowledged. */
  invalidate(app: NestFastifyApplication): Promise<void>;
}

const nest: Implementation = {
  name: "Nest's CacheInterceptor",
  start: () => startFastify({ imports: [CacheModule.register()], controllers: [StockController] }),
  invalidate: async (app) => void (await app.get<Cache>(CACHE_MANAGER).del('/products/tux')),
};

const ours: Implementation = {
  name: 'this CacheInterceptor',
  start: () => startFastify({ imports: [CoherentCacheTestingModule.forRoot()], controllers: [CoherentController] }),
  invalidate: async (app) =>
    void app.get(CoherentCache).invalidate('products/tux', { epoch: 1, sequence: stock.sequence }),
};

describe.each([
  { implementation: nest, afterRaceA: 10, concurrentCalls: 20 },
  { implementation: ours, afterRaceA: 9, concurrentCalls: 1 },
])('concurrent reads and writes with $implementation.name', ({ implementation, afterRaceA, concurrentCalls }) => {
  let app: NestFastifyApplication;

  beforeEach(async () => {
    app = await implementation.start();
  });

  const quantity = async () => (await app.inject({ url: '/products/tux' })).json<{ quantity: number }>().quantity;
  const sellAndInvalidate = async () => {
    sell();
    await implementation.invalidate(app);
  };

  it(`when a sale invalidates the entry during a load, the next reader gets a stock of ${afterRaceA} (10 is stale, 9 is current)`, async () => {
    const gate = createGate();
    stock.gates = [gate];
    const early = quantity();
    await readsStarted(1);
    await sellAndInvalidate();
    gate.open();
    await early;

    expect(await quantity()).toBe(afterRaceA);
  });

  it(`when a load from before a sale finishes after a newer load, the next reader gets a stock of ${afterRaceA} (10 is stale, 9 is current)`, async () => {
    const [old, young] = [createGate(), createGate()];
    stock.gates = [old, young];
    const early = quantity();
    await readsStarted(1);
    await sellAndInvalidate();
    const late = quantity();
    await readsStarted(2);
    young.open();
    await late;
    old.open();
    await early;

    expect(await quantity()).toBe(afterRaceA);
  });

  it(`calls the handler ${concurrentCalls} times for 20 concurrent requests`, async () => {
    const gate = createGate();
    stock.gates = Array.from({ length: 20 }, () => gate);
    const requests = Array.from({ length: 20 }, quantity);
    await readsStarted(concurrentCalls);
    gate.open();
    await Promise.all(requests);

    expect(stock.reads).toBe(concurrentCalls);
  });
});

describe('a reader that arrives after an invalidation, while an older load is still in flight', () => {
  it('gets the stale result of the older load from wrap() of cache-manager', async () => {
    const app = await nest.start();
    const manager = app.get<Cache>(CACHE_MANAGER);
    const gate = createGate();
    stock.gates = [gate];
    const early = manager.wrap('tux', async () => (await read()).quantity);
    await readsStarted(1);
    sell();
    await manager.del('tux');

    const late = manager.wrap('tux', async () => (await read()).quantity);
    gate.open();

    expect([await early, await late]).toEqual([10, 10]);
  });

  it('gets the new value from CoherentCache', async () => {
    const app = await ours.start();
    const cache = app.get(CoherentCache);
    const load = async () => {
      const { quantity: value, sequence } = await read();
      return { value, epoch: 1, sequence };
    };
    const gate = createGate();
    stock.gates = [gate];
    const early = cache.fetch('products/tux', load);
    sell();
    await ours.invalidate(app);

    const late = await cache.fetch('products/tux', load);
    gate.open();

    expect(late).toBe(9);
    expect(await early).toBe(9);
  });
});
