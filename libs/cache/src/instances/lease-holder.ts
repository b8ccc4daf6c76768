import type { Scheduler } from '../calls/scheduler.js';
import {
  beginSession,
  endSession,
  takeGrant,
  applyLeaseResponse,
  type PendingInvalidation,
} from '../core/cache-session.js';
import { formatSession } from '../core/session.js';
import { ownVersion } from '../modes/own-data.js';
import type { CacheStore } from '../serving/cache-store.js';
import { dropKey } from '../serving/drop-key.js';
import { sourceOf } from '../serving/invalidation-tally.js';
import { waitForCommits } from './early-invalidations.js';
import { retryPauseMs, type LeaderCalls, type Outcome } from './leader-calls.js';
import { heartbeatMs, type OpenChange, type Registration } from './messages.js';

/** Holds the lease from the leader that lets this instance cache, and removes the keys that the leader invalidates. */
export class LeaseHolder {
  private ordinal = 0;
  private registration: Registration | undefined;

  constructor(
    private readonly store: CacheStore,
    private readonly leader: LeaderCalls,
    public wantsLease: boolean,
    private readonly commitClock: Scheduler,
  ) {}

  /** Sends the leader one heartbeat, or a request to register this instance as a lease holder. */
  async renew(open: readonly OpenChange[]): Promise<Outcome> {
    const { state, scheduler } = this.store;
    const holder = this.registration;
    // Register for a lease only while the leader is responding, because each attempt empties this instance's cache.
    if (holder === undefined && this.wantsLease && this.leader.outage === undefined) return this.register();
    const sentAt = scheduler.now();

    const outcome = await this.leader.sendRenewal({ kind: 'heartbeat', holder, open });

    if (holder === undefined) return outcome;
    if (outcome.kind === 'void') this.lose(holder);
    if (outcome.kind !== 'known') return outcome;
    for (const { key } of outcome.invalidations) dropKey(this.store, key, 'heartbeat');
    // This instance received no invalidations before its first lease, and a write from that time may still commit.
    if (state.lease.kind !== 'held' && outcome.holdOffs?.length)
      await waitForCommits(this.commitClock, outcome.holdOffs);
    const times = { sentAt, leaseMs: outcome.leaseMs };
    applyLeaseResponse(state, { session: holder.session, ...ownVersion, ...times, invalidations: [] });
    return outcome;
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

    const outcome = await this.leader.sendRenewal({ kind: 'register', session });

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
        if (outcome.holdOffs?.length) await waitForCommits(this.commitClock, outcome.holdOffs);
        acknowledged = outcome.invalidations;
        for (const { key } of outcome.invalidations) dropKey(this.store, key, sourceOf(key));
      } else if (outcome.kind === 'void') this.lose(holder);
      else await this.leader.pause(retryPauseMs);
    }
  }

  private lose(holder: Registration): void {
    if (this.registration !== holder) return;
    this.registration = undefined;
    this.store.counters.sessionVoids += 1;
  }
}
