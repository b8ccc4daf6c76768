import { Inject, Injectable } from '@nestjs/common';
import { FitToLead } from '@quorumkit/leader';
import { CatalogClient } from '@toystore/contracts';
import { LogVersion } from '@toystore/domain/upgrade';
import { ORDER_LIMITS, type OrderLimits } from '../config/order-limits.js';

/** A probe's deadline is this multiple of `probeTimeoutMs`, so that a slow catalog is not mistaken for a lost one. */
const deadlineFactor = 3;
/** A response is slow if it takes longer than `probeTimeoutMs` divided by this number. */
const slowDivisor = 3;

/**
 * The checks that decide whether this replica is fit to lead. A replica that cannot place orders leaves leadership to
 * one that can.
 */
@Injectable()
export class LeaderFitness {
  /** Until this time (`performance.now()`), the catalog is known to be slow but reachable. */
  private slowUntil = -Infinity;

  constructor(
    private readonly catalog: CatalogClient,
    @Inject(ORDER_LIMITS) private readonly limits: OrderLimits,
    private readonly logVersion: LogVersion,
  ) {}

  @FitToLead('orders')
  noMemberIsTooOld(): boolean {
    return this.logVersion.readiness.ready;
  }

  /**
   * A fitness check fails if it takes too long, but a slow catalog is no reason to give up leadership. After a slow
   * response, this check therefore passes immediately, and its probe continues in the background.
   */
  @FitToLead('orders')
  async catalogResponds(): Promise<boolean> {
    const probe = this.probeCatalog();
    const isKnownSlow = performance.now() < this.slowUntil;
    if (!isKnownSlow) return probe;
    // A probe that throws does not extend `slowUntil`, so a lasting error fails a later check.
    probe.catch(() => undefined);
    return true;
  }

  /** Returns whether the catalog responded, and records whether it was slow. */
  private async probeCatalog(): Promise<boolean> {
    const { probeTimeoutMs } = this.limits.catalogCalls;
    const deadlineMs = deadlineFactor * probeTimeoutMs;
    const sentAt = performance.now();
    const reply = await this.catalog.audit({ products: false, deadlineMs });
    const hasResponded = reply.kind === 'audit';
    const isSlow = hasResponded && performance.now() - sentAt > probeTimeoutMs / slowDivisor;
    this.slowUntil = isSlow ? performance.now() + deadlineMs : -Infinity;
    return hasResponded;
  }
}
