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
 * frontend that has lost its lease is ready until a probe fails. One that never had a lease is ready shortly after its
 * first successful probe.
 */
@Injectable()
export class StockReadiness implements OnModuleInit {
  /** The latest evidence: a lease in force, or the result of a probe. */
  private isCatalogReadable = false;
  /** When the wait for the first lease ends, as a value of `performance.now()`. */
  private waitEndsAt = Infinity;
  private isStarted = false;
  private isProbing = false;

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
    this.isStarted = true;
  }

  /** Reads from the catalog while there is no lease. */
  @Interval(probeIntervalMs)
  async probe(): Promise<void> {
    if (this.observeLease()) return;
    if (!this.isStarted || this.isProbing || this.readiness.isDraining) return;
    this.isProbing = true;
    const [read] = await Promise.allSettled([this.catalog.product(probedName)]);
    this.isProbing = false;
    this.isCatalogReadable = read.status === 'fulfilled' && read.value.kind !== 'unavailable';
    if (this.isCatalogReadable) this.waitEndsAt = Math.min(this.waitEndsAt, performance.now() + firstLeaseWaitMs);
  }

  private check(): ReadinessResult {
    this.observeLease();
    if (this.isCatalogReadable && performance.now() >= this.waitEndsAt) return { ready: true };
    return { ready: false, reason: 'no lease from the catalog is in force' };
  }

  /** Returns whether the lease is in force, and records that as evidence. */
  private observeLease(): boolean {
    if (!this.cache.stats().leaseInForce) return false;
    this.isCatalogReadable = true;
    this.waitEndsAt = 0;
    return true;
  }
}
