import 'reflect-metadata';

import { readFile } from 'node:fs/promises';

import { beforeEach, describe, expect, it } from '@jest/globals';
import {
  Controller,
  type ExecutionContext,
  Get,
  HttpException,
  Injectable,
  Param,
  Req,
  UseGuards,
  UseInterceptors,
} from '@nestjs/common';
import { type NestFastifyApplication } from '@nestjs/platform-fastify';

import { startFastify } from '../test/fastify-application.js';
import {
  cacheGroup,
  CacheInterceptor,
  Cached,
  CoherentCache,
  formatMinimumVersion,
  versioned,
  type CachePublisher,
  type EvictionPolicy,
  type LeaseRecord,
} from './index.js';
import { createPublisherInMemory } from './testing/callers-in-memory.js';
import { CoherentCacheTestingModule } from './testing/coherent-cache-testing.module.js';
import { describeSlots } from './testing/slots/describe-slots.js';
import { ManualScheduler, settled } from './testing/manual-scheduler.js';
import { LruSlots } from './core/slots/lru-slots.js';

class AuthGuard {
  canActivate(context: ExecutionContext) {
    const request = context.switchToHttp().getRequest();
    request.user = { id: request.headers['x-user'] };
    return true;
  }
}

/** A fake of the service that owns the data. It has one version for all of its data. */
@Injectable()
class Catalog {
  sequence = 1;
  price = 10;
  reads = 0;
  isAway = false;

  async read(name: string) {
    this.reads += 1;
    if (this.isAway) throw new HttpException('away', 503);
    return { name, price: this.price, shelf: 'plush', version: { epoch: 1, sequence: this.sequence } };
  }

  async recommend(name: string) {
    return { names: [name], version: { epoch: 1, sequence: this.sequence } };
  }
}

/** A fake of the durable log of the service that owns the data. */
class Log {
  private readonly entries = new Map<string, number>();
  epoch = 1;

  latest(name: string): number | undefined {
    return this.entries.get(name);
  }

  async append(name: string, value: number): Promise<void> {
    this.entries.set(name, value);
  }
}

const isProductName = (name: string | undefined) => name !== undefined && /^[a-z]{1,32}$/.test(name);

@Controller()
@UseInterceptors(CacheInterceptor)
class ExamplesController {
  constructor(private readonly catalog: Catalog) {}

  @Get('products/:name')
  @Cached({
    key: ({ name }) => (isProductName(name) ? `products/${name}` : undefined),
    groups: ['prices'], // known from the route
  })
  async product(@Param('name') name: string) {
    const { shelf, version, ...product } = await this.catalog.read(name);
    return versioned({ data: product }, version, { groups: [`shelf-${shelf}`] }); // known from the value
  }

  @Get('descriptions/:name')
  @Cached({
    key: ({ name }) => (isProductName(name) ? `descriptions/${name}` : undefined),
    ttlMs: 10_000, // fresh
    staleWhileRevalidateMs: 30_000, // then served immediately, and reloaded in the background
    staleIfErrorMs: 3_600_000, // or served if the load fails with a 5xx
  })
  async description(@Param('name') name: string) {
    const { version, ...product } = await this.catalog.read(name);
    return versioned({ data: product }, version);
  }

  @Get('recommendations/:name')
  @UseGuards(AuthGuard)
  @Cached({
    key: ({ name }) => (isProductName(name) ? `recommendations/${name}` : undefined),
    scope: 'private',
    user: (request) => request.user?.id, // set by your guard; never trust an unverified header
    vary: ['accept-language'],
  })
  async recommendations(@Param('name') name: string, @Req() { user }: { user: { id: string } }) {
    const { names, version } = await this.catalog.recommend(name);
    return versioned({ data: names, for: user.id }, version);
  }
}

async function raisePrices(publisher: CachePublisher, catalog: Catalog) {
  const { version } = await publisher.mutate([cacheGroup('prices'), 'products/tux'], async () => {
    catalog.price += 1; // committed and visible to readers before this returns
    return { sequence: ++catalog.sequence, result: undefined };
  });
  return formatMinimumVersion(version); // the client can send this back in Min-Version
}

// example: lease-record
const leaseRecordIn = (log: Log): LeaseRecord => ({
  read: () => log.latest('longest-lease'),
  write: (longestLeaseMs) => log.append('longest-lease', longestLeaseMs), // durable when it resolves
});

async function open(publisher: CachePublisher, log: Log) {
  const isFirstStart = log.latest('longest-lease') === undefined; // every earlier run wrote a record
  await publisher.openRecorded(log.epoch, leaseRecordIn(log), isFirstStart ? { unrecordedMs: 0 } : {});
}
// end

class BiggestFirstSlots<K, V> extends LruSlots<K, V> {
  override set(key: K, value: V) {
    if (this.size < this.capacity || this.capacity === 0 || this.peek(key) !== undefined) return super.set(key, value);
    const sizeOf = (held: V) => JSON.stringify(held).length;
    const [first, ...others] = [...this.entries()];
    if (first === undefined) return super.set(key, value);
    const [biggest, evicted] = others.reduce((a, b) => (sizeOf(b[1]) > sizeOf(a[1]) ? b : a), first);
    this.delete(biggest);
    super.set(key, value);
    return { key: biggest, value: evicted };
  }
}

