import {
  beginSession,
  endSession,
  takeGrant,
  applyLeaseResponse,
  type PendingInvalidation,
} from '../core/cache-session.js';
import { targetOf } from '../core/key-spelling.js';
import { formatSession } from '../core/session.js';
import { ownVersion } from '../modes/own-data.js';
import type { CacheStore } from '../serving/cache-store.js';
import { sourceOf } from '../serving/invalidation-tally.js';
import { dropKey } from './drop-key.js';
import type { HoldOffs } from './hold-offs.js';
import { retryPauseMs, type LeaderCalls, type Outcome } from './leader-calls.js';
import { heartbeatMs, type NoteUpdates, type HoldOff, type PeerCall, type Registration } from './messages.js';

/** Holds the lease from the leader that lets this instance cache, and removes the keys that the leader invalidates. */
export class LeaseHolder {
  private ordinal = 0;
  private registration: Registration | undefined;

  constructor(
    private readonly store: CacheStore,
    private readonly holdOffs: HoldOffs,
    private readonly leader: LeaderCalls,
    public wantsLease: boolean,
    private readonly url: () => string | undefined,
  ) {}

  /** Sends the leader one heartbeat, or a request to register this instance as a lease holder. */
  async renew(updates: NoteUpdates): Promise<Outcome> {
    const { state, scheduler } = this.store;
    const holder = this.registration;
    // Register for a lease only while the leader is responding, because each attempt empties this instance's cache.
    if (holder === undefined && this.wantsLease && this.leader.outage === undefined) return this.register();
    const sentAt = scheduler.now();

    const outcome = await this.leader.sendRenewal({ kind: 'heartbeat', holder, ...updates });

    if (holder === undefined) return outcome;
    if (outcome.kind === 'void') this.lose(holder);
    if (outcome.kind !== 'known') return outcome;
    for (const { key } of outcome.invalidations) dropKey(this.store, key, 'heartbeat');
    // This instance received no invalidations before its first lease, and a write from that time may still commit. The
    // leader therefore sends the keys of such writes with the first lease, and they must not be cached yet.
    if (state.lease.kind !== 'held') this.holdOff(outcome.holdOffs);
    const times = { sentAt, leaseMs: outcome.leaseMs };
    applyLeaseResponse(state, { session: holder.session, ...ownVersion, ...times, invalidations: [] });
    return outcome;
  }

  /**
   * Applies an invalidation that another instance sent directly. Returns false if it was meant for a different process,
   * such as an earlier one that listened at the same address.
   */
  dropForPeer({ session, keys, ms }: PeerCall): boolean {
    if (!session.startsWith(this.store.instance)) return false;
    for (const key of keys) {
      dropKey(this.store, key, sourceOf(key));
      if (ms !== undefined) this.holdOff([{ key, ms }]);
    }
    return true;
  }

  /** Stops caching, and releases the lease so that no write has to wait for it to expire. */
  async leave(): Promise<void> {
    const holder = this.registration;
    this.wantsLease = false;
    this.registration = undefined;
    endSession(this.store.state);
    if (holder !== undefined) await this.leader.send({ kind: 'leave', session: holder.session }, heartbeatMs);
  }

  private async register(): Promise<Outcome> {
    const { state, instance, counters } = this.store;
    this.ordinal += 1;
    const session = formatSession({ instance, ordinal: this.ordinal });
    beginSession(state, session);

    const outcome = await this.leader.sendRenewal({ kind: 'register', session, url: this.url() });

    if (outcome.kind === 'granted' && takeGrant(state, session, { epoch: ownVersion.epoch, number: outcome.grant })) {
      counters[counters.flushesAtStart === 0 ? 'flushesAtStart' : 'flushesForSession'] += 1;
      this.registration = { session, grant: outcome.grant };
      void this.poll(this.registration);
    }
    return outcome;
  }

  private async poll(holder: Registration): Promise<void> {
    let acknowledged: readonly PendingInvalidation[] = [];
    while (this.registration === holder) {
      const outcome = await this.leader.send({ kind: 'poll', session: holder.session, acknowledged });
      if (outcome.kind === 'known') {
        acknowledged = outcome.invalidations;
        for (const { key } of outcome.invalidations) dropKey(this.store, key, sourceOf(key));
        this.holdOff(outcome.holdOffs);
      } else if (outcome.kind === 'void') this.lose(holder);
      else await this.leader.pause(retryPauseMs);
    }
  }

  private holdOff(holdOffs: readonly HoldOff[] = []): void {
    for (const { key, ms } of holdOffs) this.holdOffs.add({ key: targetOf(key), ms });
  }

  private lose(holder: Registration): void {
    if (this.registration !== holder) return;
    this.registration = undefined;
    this.store.counters.sessionVoids += 1;
  }
}
