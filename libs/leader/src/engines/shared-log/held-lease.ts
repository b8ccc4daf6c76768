import { AdaptiveLease } from './adaptive-lease.js';
import type { SharedLogMemberOptions } from './member-options.js';

/**
 * Tracks until when a leader may rely on its lease, and when it must renew it.
 *
 * Each record states its lease, and followers obey the latest one that they have read. The leader therefore relies on a
 * longer lease only when its record is acknowledged, but on a shorter one as soon as it sends the record.
 */
export class HeldLease {
  readonly adaptive: AdaptiveLease;
  until = 0;
  private sentAt = 0;
  /** The lease that the last record sent has stated. */
  private sentMs = 0;
  private beatMs = 0;
  private isRenewalDue = false;

  constructor(private readonly options: Pick<SharedLogMemberOptions, 'self' | 'leaseMs' | 'leaseMsMax'>) {
    this.adaptive = new AdaptiveLease(options);
  }

  /** The time at which the next heartbeat is due. */
  get beatAt(): number {
    return this.isRenewalDue ? -Infinity : this.sentAt + this.beatMs;
  }

  /**
   * The time at which the write that claims leadership is no longer retried. The period is short, because reading the
   * log also reveals whether the write succeeded.
   */
  get claimEndsAt(): number {
    return this.sentAt + this.sentMs / 2;
  }

  renewImmediately(): void {
    this.isRenewalDue = true;
  }

  /** Called when a record is first sent, and not for its retries, because followers may have seen the first copy. */
  sent({ leaseMs = this.options.leaseMs }: { readonly leaseMs?: number }, now: number): void {
    this.sentAt = now;
    this.sentMs = leaseMs;
    this.isRenewalDue = false;
    this.until = Math.min(this.until, now + leaseMs);
  }

  /** Called when the last record sent has been acknowledged. */
  acknowledged(now: number): void {
    this.until = this.sentAt + this.sentMs;
    // If a shorter lease is enough again, the record that states it is due sooner.
    const leaseMs = Math.min(this.sentMs, this.adaptive.leaseMs(now));
    // Behind a pooler the lease is shorter, so three heartbeats in each would write too much WAL.
    this.beatMs = leaseMs / (this.options.self.pollMs === undefined ? 3 : 2);
  }
}
