import type { LoggerService } from '@nestjs/common';

import type { Scheduler } from '../calls/scheduler.js';
import { leaseInForce } from '../core/lease.js';
import type { CacheStore } from '../serving/cache-store.js';
import type { InstanceStatus, OtherInstances } from '../serving/other-instances.js';
import { ChangeReports } from './change-reports.js';
import { Changes } from './changes.js';
import { handleEarlyInvalidation } from './early-invalidations.js';
import { LeaderTakesNoPartError, type InstanceGroup } from './instance-group.js';
import type { InstanceConfig } from './instance-options.js';
import { LeaderCalls, retryPauseMs, type Outcome } from './leader-calls.js';
import { LeadershipProof } from './leadership-proof.js';
import { LeaseAuthority } from './lease-authority.js';
import { LeaseHolder } from './lease-holder.js';
import { heartbeatMs, leaseMs, type CallResponse, type Call } from './messages.js';

/**
 * The protocol state of one instance of the application. Every instance reads (`LeaseHolder`) and writes (`Changes`),
 * and grants leases while it is the leader (`LeaseAuthority`).
 */
export class CacheInstance implements OtherInstances {
  readonly changes: Changes;
  private readonly leader: LeaderCalls;
  private readonly holder: LeaseHolder;
  private readonly reports: ChangeReports;
  private authority: LeaseAuthority | undefined;
  private isRunning = false;
  private hasWarned = false;
  private isLeaderSlow = false;

  /**
   * @param leaderScheduler - Times the leases that this instance grants as leader. Its clock must never run fast, or
   * they would end early. The clock of `store`, which times the lease that this instance holds, must never run slow.
   */
  constructor(
    private readonly store: CacheStore,
    private readonly group: InstanceGroup,
    private readonly config: InstanceConfig,
    private readonly leaderScheduler: Scheduler,
    private readonly logger?: LoggerService,
  ) {
    this.leader = new LeaderCalls(group, store.scheduler, (term, call) => this.handleCall(term, call));
    this.holder = new LeaseHolder(store, this.leader, config.serve, leaderScheduler);
    this.reports = new ChangeReports(store, this.leader, config);
    this.changes = new Changes(store, this.reports);
  }

  status(): InstanceStatus {
    const { outage } = this.leader;
    if (leaseInForce(this.store.state.lease, this.store.scheduler.now()))
      return { state: 'serving', because: 'This instance holds a lease from the leader' };
    if (!this.isRunning) return { state: 'stopped', because: 'The application has not started, or has shut down' };
    if (this.group.leader() === undefined)
      return {
        state: 'no_leader',
        because: this.group.slowness?.() ?? 'This instance knows of no leader that could grant it a lease',
      };
    if (outage !== undefined)
      return { state: 'leader_unreachable', because: `This instance has no lease (${outage.cause.message})` };
    if (this.isLeaderSlow) return { state: 'awaiting_lease', because: this.describeSlowLeader() };
    if (this.holder.wantsLease)
      return { state: 'awaiting_lease', because: 'This instance is waiting for a lease from the leader' };
    const why = this.config.serve ? 'it is a script, or is shutting down' : 'serve: false';
    return { state: 'tells_only', because: `This instance sends invalidations but does not cache (${why})` };
  }

  start(): void {
    this.isRunning = true;
    void this.beatUntilStopped();
  }

  /**
   * Must be called when the leader or the term in `group.leader()` changes, including when there is no longer a leader.
   */
  leaderChanged(): void {
    this.authority?.close();
    this.leader.hangUp('the leader has changed');
  }

  /** Handles a call that is addressed to the leader of `term`. */
  handleCall(term: number, call: Call): Promise<CallResponse> {
    if (call.kind === 'hold-off')
      return handleEarlyInvalidation(call, this.leaderScheduler, (step) => this.handleCall(term, step));
    const leader = this.group.leader();
    if (leader?.isSelf !== true || leader.term !== term) return Promise.resolve({ kind: 'not-leader' });
    if (this.authority?.term !== term) {
      const proof = new LeadershipProof(this.group, term, () => this.store.scheduler.now());
      this.authority = new LeaseAuthority(term, proof, this.leaderScheduler, this.config.changeMs);
    }
    return this.authority.handle(call);
  }

