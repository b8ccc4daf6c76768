import type { CacheKey } from './cache-key.js';
import type { PendingInvalidation } from './cache-session.js';
import {
  block,
  merged,
  neverLeased,
  oldestOutstanding,
  unblock,
  type MutationId,
  type PendingKey,
  type SubscribedSession,
  type SubscriberFacts,
  type SubscriberLedger,
} from './ledger-state.js';
import { formatSession, parseSession, supersedes } from './session.js';

/**
 * The maximum number of invalidations in a heartbeat response. It also bounds the acknowledgements in the next
 * heartbeat.
 */
export const invalidationsPerResponseMax = 256;

export type SubscribeDecision =
  /**
   * The cache is subscribed but has no lease yet. It gets a lease with its first heartbeat that echoes the number
   * `grant`, which proves that this response has arrived.
   */
  | { readonly kind: 'granted'; readonly grant: number }
  /** The same cache instance already has a newer subscription, so this request was delayed in the network. */
  | { readonly kind: 'superseded' }
  /** The subscription is rejected, because `subscribersMax` caches already hold leases. */
  | { readonly kind: 'full' };

/**
 * Starts a subscription (session) for a cache, which was emptied before it sent the request. Earlier subscriptions of
 * the same instance are dropped, because they no longer serve anything. The request may be a duplicate that arrives
 * arbitrarily late, and the response may be lost.
 */
export function subscribe(ledger: SubscriberLedger, facts: SubscriberFacts, now: number): SubscribeDecision {
  expireLeases(ledger, now);
  for (const other of [...ledger.sessions.values()]) {
    if (supersedes(facts.session, other.facts.session)) dropSession(ledger, other);
    else if (supersedes(other.facts.session, facts.session)) return { kind: 'superseded' };
  }
  const name = formatSession(facts.session);
  const known = ledger.sessions.get(name);
  if (known !== undefined) return { kind: 'granted', grant: known.grant };
  if (ledger.sessions.size >= ledger.limits.subscribersMax && !dropOneWithoutLease(ledger, now))
    return { kind: 'full' };

  ledger.grants += 1;
  const grant = ledger.grants;
  const nothing = { hasOverflowed: false, pending: new Map<CacheKey, PendingKey>(), waitingForLeaseEnd: [] };
  // A cache that receives no responses subscribes again and again. If each attempt obtained a lease, writes would wait
  // for leases that are never used.
  ledger.sessions.set(name, { name, facts, grant, leaseEndsAt: neverLeased, ...nothing });
  return { kind: 'granted', grant };
}

export interface Heartbeat {
  readonly subscriberId: string;
  readonly session: string;
  /** A number that grows with each restart of the data owner. The cache got it, with `grant`, on subscribing. */
  readonly epoch: number;
  readonly grant: number;
  /** The invalidations from earlier heartbeat responses that the cache has applied. */
  readonly acknowledged: readonly PendingInvalidation[];
}

export type HeartbeatDecision =
  /**
   * The cache is still subscribed. A `leaseMs` of 0 means that its lease was not renewed, and that it must apply and
   * acknowledge the invalidations first.
   */
  | {
      readonly kind: 'known';
      readonly leaseMs: number;
      /**
       * The highest write sequence number for which invalidations were issued. A newly subscribed cache may store only
       * values that are at least this new.
       */
      readonly sequence: number;
      readonly invalidations: readonly PendingInvalidation[];
    }
  /** The subscribing cache is unknown or has missed an invalidation. It must be emptied and subscribe again. */
  | { readonly kind: 'void' };

export function heartbeat(ledger: SubscriberLedger, beat: Heartbeat, now: number): HeartbeatDecision {
  expireLeases(ledger, now);
  const session = ledger.sessions.get(beat.session);
  if (session === undefined || session.facts.id !== beat.subscriberId) return { kind: 'void' };
  if (beat.epoch !== ledger.epoch) return { kind: 'void' };
  // Each time a cache subscribes, it gets a new number that its heartbeats must echo. Without this check, a delayed
  // duplicate of its request could revive an ended subscription, although the cache has missed an invalidation.
  if (beat.grant !== session.grant) return { kind: 'void' };
  for (const { key, sequence } of beat.acknowledged) acknowledge(ledger, { session: beat.session, key, sequence });
  const leaseMs = renew(ledger, session, now);
  return {
    kind: 'known',
    leaseMs,
    sequence: ledger.sequence,
    invalidations: outstandingOf(session, invalidationsPerResponseMax),
  };
}

/** Removes a subscriber whose cache is empty and will stay empty. Writes no longer wait for it. */
export function unsubscribe(ledger: SubscriberLedger, sessionName: string): void {
  const session = ledger.sessions.get(sessionName);
  if (session !== undefined) dropSession(ledger, session);
}

