import type { Cancel, Scheduler } from '../calls/scheduler.js';
import type { CacheKey } from '../core/cache-key.js';
import type { PendingInvalidation } from '../core/cache-session.js';
import { unreachable } from '../core/invariant.js';
import { openLedger, type LedgerLimits, type SubscribedSession, type SubscriberLedger } from '../core/ledger-state.js';
import { parseSession, type Session } from '../core/session.js';
import {
  acknowledge,
  announce,
  heartbeat,
  nextLedgerDeadline,
  outstandingOf,
  subscribe,
  takeDeliveries,
  takeReleased,
  unsubscribe,
} from '../core/subscriber-ledger.js';
import { everything } from '../serving/group-keys.js';
import { quietMs, type LeadershipProof } from './leadership-proof.js';
import { bounded, heartbeatMs, leaseMs, type CallResponse, type Call } from './messages.js';
import { NotedChanges } from './noted-changes.js';

type CallOf<Kind extends Call['kind']> = Extract<Call, { readonly kind: Kind }>;
type Reply = (response: CallResponse) => void;

const limits: LedgerLimits = { leaseMs, renewGuardMs: heartbeatMs, subscribersMax: 512, pendingKeysMax: 10_000 };
const done: CallResponse = { kind: 'done' };
const notLeader: CallResponse = { kind: 'not-leader' };

/**
 * The leader role of an instance, for one term. It grants leases, and confirms a write when every lease holder has
 * removed the write's keys or lost its lease.
 */
export class LeaseAuthority {
  private readonly ledger: SubscriberLedger;
  private readonly noted: NotedChanges;
  private readonly grantsFrom: number;
  /**
   * The time at which this leader empties all caches once. It does not know the keys of writes that were in flight
   * under an earlier leader, but by this time those writes have committed.
   */
  private flushAllAt: number;
  private readonly polls = new Map<string, Reply>();
  private readonly confirmations = new Map<number, Reply>();
  private timer: { readonly at: number; readonly cancel: Cancel } | undefined;

  /** @param scheduler - A scheduler whose clock never runs fast. */
  constructor(
    readonly term: number,
    private readonly proof: LeadershipProof,
    private readonly scheduler: Scheduler,
    changeMs: number,
  ) {
    const isFirst = term === 1;
    const electedAt = isFirst ? -Infinity : scheduler.now();
    // A new leader does not know the leases that earlier leaders granted, so it confirms no write until they expire.
    this.ledger = openLedger(limits, { epoch: term, graceEndsAt: electedAt + leaseMs });
    this.grantsFrom = electedAt + quietMs;
    this.flushAllAt = isFirst ? Infinity : this.grantsFrom + changeMs;
    this.noted = new NotedChanges(changeMs);
  }

  handle(call: Exclude<Call, CallOf<'hold-off'>>): Promise<CallResponse> {
    switch (call.kind) {
      case 'register':
        return Promise.resolve(this.register(call));
      case 'heartbeat':
        return this.renew(call);
      case 'poll':
        return this.poll(call);
      case 'leave':
        unsubscribe(this.ledger, call.session);
        this.settle();
        return Promise.resolve(done);
      case 'note':
        this.noted.record(call.change, this.scheduler.now());
        return this.proof.ageMs().then((ageMs) => (ageMs === undefined ? notLeader : done));
      case 'tell':
        return this.confirm(call);
      default:
        return unreachable(call);
    }
  }

  /** Ends the term. All waiting calls receive `not-leader`, and their senders must retry with the next leader. */
  close(): void {
    this.timer?.cancel();
    this.timer = undefined;
    for (const waiting of [this.polls, this.confirmations]) {
      for (const reply of waiting.values()) reply(notLeader);
      waiting.clear();
    }
  }

  private register({ session: name }: CallOf<'register'>): CallResponse {
    const facts = { id: name, session: parseSession(name) as Session, callbackUrl: '', capability: undefined };
    const decision = subscribe(this.ledger, facts, this.scheduler.now());
    this.settle();
    return decision.kind === 'granted' ? decision : { kind: 'void' };
  }

