import type { InstanceGroup } from './instance-group.js';

/**
 * The time after its election in which a new leader grants no leases. Like `leaseMs`, it is not configurable, because
 * all instances must agree on it.
 */
export const quietMs = 500;

/**
 * How long a successful leadership check can be reused. It is shorter than a new leader's wait before granting leases
 * (`quietMs`), to leave room for clock drift.
 */
const proofLastsMs = quietMs - 50;

/**
 * Verifies leadership, and reuses the result for a short time. A successful check shows that no successor was elected
 * before the check began. No successor can therefore grant a lease within `quietMs` of the check's start, so calls in
 * that period can share the check. On PostgreSQL, a check for each call would cost one commit per call.
 */
export class LeadershipProof {
  private last: { readonly beganAt: number; readonly holds: Promise<boolean> } | undefined;

  /** @param now - A clock that never runs slow. */
  constructor(
    private readonly group: InstanceGroup,
    private readonly term: number,
    private readonly now: () => number,
  ) {}

  /**
   * Verifies leadership, or reuses a recent check. Resolves with the time from the start of that check to this call, or
   * with undefined if this instance may no longer be the leader.
   */
  async ageMs(): Promise<number | undefined> {
    const requestedAt = this.now();
    if (this.last === undefined || requestedAt - this.last.beganAt >= proofLastsMs)
      this.last = { beganAt: requestedAt, holds: this.prove() };
    const { beganAt, holds } = this.last;
    return (await holds) ? requestedAt - beganAt : undefined;
  }

  private prove(): Promise<boolean> {
    return this.group.proveLeadership().then(
      (term) => term === this.term,
      () => false,
    );
  }
}
