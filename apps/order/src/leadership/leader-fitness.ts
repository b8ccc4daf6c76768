import { Inject, Injectable } from '@nestjs/common';
import { FitToLead } from '@quorumkit/leader';
import { CatalogClient } from '@toystore/contracts';
import { ORDER_LIMITS, type OrderLimits } from '../config/order-limits.js';

/**
 * Decides whether this replica is fit to lead. A replica that cannot place orders leaves leadership to one that can.
 */
@Injectable()
export class LeaderFitness {
  /** Until this time (`performance.now()`), the catalog is known to be slow but reachable. */
  private slowUntil = -Infinity;

  constructor(
    private readonly catalog: CatalogClient,
    @Inject(ORDER_LIMITS) private readonly limits: OrderLimits,
  ) {}

  /**
   * `LeaderModule` fails a check that takes more than a second, but a slow catalog is no reason to give up leadership.
   * After a slow response, this check therefore passes immediately, and its probe continues in the background.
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
    // An ordinary probe times out after a second by default. This one waits longer, to tell a slow catalog from a lost
    // one, and counts a response as slow well before it would fail the check.
    const deadlineMs = 3 * probeTimeoutMs;
    const slowAfterMs = probeTimeoutMs / 3;
    const sentAt = performance.now();
    const reply = await this.catalog.audit({ products: false, deadlineMs });
    const hasResponded = reply.kind === 'audit';
    const isSlow = hasResponded && performance.now() - sentAt > slowAfterMs;
    // The verdict lasts for as long as the next probe may take, which then replaces it.
    this.slowUntil = isSlow ? performance.now() + deadlineMs : -Infinity;
    return hasResponded;
  }
}
