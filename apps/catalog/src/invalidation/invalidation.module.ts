import { Module } from '@nestjs/common';
import { CachePublisherModule, type CachePublisherOptions } from '@quorumkit/cache';
import { PeerConnections, PeersModule } from '@toystore/cluster';
import { HmacAuthenticator, METRICS_REGISTRY } from '@toystore/service';
import type { Registry } from 'prom-client';
import { type CatalogConfig, catalogConfig } from '../config/catalog.config.js';

/** The size of the HTTP pool to each frontend. Invalidations use it while no multiplexed connection is open. */
const connections = 8;

/**
 * Every sale waits until the frontends acknowledge its invalidation. All calls therefore use the persistent stream, and
 * none waits to be batched with others.
 */
const stream = { takes: () => true, sendsAtOnce: true };

/** Provides the `CachePublisher`, which grants leases to the frontends' caches and invalidates them with DELETE. */
@Module({
  imports: [
    CachePublisherModule.forRootAsync({
      isGlobal: true,
      imports: [PeersModule],
      inject: [catalogConfig.KEY, HmacAuthenticator, PeerConnections, METRICS_REGISTRY],
      useFactory: publisherOptions,
    }),
  ],
})
export class InvalidationModule {}

function publisherOptions(
  { leaseMs, invalidationMode }: CatalogConfig,
  authenticator: HmacAuthenticator,
  peers: PeerConnections,
  metrics: Registry,
): CachePublisherOptions {
  return {
    leaseMs,
    mode: invalidationMode,
    auth: authenticator.calling,
    metrics,
    openCaller: ({ id, callbackUrl }) => {
      const frontend = peers.open({ id, url: callbackUrl }, { connections, stream });
      return {
        call: ({ method, path, headers, timeoutMs }) =>
          frontend.request({ method, path, headers, deadlineMs: timeoutMs }),
        close: () => frontend.close(),
      };
    },
  };
}
