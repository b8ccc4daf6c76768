import { Inject, Injectable } from '@nestjs/common';
import { FitToLead } from '@quorumkit/leader';
import { CatalogClient } from '@toystore/contracts';
import { LogVersion } from '@toystore/domain/upgrade';
import { ORDER_LIMITS, type OrderLimits } from '../config/order-limits.js';

/** A probe of the catalog continues for this many times its timeout, to distinguish a slow catalog from a lost one. */
const lateFactor = 3;

/**
 * The checks that decide whether this replica is fit to lead. A replica that cannot place orders leaves leadership to
 * one that can.
 */
@Injectable()
export class LeaderFitness {
  /** Until this time, a recent slow response from the catalog passes the check, which cannot wait for the next one. */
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

  @FitToLead('orders')
  catalogResponds(): Promise<boolean> {
    const probe = this.probeCatalog();
    return performance.now() < this.slowUntil ? Promise.race([probe, true]) : probe;
  }

  private async probeCatalog(): Promise<boolean> {
    const { probeTimeoutMs } = this.limits.catalogCalls;
    const deadlineMs = lateFactor * probeTimeoutMs;
    const sentAt = performance.now();
    const reply = await this.catalog.audit({ products: false, deadlineMs });
    const isSlow = reply.kind === 'audit' && performance.now() - sentAt > probeTimeoutMs / lateFactor;
    this.slowUntil = isSlow ? performance.now() + deadlineMs : -Infinity;
    return reply.kind === 'audit';
  }
}
