import { Injectable, type OnModuleInit } from '@nestjs/common';
import { Interval } from '@nestjs/schedule';
import { CoherentCache } from '@quorumkit/cache';
import { Readiness, type ReadinessResult } from '@toystore/service';
import { CatalogReader } from '../catalog/catalog-reader.js';

const probeIntervalMs = 250;
/** A new frontend whose reads succeed waits this long for its first lease, so that it normally starts with a cache. */
const firstLeaseWaitMs = 2000;
/** Any name will do, because "not found" is also a response. */
const probedName = 'readiness-probe';

/**
 * The check `catalog` of `/health/ready`. A slow link can cost the cache its lease while reads still succeed, so a
 * frontend without a lease is ready until a read fails. It sends reads of its own, because shoppers may send none.
 */
@Injectable()
export class StockReadiness implements OnModuleInit {
  private leaseSeenAt = -Infinity;
  private startingUntil = Infinity;
  private mayProbe = false;

  constructor(
    private readonly cache: CoherentCache,
    private readonly catalog: CatalogReader,
    private readonly readiness: Readiness,
  ) {}

  onModuleInit(): void {
    this.readiness.register('catalog', () => this.check());
  }

  /** Call this when the cache starts to request its lease. */
  start(): void {
    this.mayProbe = true;
  }

  @Interval(probeIntervalMs)
  async probe(): Promise<void> {
    if (this.noteLease() || !this.mayProbe || this.readiness.isDraining) return;
    this.mayProbe = false;
    await Promise.allSettled([this.catalog.product(probedName)]);
    this.mayProbe = true;
    if (this.canRead) this.startingUntil = Math.min(this.startingUntil, performance.now() + firstLeaseWaitMs);
  }

  private check(): ReadinessResult {
    if (this.noteLease() || (this.canRead && performance.now() >= this.startingUntil)) return { ready: true };
    return { ready: false, reason: 'no lease from the catalog is in force' };
  }

  private get canRead(): boolean {
    return Math.max(this.leaseSeenAt, this.catalog.succeededAt) > this.catalog.failedAt;
  }

  /** Returns whether the lease is in force. */
  private noteLease(): boolean {
    if (!this.cache.stats().leaseInForce) return false;
    this.leaseSeenAt = performance.now();
    this.startingUntil = -Infinity;
    return true;
  }
}