/**
 * Handles an invalidation that was addressed to one cache but got its response from another. If the responder is the
 * same process, which has emptied its cache and subscribed again, the old subscription (session) is dropped. A response
 * from another process proves nothing about the addressed cache, so writes keep waiting for that cache.
 */
export function recordResponder(ledger: SubscriberLedger, sessionName: string, responderName: string): void {
  const session = ledger.sessions.get(sessionName);
  const responder = parseSession(responderName);
  if (session !== undefined && responder !== undefined && supersedes(responder, session.facts.session))
    dropSession(ledger, session);
}

export interface Announcement {
  readonly mutation: MutationId;
  readonly keys: readonly CacheKey[];
  /** The write counter of the service that owns the data, after this write. */
  readonly sequence: number;
  /** If false, the invalidations are still delivered, but the mutation does not wait for acknowledgements. */
  readonly awaited: boolean;
  /** The session of a cache to skip, because it has already invalidated the keys. */
  readonly except?: string | undefined;
}

/**
 * Queues the invalidations for a mutation that is committed and visible to readers. `takeReleased` returns the mutation
 * once no lease holder can serve older data. Sessions that have never had a lease are skipped, because they have stored
 * nothing yet.
 */
export function announce(ledger: SubscriberLedger, change: Announcement, now: number): void {
  expireLeases(ledger, now);
  block(ledger, change.mutation);
  ledger.sequence = Math.max(ledger.sequence, change.sequence);
  for (const session of [...ledger.sessions.values()]) {
    if (session.leaseEndsAt === neverLeased) continue;
    if (session.name === change.except) continue;
    // A cache whose lease has expired would miss this write. It is unsubscribed, and must start empty if it returns.
    if (now >= session.leaseEndsAt) dropSession(ledger, session);
    else for (const key of change.keys) enqueue(ledger, session, key, change, now);
  }
  // Leases that the data owner granted before it restarted may still be valid.
  if (change.awaited && now < ledger.graceEndsAt) {
    block(ledger, change.mutation);
    ledger.waitingForGrace.push(change.mutation);
  }
  unblock(ledger, change.mutation);
}

export interface Delivery {
  readonly session: string;
  readonly subscriber: SubscriberFacts;
  readonly key: CacheKey;
  readonly sequence: number;
}

/**
 * Returns the invalidation requests (HTTP DELETE) to send now. All invalidations of a key since its last request are
 * merged into one, with the highest sequence number.
 */
export function takeDeliveries(ledger: SubscriberLedger): readonly Delivery[] {
  const deliveries = [...ledger.ready].flatMap((pending) => nextDelivery(ledger, pending) ?? []);
  ledger.ready.clear();
  return deliveries;
}

/**
 * Call this when an invalidation request to a subscriber has failed or timed out. It returns the delivery to send
 * instead, or undefined if none is needed any more.
 */
export function retryDelivery(ledger: SubscriberLedger, failed: Delivery, now: number): Delivery | undefined {
  expireLeases(ledger, now);
  const pending = ledger.sessions.get(failed.session)?.pending.get(failed.key);
  if (pending?.sent?.sequence !== failed.sequence) return undefined;
  pending.queued = merged(pending.sent, pending.queued);
  return nextDelivery(ledger, pending);
}

/** Records a subscriber's acknowledgement that it has applied all invalidations of the key up to the sequence. */
export function acknowledge(
  ledger: SubscriberLedger,
  ack: { readonly session: string; readonly key: CacheKey; readonly sequence: number },
): void {
  const session = ledger.sessions.get(ack.session);
  const pending = session?.pending.get(ack.key);
  if (session === undefined || pending === undefined) return;
  for (const { mutation, sequence } of pending.waiting) if (sequence <= ack.sequence) unblock(ledger, mutation);
  pending.waiting = pending.waiting.filter(({ sequence }) => sequence > ack.sequence);
  if (pending.sent !== undefined && pending.sent.sequence <= ack.sequence) pending.sent = undefined;
  if (pending.queued !== undefined && pending.queued.sequence <= ack.sequence) pending.queued = undefined;
  if (pending.queued !== undefined && pending.sent === undefined) ledger.ready.add(pending);
  if (pending.queued === undefined && pending.sent === undefined) forgetPending(ledger, session, pending);
}

/** Returns the writes that no longer have to wait for any cache. Each write is returned only once. */
export function takeReleased(ledger: SubscriberLedger, now: number): readonly MutationId[] {
  expireLeases(ledger, now);
  if (ledger.waitingForGrace.length > 0 && now >= ledger.graceEndsAt) {
    for (const mutation of ledger.waitingForGrace) unblock(ledger, mutation);
    ledger.waitingForGrace = [];
  }
  const released = ledger.released;
  ledger.released = [];
  return released;
}

/**
 * Returns the time at which `takeReleased` must be called again even if nothing else happens, or `Infinity` if there is
 * none.
 */
