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
 * frontend that has lost its lease is ready until a read fails. One that never had a lease is ready shortly after its
 * first successful read. It sends reads of its own, because shoppers may send none.
 */
@Injectable()
export class StockReadiness implements OnModuleInit {
  /** When the lease was last seen in force. Undefined until the first lease. */
  private leaseSeenAt: number | undefined;
  /** When a probe first found the catalog readable. The wait for the first lease starts then. */
  private firstReadableAt: number | undefined;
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

  /** Reads from the catalog while there is no lease, which keeps `CatalogReader.lastRead` up to date. */
  @Interval(probeIntervalMs)
  async probe(): Promise<void> {
    if (this.observeLease()) return;
    if (!this.isStarted || this.isProbing || this.readiness.isDraining) return;
    this.isProbing = true;
    await Promise.allSettled([this.catalog.product(probedName)]);
    this.isProbing = false;
    if (this.isCatalogReadable()) this.firstReadableAt ??= performance.now();
  }

  private check(): ReadinessResult {
    if (this.observeLease()) return { ready: true };
    if (this.isCatalogReadable() && !this.isWaitingForFirstLease()) return { ready: true };
    return { ready: false, reason: 'no lease from the catalog is in force' };
  }

  /** Returns whether the lease is in force, and records the time if it is. */
  private observeLease(): boolean {
    const { leaseInForce } = this.cache.stats();
    if (leaseInForce) this.leaseSeenAt = performance.now();
    return leaseInForce;
  }

  /** Judges the catalog while there is no lease. The most recent evidence decides. */
  private isCatalogReadable(): boolean {
    const { lastRead } = this.catalog;
    if (lastRead?.succeeded) return true;
    if (this.leaseSeenAt === undefined) return false;
    // The lease has expired, but it still counts as evidence until a read fails after it was last seen.
    return lastRead === undefined || this.leaseSeenAt > lastRead.endedAt;
  }

  private isWaitingForFirstLease(): boolean {
    if (this.leaseSeenAt !== undefined) return false;
    return this.firstReadableAt === undefined || performance.now() < this.firstReadableAt + firstLeaseWaitMs;
  }
}
