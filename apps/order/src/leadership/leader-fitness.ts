import { Injectable } from '@nestjs/common';
import { FitToLead } from '@quorumkit/leader';
import { CatalogClient } from '@toystore/contracts';

/** Long enough to tell a slow catalog from an unreachable one. */
const probeDeadlineMs = 3_000;
/** Well below the second after which `LeaderModule` fails a check. */
const slowResponseMs = 333;

/**
 * Decides whether this replica is fit to lead. A replica that cannot place orders leaves leadership to one that can.
 */
@Injectable()
export class LeaderFitness {
  /** Until this time (`performance.now()`), the catalog is known to be slow but reachable. */
  private slowUntil = -Infinity;

  constructor(private readonly catalog: CatalogClient) {}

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
    const sentAt = performance.now();
    const reply = await this.catalog.audit({ products: false, deadlineMs: probeDeadlineMs });
    const hasResponded = reply.kind === 'audit';
    const isSlow = hasResponded && performance.now() - sentAt > slowResponseMs;
    // The verdict lasts for as long as the next probe may take, which then replaces it.
    this.slowUntil = isSlow ? performance.now() + probeDeadlineMs : -Infinity;
    return hasResponded;
  }
}
