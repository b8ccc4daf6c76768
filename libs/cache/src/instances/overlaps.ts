import type { Scheduler } from '../calls/scheduler.js';
import type { CacheKey } from '../core/cache-key.js';
import type { ChangeReports, Failure } from './change-reports.js';
import { holdOffMsMax, type NoteUpdates, type OpenChange, type Peer } from './messages.js';
import type { Peers } from './peers.js';
import type { WriteIntents } from './write-intents.js';

/**
 * Other instances briefly stop caching the keys of a short write. The write must end within this fraction of that
 * period, or send a second invalidation. The rest of the period allows for clock drift.
 */
const usableShare = 0.95;

/** A call that announces a write's cache keys to the leader while the write itself is already running. */
export interface Overlap {
  readonly keys: readonly CacheKey[];
  readonly isConfirmed: Promise<boolean>;
  readonly holdOff?: {
    /** The earliest time at which any instance may cache the written keys again. */
    readonly endsAt: number;
    readonly reachesPeers: Promise<boolean>;
  };
}

/**
 * Runs a write that is expected to be short concurrently with the call that announces its keys to the leader. For a
 * very short write, that call also carries the invalidation: the other instances remove the keys and briefly stop
 * caching them (`holdOff`). If the write commits within that time, it needs no second invalidation.
 */
export class Overlaps {
  /** The IDs of writes that the leader may stop tracking. Each ID stays here until a heartbeat has delivered it. */
  private readonly ended = new Set<string>();

  /** @param clock - A clock that never runs slow. */
  constructor(
    private readonly clock: Pick<Scheduler, 'now'>,
    private readonly reports: ChangeReports,
    private readonly intents: WriteIntents,
    private readonly peers: Peers,
  ) {}

  /**
   * Announces the keys of a write that is expected to be short to the leader, without waiting for the response. Returns
   * undefined, and sends nothing, if the write may start only after the leader has responded.
   */
  begin({ id, keys }: OpenChange): Overlap | undefined {
    const expectedMs = this.intents.expectedMs(keys);
    if (expectedMs === undefined || !this.reports.reachesLeader) return undefined;
    const holdOffMs = 2 * expectedMs;
    if (holdOffMs > holdOffMsMax) return { keys, isConfirmed: this.sendAhead({ id, keys }, undefined) };
    const endsAt = this.clock.now() + holdOffMs * usableShare;
    const isConfirmed = this.sendAhead({ id, keys }, holdOffMs);
    return { keys, isConfirmed, holdOff: { endsAt, reachesPeers: this.peers.invalidate(keys, holdOffMs) } };
  }

  /**
   * Completes a write that `begin` let run without waiting for the leader, in place of `ChangeReports.invalidate`. Call
   * it immediately after the write, with all keys that the write has by then.
   */
  async end(overlap: Overlap, keys: readonly CacheKey[], ended: readonly string[]): Promise<Failure> {
    const { holdOff } = overlap;
    const isCovered = holdOff !== undefined && this.clock.now() <= holdOff.endsAt && keys === overlap.keys;
    if (!isCovered || !(await overlap.isConfirmed) || !(await holdOff.reachesPeers)) {
      // Also wait for the call that registers the write with the leader. Heartbeats must keep reporting the write as in
      // flight for as long as that call can still get lost.
      const [failure] = await Promise.all([this.invalidate(keys), overlap.isConfirmed]);
      if (failure !== undefined) return failure;
    }
    for (const id of ended) this.ended.add(id);
    return undefined;
  }

  /** Returns the writes that the next heartbeat reports to the leader as in flight (`open`) and as ended. */
  updates(open: readonly OpenChange[]): NoteUpdates {
    for (const id of this.intents.takeIdle()) this.ended.add(id);
    return { open: [...open, ...this.intents.open], ended: [...this.ended] };
  }

  /**
   * Records that a leader has responded to a heartbeat. This instance connects to other followers (`peers`) only if it
   * has recently made writes of short duration, because only those send invalidations without going through the leader.
   */
  heartbeatAcknowledged({ open, ended = [] }: NoteUpdates, sentAt: number, peers: readonly Peer[] = []): void {
    this.intents.heartbeatAcknowledged(open, sentAt);
    for (const id of ended) this.ended.delete(id);
    this.peers.follow(this.intents.open.length > 0 ? peers : []);
  }

  /**
   * Sends the invalidation directly to the connected followers (`peers`), and through the leader to the rest. If a
   * direct call fails, the leader has to notify all instances. The leader is not told that the write has ended, because
   * it does not learn whether the direct calls succeeded.
   */
  private async invalidate(keys: readonly CacheKey[]): Promise<Failure> {
    const others = this.reports.invalidate(keys, [], this.peers.sessions);
    return (await this.peers.invalidate(keys)) ? others : this.reports.invalidate(keys, []);
  }

  private async sendAhead(change: OpenChange, ms: number | undefined): Promise<boolean> {
    if (await this.reports.sendAhead(change, ms, this.peers.sessions)) return true;
    // The leader may not know of this write, which may still commit even if it threw. Stop reporting the recently
    // written collections in heartbeats, so that the leader invalidates them as it would after a crash.
    this.intents.abandon();
    this.ended.clear();
    return false;
  }
}
