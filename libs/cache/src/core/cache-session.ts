import { isEntryKey, type CacheKey } from './cache-key.js';
import { heldUnder, type CoherentCacheState } from './cache-state.js';
import { invalidate, type InvalidateOutcome } from './coherent-cache.js';
import { clearFloors, floorOf, raiseGlobalFloor } from './floors.js';
import { removeAll } from './held-entries.js';
import { leaseInForce, noLease, type Grant, type Lease } from './lease.js';
import { noteChangeOfEverything } from './recent-changes.js';
import { meetsMinimum, type Version } from './version.js';

/** An invalidation in the data owner's response to a lease heartbeat. Its epoch is the epoch of that response. */
export interface PendingInvalidation {
  readonly key: CacheKey;
  readonly sequence: number;
}

/**
 * Removes all entries and cached "not found" results, and prevents loads in flight from being joined or stored. The
 * minimum versions that invalidations have set (`floors`) remain.
 */
export function flush<V>(cache: CoherentCacheState<V>): void {
  removeAll(cache);
  noteChangeOfEverything(cache.changes);
  cache.history.everythingAt = Math.max(cache.history.everythingAt, cache.changes.everythingAt);
  const loads = [...cache.flights.values(), ...[...cache.detachedFlights.values()].flatMap((tickets) => [...tickets])];
  for (const ticket of loads) ticket.fate = 'void';
  cache.flights.clear();
}

/**
 * Empties the cache and starts a new subscription (`session`). Call this *before* subscribing at the service that owns
 * the data, because that service then assumes that all entries cached under the previous subscription are gone.
 */
export function beginSession<V>(cache: CoherentCacheState<V>, session: string): void {
  // Invalidations are lost while a cache is not subscribed, so each new subscription (session) starts empty.
  flush(cache);
  cache.lease = { kind: 'asked', session, grant: undefined };
}

/** Empties the cache and ends its subscription to invalidations, for a shutdown. */
export function endSession<V>(cache: CoherentCacheState<V>): void {
  flush(cache);
  cache.lease = noLease;
}

/**
 * Stores `grant`, the response with which the service that owns the data accepted this cache as a subscriber. The cache
 * has no lease yet.
 *
 * Returns false and changes nothing if this subscription (`session`) has ended or was already accepted. Its heartbeats
 * must belong to the subscription request that was sent with an empty cache, not to a duplicate that arrived later.
 */
export function takeGrant<V>(cache: CoherentCacheState<V>, session: string, grant: Grant): boolean {
  const { lease } = cache;
  if (lease.kind !== 'asked' || lease.session !== session || lease.grant !== undefined) return false;
  // Versions fall when the owner's data is restored from a backup, and the old floors would then reject every value.
  // Nothing is stored before the first lease, which sets a floor that covers all earlier writes.
  clearFloors(cache.floors);
  cache.lease = { kind: 'asked', session, grant };
  return true;
}

/** The response to a lease heartbeat, from the service that owns the data. */
export interface LeaseResponse {
  readonly session: string;
  readonly epoch: number;
  /** The highest sequence number of a write that the owner of the data had announced when it responded. */
  readonly sequence: number;
  /** The time at which the heartbeat was sent, by the subscriber's clock. */
  readonly sentAt: number;
  /** The duration of the lease, or 0 if this heartbeat did not renew it. */
  readonly leaseMs: number;
  readonly invalidations: readonly PendingInvalidation[];
}

/**
 * The result of applying the response to a lease heartbeat:
 *
 * - `applied`: the next heartbeat must acknowledge the invalidations in `acknowledge`. `news` is true if the cache had
 *   not already received all of them.
 * - `obsolete`: the heartbeat belongs to a subscription that has ended, and nothing was changed.
 * - `other-epoch`: the service that owns the data has restarted, and the caller must subscribe again.
 */
export type LeaseResponseOutcome =
  | {
      readonly kind: 'applied';
      readonly acknowledge: readonly PendingInvalidation[];
      readonly news: boolean;
      /** What each invalidation in the heartbeat response did to the cache, such as removing an entry. */
      readonly applied: readonly InvalidateOutcome['applied'][];
    }
  | { readonly kind: 'obsolete' }
  | { readonly kind: 'other-epoch' };

export function applyLeaseResponse<V>(cache: CoherentCacheState<V>, response: LeaseResponse): LeaseResponseOutcome {
  const lease = cache.lease;
  if (lease.kind === 'none' || lease.grant === undefined) return { kind: 'obsolete' };
  if (response.session !== lease.session) return { kind: 'obsolete' };
  if (response.epoch !== lease.grant.epoch) return { kind: 'other-epoch' };

  // The invalidations are applied first, so that no request is served under the extended lease without them. The
  // data owner stops waiting once an invalidation is acknowledged, so the cache must have applied it by then.
  const applied: InvalidateOutcome['applied'][] = [];
  for (const { key, sequence } of response.invalidations) {
    applied.push(invalidate(cache, key, { epoch: response.epoch, sequence }).applied);
  }
  if (response.leaseMs > 0) cache.lease = extended(cache, lease, lease.grant, response);
  const hasChanges = applied.some((outcome) => outcome !== 'unchanged');
  return { kind: 'applied', acknowledge: response.invalidations, news: hasChanges, applied };
}

function extended<V>(
  cache: CoherentCacheState<V>,
  lease: Exclude<Lease, { readonly kind: 'none' }>,
  grant: Grant,
  response: LeaseResponse,
): Lease {
  // Counting the lease from the heartbeat's send time is safe: the data owner counts from its later arrival. The margin
  // covers clock drift: if the data owner's clock runs faster, the lease expires there first.
  const end = response.sentAt + response.leaseMs - cache.limits.leaseMarginMs;
  if (lease.kind === 'held') return { ...lease, until: Math.max(end, lease.until) };
  // This is the first lease since the cache subscribed, so values older than this response must not be stored. The
  // cache missed earlier invalidations, and responses from before a restart of the data's owner may still be in flight.
  const { epoch, sequence } = response;
  noteChangeOfEverything(cache.changes);
  raiseGlobalFloor(cache.floors, { epoch, sequence });
  return { kind: 'held', session: lease.session, grant, epoch, until: end };
}

/** How a request for a key would be served now. */
export interface Forecast {
  readonly wouldServe: 'hit' | 'negative-hit' | 'stale-hit' | 'join' | 'load' | 'pass';
  readonly floor: Version;
  readonly flight: 'none' | 'joinable' | 'private';
  readonly leaseInForce: boolean;
}

/** Predicts how a request for the key would be served, without changing the cache or the eviction order. */
export function forecast<V>(cache: CoherentCacheState<V>, key: CacheKey, now: number, minimum?: Version): Forecast {
  const inForce = leaseInForce(cache.lease, now);
  const held = isEntryKey(key) ? heldUnder(cache, key) : undefined;
  const flight = cache.flights.has(key) ? 'joinable' : cache.lanes.has(key) ? 'private' : 'none';
  const facts = { floor: floorOf(cache.floors, key, held?.groups ?? []), flight, leaseInForce: inForce } as const;
  if (!inForce) return { wouldServe: 'pass', ...facts };
  if (held !== undefined && meetsMinimum(held.version, minimum)) {
    if (now < held.freshUntil) return { wouldServe: held.kind === 'value' ? 'hit' : 'negative-hit', ...facts };
    if (now < held.revalidatedUntil) return { wouldServe: 'stale-hit', ...facts };
  }
  return { wouldServe: flight === 'joinable' ? 'join' : 'load', ...facts };
}