  private async renew({ holder, open, ended = [] }: CallOf<'heartbeat'>): Promise<CallResponse> {
    // Use one timestamp, because a heartbeat may list one write in several pieces, which must time out together.
    const receivedAt = this.scheduler.now();
    for (const change of open) this.noted.record(change, receivedAt);
    for (const id of ended) this.noted.ended(id);
    const proofAgeMs = await this.proof.ageMs();
    if (proofAgeMs === undefined) return notLeader;
    const now = this.scheduler.now();
    this.announceDue(now);
    if (holder === undefined || now < this.grantsFrom) return done;
    const beat = { ...holder, subscriberId: holder.session, epoch: this.term, acknowledged: [] };
    const decision = heartbeat(this.ledger, beat, now);
    this.settle();
    if (decision.kind === 'void') return decision;
    // Subtract the time since this leader began its last leadership check. A new leader may have been elected right
    // after that moment, and it waits only one lease duration for old leases to expire.
    const grantedMs = Math.max(0, decision.leaseMs - proofAgeMs);
    return { kind: 'known', leaseMs: grantedMs, invalidations: allPendingOf(this.ledger.sessions.get(holder.session)) };
  }

  /**
   * Invalidates the keys of unfinished writes whose instance has gone silent, because they may have committed. At
   * `flushAllAt` it invalidates all keys once. This runs before each lease renewal instead of on a timer, so that no
   * lease is granted without the invalidations that are due.
   */
  private announceDue(now: number): void {
    const due = bounded(this.noted.takeDue(now));
    if (due.length > 0) this.announce(due);
    if (now < this.flushAllAt) return;
    this.flushAllAt = Infinity;
    this.announce([everything]);
  }

  private poll({ session, acknowledged }: CallOf<'poll'>): Promise<CallResponse> {
    for (const { key, sequence } of acknowledged) acknowledge(this.ledger, { session, key, sequence });
    return new Promise((reply) => {
      this.polls.get(session)?.({ kind: 'known', leaseMs: 0, invalidations: [] });
      this.polls.set(session, reply);
      this.settle();
    });
  }

  private async confirm({ keys, ended, session }: CallOf<'tell'>): Promise<CallResponse> {
    const proven = this.proof.ageMs();
    const response = await new Promise<CallResponse>((reply) => this.announce(keys, reply, session));
    if ((await proven) === undefined) return notLeader;
    for (const id of ended) this.noted.ended(id);
    return response;
  }

  private announce(keys: readonly CacheKey[], reply?: Reply, except?: string): void {
    const sequence = this.ledger.sequence + 1;
    if (reply !== undefined) this.confirmations.set(sequence, reply);
    announce(this.ledger, { mutation: sequence, sequence, keys, awaited: true, except }, this.scheduler.now());
    this.settle();
  }

  /** Responds to the writes and long polls that need not wait any more, and sets a timer for the next deadline. */
  private settle(): void {
    const { ledger } = this;
    for (const sequence of takeReleased(ledger, this.scheduler.now())) {
      this.confirmations.get(sequence)?.(done);
      this.confirmations.delete(sequence);
    }
    // Mark the new invalidations as sent, and ignore the returned list. Each long poll receives all invalidations that
    // its instance has not acknowledged, in case an earlier response was lost.
    takeDeliveries(ledger);
    for (const [name, reply] of this.polls) {
      const session = ledger.sessions.get(name);
      if (session?.pending.size === 0) continue;
      this.polls.delete(name);
      reply(session ? { kind: 'known', leaseMs: 0, invalidations: allPendingOf(session) } : { kind: 'void' });
    }
    this.settleAgainAt(nextLedgerDeadline(ledger));
  }

  private settleAgainAt(at: number): void {
    if (at >= (this.timer?.at ?? Infinity)) return;
    this.timer?.cancel();
    const cancel = this.scheduler.after(Math.max(1, at - this.scheduler.now()), () => {
      this.timer = undefined;
      this.settle();
    });
    this.timer = { at, cancel };
  }
}

/**
 * Returns all pending invalidations for one instance's cache. They must never be split across responses. Suppose that a
 * write invalidates a price and a total computed from it, and the total is sent first. The instance would recompute the
 * total from the old cached price, and keep that stale total after the price is invalidated.
 */
function allPendingOf(session: SubscribedSession | undefined): readonly PendingInvalidation[] {
  return session === undefined ? [] : outstandingOf(session, Infinity);
}