const biggestFirst: EvictionPolicy = (capacity) => new BiggestFirstSlots(capacity);

describeSlots('biggestFirst', biggestFirst, { describe, it });

/** `examples.integration.spec.ts` checks that the manual shows the same code as the marked examples. */
describe('the features that the cache manual describes', () => {
  let app: NestFastifyApplication;
  let cache: CoherentCache;
  let catalog: Catalog;
  let scheduler: ManualScheduler;

  beforeEach(async () => {
    scheduler = new ManualScheduler();
    const imports = [
      CoherentCacheTestingModule.forRoot({ name: 'shop', scheduler, eviction: biggestFirst, capacity: 2 }),
    ];
    app = await startFastify({ imports, controllers: [ExamplesController], providers: [Catalog] });
    cache = app.get(CoherentCache);
    catalog = app.get(Catalog);
  });

  const get = async (url: string, headers: Record<string, string> = {}) => {
    const response = await app.inject({ url, headers });
    return {
      body: response.json<{ data: { price: number } }>(),
      status: String(response.headers['cache-status']),
      headers: response.headers,
    };
  };

  it('the example of key groups invalidates all cached prices with one mutate() call', async () => {
    await get('/products/tux');
    await get('/products/fox');
    // A fake `CachePublisher` that invalidates the cache directly, without the network.
    const publisher = {
      mutate: async (
        keys: readonly [`${string}/${string}`, ...`${string}/${string}`[]],
        fn: () => Promise<{ sequence: number }>,
      ) => {
        const { sequence } = await fn();
        for (const key of keys) cache.invalidate(key, { epoch: 1, sequence });
        return { version: { epoch: 1, sequence } };
      },
    } as unknown as CachePublisher;

    const seen = await raisePrices(publisher, catalog);

    expect(seen).toBe('1;2');
    for (const name of ['tux', 'fox']) expect((await get(`/products/${name}`)).body.data.price).toBe(11);
    cache.invalidate(cacheGroup('shelf-plush'), { epoch: 1, sequence: 3 });
    expect(cache.stats().keys).toEqual([]);
  });

  it('the stale-response example reloads an expired entry, and serves it when the load fails', async () => {
    await get('/descriptions/tux');
    catalog.price = 11;
    catalog.sequence = 2;
    await scheduler.advance(20_000);

    expect(await get('/descriptions/tux')).toMatchObject({
      body: { data: { price: 11 } },
      status: 'shop; fwd=stale; stored',
    });
    catalog.isAway = true;
    await scheduler.advance(60_000);
    expect(await get('/descriptions/tux')).toMatchObject({
      body: { data: { price: 11 } },
      status: 'shop; fwd=stale; ttl=-50; detail=error',
    });
    cache.invalidate('descriptions/tux', { epoch: 1, sequence: 3 });
    expect((await get('/descriptions/tux')).body).toMatchObject({ statusCode: 503 });
  });

  it('the per-user example caches one entry per user and language, and invalidating the key removes them all', async () => {
    const send = (user: string, language: string) =>
      get('/recommendations/tux', { 'x-user': user, 'accept-language': language });
    const first = await send('ann', 'de');
    expect(first.headers).toMatchObject({ 'cache-control': 'private, no-cache', vary: 'accept-language' });
    expect((await send('bob', 'de')).body).toMatchObject({ for: 'bob' });
    expect((await send('ann', 'en')).status).toContain('fwd=uri-miss');
    expect((await send('ann', 'de')).status).toContain('; hit;');

    cache.invalidate('recommendations/tux', { epoch: 1, sequence: 2 });

    expect(cache.stats().privateEntries).toBe(0);
  });

  it('the LeaseRecord example makes a publisher restarted with a shorter lease wait for its earlier, longer leases to expire', async () => {
    const log = new Log();
    const noSubscribers = () => {
      throw new Error('there are no subscribers');
    };
    const ports = { scheduler, callerOf: noSubscribers };
    await open(createPublisherInMemory({ leaseMs: 10_000 }, ports).publisher, log);
    log.epoch = 2;
    const { publisher } = createPublisherInMemory({ leaseMs: 2_000 }, ports);

    await open(publisher, log);
    const sale = publisher.mutate('products/tux', () => ({ sequence: 1, result: undefined }));
    await settled();
    await scheduler.advance(10_000);

    expect((await sale).waitedMs).toBe(10_000);
    expect(log.latest('longest-lease')).toBe(2_000);
  });

  it('the custom eviction example evicts the biggest entry first', async () => {
    await get('/products/a');
    await get(`/products/${'b'.repeat(30)}`);
    await get('/products/c');

    expect(cache.stats().keys).toEqual(['products/a', 'products/c']);
  });

  it('explain() returns the output that the manual shows', async () => {
    await get('/products/tux');
    await scheduler.advance(7_000);
    await get('/products/tux', { authorization: 'Bearer x' });
    await scheduler.advance(1_800);
    for (let count = 0; count < 3; count += 1) await get('/products/tux');
    await scheduler.advance(3);

    const explanation = cache.explain('products/tux');

    const shown = await readFile(new URL('../test/examples/explain.json', import.meta.url), 'utf8');
    expect(explanation).toMatchObject(JSON.parse(shown));
  });
});
