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

/** The reads that are waiting for a quorum to confirm leadership, in rounds of heartbeats. */
export class ReadQueue {
  private waiting: number[] = [];
  /** The rounds in progress, oldest first. */
  private rounds: ReadRound[] = [];

  get size(): number {
    return this.rounds.reduce((sum, { ids }) => sum + ids.length, this.waiting.length);
  }

  /** True if some reads belong to no round yet. */
  get hasWaiting(): boolean {
    return this.waiting.length > 0;
  }

  /** True if reads are queued and no heartbeat round to confirm leadership is in progress. */
  get wantsRound(): boolean {
    return this.rounds.length === 0 && this.hasWaiting;
  }

  add(id: number): void {
    this.waiting.push(id);
  }

  beginRound(from: { readonly index: LogIndex; readonly firstRequestId: number }): void {
    this.rounds.push({ ids: this.waiting, ...from });
    this.waiting = [];
  }

  /**
   * Ends and returns the oldest round of reads if a quorum has confirmed leadership for it. `requestId` is the highest
   * request that a quorum has responded to, and it must have been sent after the round began.
   */
  takeConfirmed(requestId: number): ReadRound | undefined {
    const [round] = this.rounds;
    if (round === undefined || requestId < round.firstRequestId) return undefined;
    return this.rounds.shift();
  }

  takeAll(): readonly number[] {
    const ids = [...this.rounds.flatMap((round) => round.ids), ...this.waiting];
    this.rounds = [];
    this.waiting = [];
    return ids;
  }
}
