import { CacheModule } from '@nestjs/cache-manager';
import { type DynamicModule, Module } from '@nestjs/common';
import { CoherentCache, CoherentCacheModule, type CoherentCacheOptions } from '@quorumkit/cache';
import { coherentCacheManagerOptions } from '@quorumkit/cache/cache-manager';
import { headerNames } from '@toystore/contracts';
import { HmacAuthenticator, METRICS_REGISTRY } from '@toystore/service';
import type { Registry } from 'prom-client';
import { readDeadlineMs } from '../catalog/catalog-reader.js';
import { CATALOG_GROUP, type CatalogGroup, CatalogModule } from '../catalog/catalog.module.js';
import { type FrontendConfig, frontendConfig } from '../config/frontend.config.js';
import { CacheLease } from './cache-lease.js';
import { CallbackAddress, CallbackAddressModule } from './callback-address.module.js';
import { StockReadiness } from './stock-readiness.js';

/** The timeout for loading a cache entry. The read from the catalog reaches its own deadline first. */
const fillTimeoutMs = 2 * readDeadlineMs;

/** Lets `InternalModule` find the products' `CoherentCache`, even if another feature registers a second one. */
export const PRODUCT_CACHE = Symbol('PRODUCT_CACHE');

const coherentCache: DynamicModule = CoherentCacheModule.forRootAsync({
  imports: [CatalogModule, CallbackAddressModule],
  inject: [frontendConfig.KEY, CATALOG_GROUP, CallbackAddress, HmacAuthenticator, METRICS_REGISTRY],
  useFactory: cacheOptions,
});

/**
 * The products' LRU cache. Exports `CoherentCache` and `CacheInterceptor`. It also exports `CACHE_MANAGER`, whose
 * values are in this same cache, so the catalog invalidates them too. The cache stores only values that carry a
 * catalog version, so other features register a cache of their own.
 */
@Module({
  imports: [
    CatalogModule,
    CallbackAddressModule,
    coherentCache,
    CacheModule.registerAsync({
      imports: [coherentCache],
      inject: [CoherentCache],
      // The private scope has its own capacity, so values stored through `CACHE_MANAGER` never evict a cached product.
      useFactory: (cache: CoherentCache) => coherentCacheManagerOptions(cache, { scope: 'private' }),
    }),
  ],
  providers: [CacheLease, StockReadiness, { provide: PRODUCT_CACHE, useExisting: CoherentCache }],
  exports: [CoherentCacheModule, CacheModule, PRODUCT_CACHE],
})
export class ProductCacheModule {}

function cacheOptions(
  config: FrontendConfig,
  catalogs: CatalogGroup,
  callback: CallbackAddress,
  authenticator: HmacAuthenticator,
  metrics: Registry,
): CoherentCacheOptions {
  return {
    name: 'frontend',
    subscriberId: config.nodeId,
    origin: () => ({ url: catalogs.lastLeader.url, receiver: catalogs.lastLeader.id }),
    callbackUrl: () => callback.url,
    // `CacheLease` subscribes to the catalog later, once the internal port can receive its invalidations.
    autoStart: false,
    auth: authenticator.calling,
    capacity: config.cacheCapacity,
    privateCapacity: 64,
    // Leave the host name out of the cache key: all host names serve the same products, so one entry is enough.
    perHost: false,
    // An explicit limit rejects the excess, which protects the catalog.
    fillsInFlightMax: 1_024,
    fillTimeoutMs,
    minimumVersionHeader: headerNames.minCatalogSeq,
    logDecisions: config.logLevel === 'debug',
    metrics,
  };
}
