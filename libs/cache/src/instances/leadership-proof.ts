import type { InstanceGroup } from './instance-group.js';

/** A new leader grants no lease for this long. No option, like the lease itself. */
export const quietMs = 500;

/** Shorter: by `holdOffMsMax`, and for clocks that do not run at quite the same rate. */
const proofLastsMs = quietMs - 50;

/**
 * A proof of leadership shows that no successor was elected before it began. So for `quietMs` from then, no cache holds a
 * successor's lease, and calls need no proof of their own. On PostgreSQL each one would be a commit.
 */
export class LeadershipProof {
  private last: { readonly beganAt: number; readonly holds: Promise<boolean> } | undefined;

  /** @param now A clock that is never slow. */
  constructor(
    private readonly group: InstanceGroup,
    private readonly term: number,
    private readonly now: () => number,
  ) {}

  /** How long before this call a proof began that covers it. Undefined: this instance may not lead any more. */
  async ageMs(): Promise<number | undefined> {
    const askedAt = this.now();
    if (this.last === undefined || askedAt - this.last.beganAt >= proofLastsMs)
      this.last = { beganAt: askedAt, holds: this.prove() };
    const { beganAt, holds } = this.last;
    return (await holds) ? askedAt - beganAt : undefined;
  }

  private prove(): Promise<boolean> {
    return this.group.proveLeadership().then(
      (term) => term === this.term,
      () => false,
    );
  }
}
