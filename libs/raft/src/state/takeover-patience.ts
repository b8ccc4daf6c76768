import type { ReplicaId } from '../ids.js';

/**
 * The maximum number of times that failed leadership transfers double the time for which a follower must stay in
 * contact before the next transfer. A follower that can never take over then costs the group one election timeout every
 * 32 × `stableMs` (5 min 20 s by default). A follower that has been fixed waits no longer than that.
 */
const doublingsMax = 5;

/**
 * Tracks the stable period of each higher-priority follower, which is how long it must be in uninterrupted contact
 * before it is offered leadership. The period starts at `stableMs`, and doubles with each consecutive failed transfer.
 * This backoff is needed because a follower that can reach only this replica can start an election but cannot win it,
 * and each attempt costs the group an election timeout.
 *
 * A follower's failures are forgotten when it becomes the leader, or when it has not failed for twice the longest
 * stable period, because their cause is then presumed to be gone. The failures are kept across terms, because the
 * attempt itself ends the leadership in which it was made.
 */
export class TakeoverPatience {
  private readonly failures = new Map<ReplicaId, { readonly count: number; readonly lastAt: number }>();
  private offeredTo: ReplicaId | undefined;
  private waived: { readonly peer: ReplicaId; readonly until: number } | undefined;

  /** @param stableMs How long a follower with no failed transfer must be in contact to be offered leadership. */
  constructor(private readonly stableMs: number) {}

  /**
   * Records that the peer was offered leadership because of its priority. A later call of `leaderIs` reports the
   * outcome.
   */
  offered(peer: ReplicaId): void {
    this.offeredTo = peer;
    this.waived = undefined;
  }

  /** Lets the peer take over leadership once within the next `stableMs`, without first having been stable that long. */
  waive(peer: ReplicaId, now: number): void {
    this.waived = { peer, until: now + this.stableMs };
  }

  /** Records that the peer was offered leadership because of its priority and did not take over. */
  refused(peer: ReplicaId, now: number): void {
    this.failures.set(peer, { count: this.failuresOf(peer, now) + 1, lastAt: now });
  }

  /**
   * Records who became leader, and resets the count of failed leadership transfers to it. If a transfer to a different
   * peer was pending, that transfer counts as failed.
   */
  leaderIs(leader: ReplicaId, now: number): void {
    const { offeredTo } = this;
    this.offeredTo = undefined;
    if (offeredTo !== undefined && offeredTo !== leader) this.refused(offeredTo, now);
    this.failures.delete(leader);
  }

  neededMs(peer: ReplicaId, now: number): number {
    if (this.waived?.peer === peer && now < this.waived.until) return 0;
    return this.stableMs * 2 ** Math.min(doublingsMax, this.failuresOf(peer, now));
  }

  private failuresOf(peer: ReplicaId, now: number): number {
    const known = this.failures.get(peer);
    if (known === undefined || now - known.lastAt >= 2 * 2 ** doublingsMax * this.stableMs) return 0;
    return known.count;
  }
}
