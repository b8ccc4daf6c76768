import type { CacheKey } from './cache-key.js';
import type { Session } from './session.js';

/** Identifies a write that waits for caches to acknowledge it. The caller picks the ID and must never reuse it. */
export type MutationId = number;

export interface LedgerLimits {
  readonly leaseMs: number;
  readonly renewGuardMs: number;
  readonly subscribersMax: number;
  readonly pendingKeysMax: number;
}

/** The validated data that a cache sent when it registered with the data owner as a subscriber. */
export interface SubscriberFacts {
  readonly id: string;
  readonly session: Session;
  readonly callbackUrl: string;
  /** The subscriber's secret token. The data owner sends it with each invalidation (DELETE) to prove its identity. */
  readonly capability: string | undefined;
}

/**
 * One or more merged invalidations of a key: the highest sequence to deliver, and the time at which the oldest of them
 * was announced.
 */
export interface Outstanding {
  readonly sequence: number;
  readonly since: number;
}

/** Invalidations of one key that one subscriber has not acknowledged. */
export interface PendingKey {
  readonly sessionName: string;
  readonly key: CacheKey;
  /**
   * The invalidation that is being sent to the subscriber in an HTTP DELETE request. There is at most one per key, and
   * invalidations that are announced meanwhile are queued for the next request.
   */
  sent: Outstanding | undefined;
  queued: Outstanding | undefined;
  waiting: { readonly mutation: MutationId; readonly sequence: number }[];
}

export interface SubscribedSession {
  readonly name: string;
  readonly facts: SubscriberFacts;
  /**
   * A unique number that the data owner returned when this subscriber registered. A heartbeat that echoes the number
   * proves that the subscriber received that response.
   */
  readonly grant: number;
  /**
   * The time at which the lease expires by the owner's clock, counted from the arrival of the heartbeat. It is
   * `neverLeased` until the first heartbeat.
   */
  leaseEndsAt: number;
  /** True if the subscriber's unacknowledged keys have exceeded `pendingKeysMax`. Its lease is no longer renewed. */
  hasOverflowed: boolean;
  readonly pending: Map<CacheKey, PendingKey>;
  /** The writes that wait for this subscriber's lease to expire, because it had too many unacknowledged keys. */
  waitingForLeaseEnd: MutationId[];
}

/** The `leaseEndsAt` of a subscriber that has never had a lease. Its cache is empty, so it needs no invalidations. */
export const neverLeased = -Infinity;

/**
 * The owner's record of its subscribers' leases and unacknowledged invalidations. Times are in milliseconds on the
 * owner's monotonic clock.
 */
export interface SubscriberLedger {
  readonly limits: LedgerLimits;
  readonly epoch: number;
  readonly graceEndsAt: number;
  readonly sessions: Map<string, SubscribedSession>;
  /** How many times caches have subscribed since the service that owns the data started. */
  grants: number;
  /** The highest write sequence number that has been announced since the owning service started. */
  sequence: number;
  /** The keys with a queued invalidation that can be sent now, because no request for that key is in flight. */
  readonly ready: Set<PendingKey>;
  /**
   * For each mutation, the number of events that it still waits for: acknowledgements, lease expiries, and the end of
   * the grace period in which leases from before a restart may be valid.
   */
  readonly blockers: Map<MutationId, number>;
  waitingForGrace: MutationId[];
  released: MutationId[];
}

export function openLedger(
  limits: LedgerLimits,
  run: { readonly epoch: number; readonly graceEndsAt: number },
): SubscriberLedger {
  return {
    limits,
    epoch: run.epoch,
    graceEndsAt: run.graceEndsAt,
    sessions: new Map(),
    grants: 0,
    sequence: 0,
    ready: new Set(),
    blockers: new Map(),
    waitingForGrace: [],
    released: [],
  };
}

/** Returns the time at which the oldest unacknowledged invalidation was announced, or `Infinity`. */
export function oldestOutstanding(session: SubscribedSession): number {
  let oldest = Infinity;
  for (const { sent, queued } of session.pending.values())
    oldest = Math.min(oldest, sent?.since ?? Infinity, queued?.since ?? Infinity);
  return oldest;
}

/** Merges two outstanding invalidations into one that has the higher sequence and the earlier announcement time. */
export function merged(a: Outstanding | undefined, b: Outstanding | undefined): Outstanding | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return { sequence: Math.max(a.sequence, b.sequence), since: Math.min(a.since, b.since) };
}

export function block(ledger: SubscriberLedger, mutation: MutationId): void {
  ledger.blockers.set(mutation, (ledger.blockers.get(mutation) ?? 0) + 1);
}

export function unblock(ledger: SubscriberLedger, mutation: MutationId): void {
  const left = (ledger.blockers.get(mutation) ?? 1) - 1;
  if (left > 0) {
    ledger.blockers.set(mutation, left);
    return;
  }
  ledger.blockers.delete(mutation);
  ledger.released.push(mutation);
}
