import { Injectable, type OnModuleInit } from '@nestjs/common';
import { LeaseRenewer } from '@quorumkit/cache';
import { BeforeShutdown } from '@toystore/service';
import { CatalogConnection } from '../catalog/catalog-connection.js';
import { StockReadiness } from './stock-readiness.js';

/** The cache's lease from the catalog. Without a lease nothing is cached, and every read goes to the catalog. */
@Injectable()
export class CacheLease implements OnModuleInit {
  constructor(
    private readonly renewer: LeaseRenewer,
    private readonly catalog: CatalogConnection,
    private readonly readiness: StockReadiness,
    private readonly beforeShutdown: BeforeShutdown,
  ) {}

  onModuleInit(): void {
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
    this.readiness.start();
  }
}
