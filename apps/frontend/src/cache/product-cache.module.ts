import { CacheModule } from '@nestjs/cache-manager';
import { Module } from '@nestjs/common';
import { CoherentCache, CoherentCacheModule, type CoherentCacheOptions } from '@quorumkit/cache';
import { coherentCacheManagerOptions } from '@quorumkit/cache/cache-manager';
import { headerNames } from '@toystore/contracts';
import { HmacAuthenticator, METRICS_REGISTRY } from '@toystore/service';
import type { Registry } from 'prom-client';
import { CatalogConnection } from '../catalog/catalog-connection.js';
import { CatalogModule } from '../catalog/catalog.module.js';
import { type FrontendConfig, frontendConfig } from '../config/frontend.config.js';
import { CacheLease } from './cache-lease.js';

/** The timeout for loading a cache entry. It allows for one request to the catalog, including its retry. */
const fillTimeoutMs = 1800;

/** The coherent LRU cache. Provides `CoherentCache`, `CacheInterceptor` and, over the same entries, `CACHE_MANAGER`. */
@Module({
  imports: [
    CatalogModule,
    CoherentCacheModule.forRootAsync({
      isGlobal: true,
      imports: [CatalogModule],
      inject: [frontendConfig.KEY, CatalogConnection, HmacAuthenticator, METRICS_REGISTRY],
      useFactory: cacheOptions,
    }),
    CacheModule.registerAsync({
      isGlobal: true,
      inject: [CoherentCache],
      // Values that are stored through `CACHE_MANAGER` have their own slots, so that they never evict a cached product.
      useFactory: (cache: CoherentCache) => coherentCacheManagerOptions(cache, { scope: 'private' }),
    }),
  ],
  providers: [CacheLease],
})
export class ProductCacheModule {}

function cacheOptions(
  config: FrontendConfig,
  catalog: CatalogConnection,
  authenticator: HmacAuthenticator,
  metrics: Registry,
): CoherentCacheOptions {
  return {
    name: 'frontend',
    subscriberId: config.nodeId,
    origin: () => ({ url: catalog.leader.url, receiver: catalog.leader.id }),
    callbackUrl: () => config.callbackUrl ?? catalog.callbackUrl,
    // CacheLease starts the lease once the internal application listens.
    autoStart: false,
    auth: authenticator.calling,
    capacity: config.cacheCapacity,
    privateCapacity: 64,
    // The store serves the same products under every host name, and each product must take only one slot.
    perHost: false,
    fillTimeoutMs,
    minimumVersionHeader: headerNames.minCatalogSeq,
    logDecisions: config.logLevel === 'debug',
    metrics,
  };
}