export function nextLedgerDeadline(ledger: SubscriberLedger): number {
  let deadline = ledger.waitingForGrace.length > 0 ? ledger.graceEndsAt : Infinity;
  for (const session of ledger.sessions.values()) {
    if (session.pending.size > 0 || session.hasOverflowed) deadline = Math.min(deadline, session.leaseEndsAt);
  }
  return deadline;
}

/** Returns the time by which all leases granted to caches have expired, including those from before a restart. */
export function lastLeaseEnd(ledger: SubscriberLedger): number {
  return Math.max(ledger.graceEndsAt, ...[...ledger.sessions.values()].map(({ leaseEndsAt }) => leaseEndsAt));
}

/**
 * Takes over the writes that await acknowledgements when the publisher is reopened and forgets its subscribers. These
 * writes now wait for the grace period to end, by which time the leases of those subscribers have expired.
 */
export function adoptWaiting(ledger: SubscriberLedger, previous: SubscriberLedger): void {
  ledger.released.push(...previous.released);
  for (const mutation of previous.blockers.keys()) {
    block(ledger, mutation);
    ledger.waitingForGrace.push(mutation);
  }
}

function enqueue(
  ledger: SubscriberLedger,
  session: SubscribedSession,
  key: CacheKey,
  change: Announcement,
  now: number,
): void {
  const waits = change.awaited;
  if (waits) block(ledger, change.mutation);
  let pending = session.pending.get(key);
  if (pending === undefined && session.pending.size >= ledger.limits.pendingKeysMax) {
    session.hasOverflowed = true;
    if (waits) session.waitingForLeaseEnd.push(change.mutation);
    return;
  }
  if (pending === undefined) {
    pending = { sessionName: session.name, key, sent: undefined, queued: undefined, waiting: [] };
    session.pending.set(key, pending);
  }
  pending.queued = merged(pending.queued, { sequence: change.sequence, since: now });
  if (waits) pending.waiting.push({ mutation: change.mutation, sequence: change.sequence });
  if (pending.sent === undefined) ledger.ready.add(pending);
}

function nextDelivery(ledger: SubscriberLedger, pending: PendingKey): Delivery | undefined {
  const session = ledger.sessions.get(pending.sessionName);
  if (session === undefined || pending.queued === undefined) return undefined;
  pending.sent = pending.queued;
  pending.queued = undefined;
  return { session: session.name, subscriber: session.facts, key: pending.key, sequence: pending.sent.sequence };
}

/**
 * Returns a cache's unacknowledged invalidations, oldest first and at most `countMax`. The rest are delivered by a later
 * heartbeat response or by their own HTTP DELETE requests.
 */
export function outstandingOf(session: SubscribedSession, countMax: number): readonly PendingInvalidation[] {
  return Array.from(session.pending.values().take(countMax), ({ key, sent, queued }) => ({
    key,
    sequence: Math.max(sent?.sequence ?? 0, queued?.sequence ?? 0),
  }));
}

/** Renews the lease, unless the subscriber is behind. Returns the granted duration, or 0 if the lease was not renewed. */
function renew(ledger: SubscriberLedger, session: SubscribedSession, now: number): number {
  if (session.hasOverflowed) return 0;
  // Stop renewing once an invalidation is unacknowledged for over `renewGuardMs`. Otherwise a subscriber could block
  // mutations forever if its heartbeats arrive but its invalidations or acknowledgements are lost.
  const oldest = oldestOutstanding(session);
  if (now - oldest > ledger.limits.renewGuardMs) return 0;
  session.leaseEndsAt = now + ledger.limits.leaseMs;
  return ledger.limits.leaseMs;
}

/**
 * Unsubscribes each cache whose lease has expired with unacknowledged invalidations, because it has missed a write. A
 * cache that has missed nothing stays subscribed, so that a process that was only paused keeps its entries.
 */
function expireLeases(ledger: SubscriberLedger, now: number): void {
  for (const session of [...ledger.sessions.values()]) {
    const hasMissed = session.pending.size > 0 || session.hasOverflowed;
    if (hasMissed && now >= session.leaseEndsAt) dropSession(ledger, session);
  }
}

function dropSession(ledger: SubscriberLedger, session: SubscribedSession): void {
  ledger.sessions.delete(session.name);
  for (const pending of [...session.pending.values()]) forgetPending(ledger, session, pending);
  for (const mutation of session.waitingForLeaseEnd) unblock(ledger, mutation);
  session.waitingForLeaseEnd = [];
}

function forgetPending(ledger: SubscriberLedger, session: SubscribedSession, pending: PendingKey): void {
  session.pending.delete(pending.key);
  ledger.ready.delete(pending);
  for (const { mutation } of pending.waiting) unblock(ledger, mutation);
  pending.waiting = [];
}

function dropOneWithoutLease(ledger: SubscriberLedger, now: number): boolean {
  for (const session of ledger.sessions.values()) {
    if (now < session.leaseEndsAt) continue;
    dropSession(ledger, session);
    return true;
  }
  return false;
}
