import { Module, type DynamicModule } from '@nestjs/common';
import { DiscoveryModule } from '@nestjs/core';

import { systemScheduler, type Scheduler } from '../calls/scheduler.js';
import { CacheInterceptor } from '../interceptor/cache.interceptor.js';
import { cacheServing } from '../module/cache-serving.js';
import { chooseMode } from '../module/choose-mode.js';
import type { CoherentCacheOptions } from '../serving/cache-options.js';
import { createRuntime } from '../serving/cache-runtime.js';
import { createStore } from '../serving/cache-store.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { parseCacheOptions } from '../serving/parse-cache-options.js';
import { holdLease } from './hold-lease.js';

/** The options of a cache for tests. */
export interface TestingCacheOptions extends Partial<CoherentCacheOptions> {
  readonly scheduler?: Scheduler;
  /** The data owner's epoch (incarnation number) in the lease that the test cache starts with. The default is 1. */
  readonly epoch?: number;
  /** The duration of the lease that the test cache starts with, in ms. By default, the lease never expires. */
  readonly leaseMs?: number;
  readonly isGlobal?: boolean;
}

/**
 * Creates a subscriber's cache for tests, without a Nest module. The cache holds a lease from the start, so it serves
 * hits without a running owner. It registers no metrics by default.
 *
 * @param options - The options of `CoherentCacheModule`, all of which are optional here. In addition, `scheduler`
 * replaces the clock, for example with a {@link ManualScheduler}, and `epoch` and `leaseMs` are as in
 * {@link holdLease}.
 */
export function createTestingCache(options: TestingCacheOptions = {}): CoherentCache {
  const { scheduler = systemScheduler, epoch = 1, leaseMs = Number.MAX_SAFE_INTEGER, isGlobal: _, ...given } = options;
  const cache = createSubscriberCache(given, scheduler);
  holdLease(cache, { epoch, leaseMs });
  return cache;
}

/** Creates a subscriber's cache without a lease. Its default addresses lead nowhere. */
export function createSubscriberCache(options: Partial<CoherentCacheOptions>, scheduler: Scheduler): CoherentCache {
  const config = parseCacheOptions({
    subscriberId: 'test',
    origin: { url: 'http://127.0.0.1:9', receiver: 'owner' },
    callbackUrl: 'http://127.0.0.1:9',
    auth: 'none',
    metrics: false,
    ...options,
  });
  const store = createStore(config, scheduler);
  return new CoherentCache(createRuntime(store, chooseMode(store)));
}

/**
 * Replaces `CoherentCacheModule` in tests of an application that caches another service's data. It provides
 * `CoherentCache` and `CacheInterceptor`. The cache holds a lease from the start, so it serves hits without a running
 * owner.
 *
 * @example
 * ```ts
 * const moduleRef = await Test.createTestingModule({
 *   imports: [CoherentCacheTestingModule.forRoot({ isGlobal: true }), ToysModule],
 * }).compile();
 * ```
 */
@Module({})
export class CoherentCacheTestingModule {
  /** Registers the module. It takes the options of {@link createTestingCache}, and `isGlobal`. */
  static forRoot(options: TestingCacheOptions = {}): DynamicModule {
    return {
      module: CoherentCacheTestingModule,
      global: options.isGlobal ?? false,
      imports: [DiscoveryModule],
      providers: [{ provide: CoherentCache, useFactory: () => createTestingCache(options) }, ...cacheServing],
      exports: [CoherentCache, CacheInterceptor],
    };
  }
}
