import { Injectable, type OnModuleInit } from '@nestjs/common';
import { CoherentCache, LeaseRenewer } from '@quorumkit/cache';
import { BeforeShutdown, Readiness } from '@toystore/service';
import { CatalogConnection } from '../catalog/catalog-connection.js';

/** The cache's lease from the catalog. Without a lease nothing is cached, and every read goes to the catalog. */
@Injectable()
export class CacheLease implements OnModuleInit {
  constructor(
    private readonly cache: CoherentCache,
    private readonly renewer: LeaseRenewer,
    private readonly catalog: CatalogConnection,
    private readonly readiness: Readiness,
    private readonly beforeShutdown: BeforeShutdown,
  ) {}

  onModuleInit(): void {
    this.readiness.register('catalog', () =>
      this.cache.stats().leaseInForce
        ? { ready: true }
        : { ready: false, reason: 'no lease from the catalog is in force' },
    );
    // The lease is released before shutdown, so that requests in flight bypass the cache and no sale has to wait for
    // this frontend.
    this.beforeShutdown.add('give the lease back', () => this.renewer.stop());
  }

  /**
   * Requests a lease and keeps renewing it.
   *
   * @param internalUrl the URL at which this process receives invalidations
   */
  start(internalUrl: string): void {
    this.catalog.callbackUrl = internalUrl;
    this.renewer.start();
  }
}
