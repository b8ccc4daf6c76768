import type { LogIndex } from '../ids.js';

interface ReadRound {
  readonly ids: readonly number[];
  /** The commit index when the leadership check for these reads began. It must be applied before they are served. */
  readonly index: LogIndex;
  /**
   * Requests to followers with this id or a higher one were sent after these reads arrived. A response to an older
   * request does not confirm leadership for the reads (etcd#20418).
   */
  readonly firstRequestId: number;
}

/**
 * The reads that are waiting for a quorum to confirm leadership. At most one round of heartbeats is in progress, and
 * the other reads are queued for the next round.
 */
export class ReadQueue {
  private waiting: number[] = [];
  private round: ReadRound | undefined;

  get size(): number {
    return this.waiting.length + (this.round?.ids.length ?? 0);
  }

  /** True if reads are queued and no heartbeat round to confirm leadership is in progress. */
  get wantsRound(): boolean {
    return this.round === undefined && this.waiting.length > 0;
  }

  add(id: number): void {
    this.waiting.push(id);
  }

  beginRound(from: { readonly index: LogIndex; readonly firstRequestId: number }): void {
    this.round = { ids: this.waiting, ...from };
    this.waiting = [];
  }

  /**
   * Ends and returns the current round of reads if a quorum has confirmed leadership for it. `requestId` is the highest
   * request that a quorum has responded to, and it must have been sent after the round began.
   */
  takeConfirmed(requestId: number): ReadRound | undefined {
    const { round } = this;
    if (round === undefined || requestId < round.firstRequestId) return undefined;
    this.round = undefined;
    return round;
  }

  takeAll(): readonly number[] {
    const ids = [...(this.round?.ids ?? []), ...this.waiting];
    this.round = undefined;
    this.waiting = [];
    return ids;
  }
}
