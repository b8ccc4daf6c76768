import { Injectable, type OnModuleInit } from '@nestjs/common';
import { LeaseRenewer } from '@quorumkit/cache';
import { BeforeShutdown } from '@toystore/service';
import { CallbackAddress } from './callback-address.module.js';
import { StockReadiness } from './stock-readiness.js';

/** The cache's lease from the catalog. Without a lease nothing is cached, and every read goes to the catalog. */
@Injectable()
export class CacheLease implements OnModuleInit {
  constructor(
    private readonly renewer: LeaseRenewer,
    private readonly callback: CallbackAddress,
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
   * @param callbackUrl the URL at which this process receives invalidations
   */
  start(callbackUrl: string): void {
    this.callback.url = callbackUrl;
    this.renewer.start();
    this.readiness.start();
  }
}