  /**
   * Stops caching, and waits up to `waitMs` for the writes in flight to be confirmed. Later writes still send their
   * invalidations.
   */
  async leave(): Promise<void> {
    const { scheduler } = this.store;
    const deadline = scheduler.now() + this.config.waitMs;
    const awaited = new Set(this.changes.open.map(({ id }) => id));
    await Promise.all([this.holder.leave(), this.sendPendingWithin(this.config.waitMs)]);
    while (this.changes.open.some(({ id }) => awaited.has(id)) && scheduler.now() < deadline)
      await this.leader.pause(retryPauseMs);
  }

  stop(): void {
    this.isRunning = false;
    this.authority?.close();
    this.leader.hangUp('the application has shut down');
  }

  /**
   * Sends the pending invalidations, with a timeout. `sendPending` alone may take twice `waitMs`, because each message
   * waits for the previous one.
   */
  private sendPendingWithin(timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const cancel = this.store.scheduler.after(timeoutMs, resolve);
      void this.reports.sendPending().then(cancel).then(resolve);
    });
  }

  private async beatUntilStopped(): Promise<void> {
    const { scheduler, counters } = this.store;
    while (this.isRunning) {
      const sentAt = scheduler.now();
      const outcome = await this.holder.renew(this.changes.open);
      if (outcome.kind === 'no-response') {
        counters.heartbeatsFailed += 1;
        // Reconnect, because the connection may be dead, or may have reached another cluster worker that listens on the
        // same port as the leader.
        this.leader.hangUp(outcome.cause.message);
      } else void this.reports.sendPending();
      this.logOutage();
      this.logSlowness();
      const pauseMs = this.isSteady(outcome) ? Math.max(1, sentAt + heartbeatMs - scheduler.now()) : retryPauseMs;
      if (outcome.kind !== 'granted' && this.isRunning) await this.leader.pause(pauseMs);
    }
  }

  /**
   * Returns whether the next heartbeat can wait for the normal interval, because an early retry would get the same
   * outcome.
   */
  private isSteady(outcome: Outcome): boolean {
    if (outcome.kind === 'no-response') return outcome.cause instanceof LeaderTakesNoPartError;
    return outcome.kind === (this.holder.wantsLease ? 'known' : 'done');
  }

  /** A lease must outlast two heartbeats. The lower threshold for recovery keeps a borderline delay out of the log. */
  private logSlowness(): void {
    const thresholdMs = this.isLeaderSlow ? heartbeatMs / 2 : leaseMs / 2;
    const isSlow = this.holder.wantsLease && this.leader.responseMs > thresholdMs;
    if (isSlow && !this.isLeaderSlow) this.logger?.warn(`${this.describeSlowLeader()}. Writes continue.`);
    this.isLeaderSlow = isSlow;
  }

  private describeSlowLeader(): string {
    return `The leader is slow: renewing a lease of ${leaseMs} ms takes ${this.leader.responseMs} ms, so reads miss the cache`;
  }

  /**
   * Logs the start and the end of an outage that lasts at least one lease. An ordinary election is shorter than that,
   * and is not worth a warning.
   */
  private logOutage(): void {
    const { outage } = this.leader;
    const isLong = outage !== undefined && this.store.scheduler.now() - outage.since >= leaseMs;
    if (isLong && !this.hasWarned) {
      const changes = this.reports.tolerates(outage.cause)
        ? 'continue, but their invalidations are sent later'
        : 'are rejected';
      this.logger?.warn(`Nothing is cached, and writes ${changes}: ${outage.cause.message}.`);
    }
    if (!isLong && this.hasWarned) this.logger?.log('The leader is reachable again.');
    this.hasWarned = isLong;
  }
}
