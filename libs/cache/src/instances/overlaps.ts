import type { Scheduler } from '../calls/scheduler.js';
import type { CacheKey } from '../core/cache-key.js';
import type { ChangeReports, Failure } from './change-reports.js';
import { holdOffMsMax, type ChangeNews, type OpenChange, type Peer } from './messages.js';
import type { Peers } from './peers.js';
import type { StandingNotes } from './standing-notes.js';

/** Of a hold-off, for clocks that do not run at quite the same rate. */
const usableShare = 0.95;

/** A call to the leader that travels while its change is written. */
export interface Overlap {
  readonly keys: readonly CacheKey[];
  readonly isConfirmed: Promise<boolean>;
  readonly holdOff?: {
    /** No instance ends it sooner. */
    readonly endsAt: number;
    readonly reachesPeers: Promise<boolean>;
  };
}

/**
 * Lets a change write while its note travels. A very quick one sends its invalidation along: the other instances drop
 * the keys and hold them off, and if the commit falls within that time, there is nothing to tell afterwards.
 */
export class Overlaps {
  /** Ids of notes that the leader may forget, until a heartbeat has brought them there. */
  private readonly ended = new Set<string>();

  /** @param clock A clock that is never slow. */
  constructor(
    private readonly clock: Pick<Scheduler, 'now'>,
    private readonly reports: ChangeReports,
    private readonly standing: StandingNotes,
    private readonly peers: Peers,
  ) {}

  /** Undefined: nothing was sent, and the change has to wait for its note. */
  begin({ id, keys }: OpenChange): Overlap | undefined {
    const expectedMs = this.standing.expectedMs(keys);
    if (expectedMs === undefined || !this.reports.reachesLeader) return undefined;
    const holdOffMs = 2 * expectedMs;
    if (holdOffMs > holdOffMsMax) return { keys, isConfirmed: this.sendAhead({ id, keys }, undefined) };
    const endsAt = this.clock.now() + holdOffMs * usableShare;
    const isConfirmed = this.sendAhead({ id, keys }, holdOffMs);
    return { keys, isConfirmed, holdOff: { endsAt, reachesPeers: this.peers.tell(keys, holdOffMs) } };
  }

  /** Takes the place of `tell` right after the write, with the keys that the change has by then. */
  async end(overlap: Overlap, keys: readonly CacheKey[], ended: readonly string[]): Promise<Failure> {
    const { holdOff } = overlap;
    const isCovered = holdOff !== undefined && this.clock.now() <= holdOff.endsAt && keys === overlap.keys;
    if (!isCovered || !(await overlap.isConfirmed) || !(await holdOff.reachesPeers)) {
      // The change stays open, and so in the heartbeats, for as long as its note may still get lost.
      const [failure] = await Promise.all([this.tell(keys), overlap.isConfirmed]);
      if (failure !== undefined) return failure;
    }
    for (const id of ended) this.ended.add(id);
    return undefined;
  }

  /** For the next heartbeat. */
  news(open: readonly OpenChange[]): ChangeNews {
    for (const id of this.standing.takeIdle()) this.ended.add(id);
    return { open: [...open, ...this.standing.open], ended: [...this.ended] };
  }

  /** A leader has answered a heartbeat. Only an instance that makes quick changes needs peers. */
  heard({ open, ended = [] }: ChangeNews, sentAt: number, peers: readonly Peer[] = []): void {
    this.standing.heard(open, sentAt);
    for (const id of ended) this.ended.delete(id);
    this.peers.follow(this.standing.open.length > 0 ? peers : []);
  }

  /** Ends no note: the leader does not learn whether the peers have answered. */
  private async tell(keys: readonly CacheKey[]): Promise<Failure> {
    const others = this.reports.tell(keys, [], this.peers.sessions);
    return (await this.peers.tell(keys)) ? others : this.reports.tell(keys, []);
  }

  private async sendAhead(change: OpenChange, ms: number | undefined): Promise<boolean> {
    if (await this.reports.sendAhead(change, ms, this.peers.sessions)) return true;
    // The leader may have no other note than the standing one, and a write that threw may still commit.
    this.standing.abandon();
    this.ended.clear();
    return false;
  }
}
