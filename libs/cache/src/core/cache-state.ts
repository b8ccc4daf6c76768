import type { CacheKey } from './cache-key.js';
import type { FillTicket } from './fill-ticket.js';
import { emptyFloors, type Floors } from './floors.js';
import type { HeldVariants } from './held-variants.js';
import { emptyHistory, type KeyHistory } from './key-history.js';
import { noLease, type Lease } from './lease.js';
import { noRecentChanges, type RecentChanges } from './recent-changes.js';
import { evictionPolicies } from './slots/eviction.js';
import type { EvictionPolicy, Slots } from './slots/slots.js';
import type { Sources } from './sources.js';
import type { Version } from './version.js';

/**
 * The metadata that cached values and cached "not found" results (absences) have in common. Times are in milliseconds
 * on a monotonic clock.
 */
interface EntryFacts {
  readonly version: Version;
  readonly readAt: number;
  readonly freshUntil: number;
  /** The time until which the expired entry may be served while it is reloaded. It is never before `freshUntil`. */
  readonly revalidatedUntil: number;
  /** The time until which the expired entry may be served if reloading it fails. It is never before `freshUntil`. */
  readonly onErrorUntil: number;
  /** The invalidation tags (`cacheGroup`) of the entry. Invalidating one of them removes the entry. */
  readonly groups: readonly CacheKey[];
  /** @internal The keys that the entry was built from. Invalidating one of them removes the entry. */
  readonly sources?: Sources | undefined;
  /** @internal Present if a route has loaded the entry. */
  readonly approval?: Approval | undefined;
  readonly scope: EntryScope;
  /** The size that counts towards `maxBytes`. */
  readonly bytes?: number;
}

/** Whether the request that loaded an entry lets other requests use it. */
export interface Approval {
  /** Undefined until that request's interceptors have finished. */
  isGiven?: boolean;
  /** These are called at the decision. A promise would retain the request through its async context. */
  readonly waiting: (() => void)[];
}

/**
 * A `private` entry belongs to one user. Private entries are stored separately, so that a large number of users cannot
 * evict the shared entries.
 */
export type EntryScope = 'shared' | 'private';

/** A cached value, or a cached absence, which records that the key has no value. */
export type Entry<V> =
  (EntryFacts & { readonly kind: 'value'; readonly value: V }) | (EntryFacts & { readonly kind: 'absence' });

export interface CacheLimits {
  readonly capacity: number;
  readonly negativeCapacity: number;
  readonly privateCapacity: number;
  /** The memory limit for shared and private entries together. By default, there is no limit. */
  readonly maxBytes?: number;
  readonly maxTtlMs: number;
  readonly negativeTtlMs: number;
  readonly floorsMax: number;
  readonly fillsInFlightMax: number;
  readonly leaseMarginMs: number;
}

/** The loads of one key while the cache has no valid lease. At most one load runs, and at most one is queued. */
export interface PrivateLane {
  running: FillTicket;
  queued: FillTicket | undefined;
}

/**
 * The complete state of one cache. Only the functions in this folder modify it, mainly those in `coherent-cache.ts` and
 * `cache-session.ts`.
 */
export interface CoherentCacheState<V> {
  readonly limits: CacheLimits;
  readonly values: Slots<CacheKey, Entry<V>>;
  /** Cached "not found" results. They are stored separately, so that requests for unknown names cannot evict values. */
  readonly absences: Slots<CacheKey, Entry<V>>;
  readonly privates: Slots<CacheKey, Entry<V>>;
  /** Maps each base key to its cached variants (such as one per user) in `values`, `absences` and `privates`. */
  readonly heldVariants: HeldVariants;
  /** Maps each invalidation tag (`cacheGroup`) and each collection, such as `products/`, to its cached keys. */
  readonly members: Map<CacheKey, Set<CacheKey>>;
  /** Maps each key in the `sources` of entries, and its collection, to the keys of those entries. */
  readonly dependents: Map<CacheKey, Set<CacheKey>>;
  readonly history: KeyHistory;
  readonly bytes: Record<EntryScope, number>;
  readonly changes: RecentChanges;
  /**
   * The loads in flight that requests may share, at most one per key. They do not count against the cache's capacity,
   * so that loads of rarely used keys cannot evict entries.
   */
  readonly flights: Map<CacheKey, FillTicket>;
  readonly lanes: Map<CacheKey, PrivateLane>;
  /** Loads that were invalidated while loading and are still running. Requests can no longer join them. */
  readonly detachedFlights: Map<CacheKey, Set<FillTicket>>;
  readonly floors: Floors;
  lease: Lease;
  /** Whether any variant or other spelling of a key was ever used. If not, invalidations skip that lookup. */
  hasVariants: boolean;
  /** The number of loads in flight, including those that have timed out but are still running. */
  fillsInFlight: number;
  /** The number of loads that have timed out and have not ended yet. */
  fillsAbandoned: number;
  lastTicketId: number;
}

/** Creates an empty cache. `policy` evicts shared values only. "Not found" and per-user entries always use LRU. */
export function createCache<V>(
  limits: CacheLimits,
  policy: EvictionPolicy = evictionPolicies.lru,
): CoherentCacheState<V> {
  return {
    limits,
    values: policy(limits.capacity),
    absences: evictionPolicies.lru(limits.negativeCapacity),
    privates: evictionPolicies.lru(limits.privateCapacity),
    heldVariants: new Map(),
    members: new Map(),
    dependents: new Map(),
    history: emptyHistory(),
    bytes: { shared: 0, private: 0 },
    changes: noRecentChanges(),
    flights: new Map(),
    lanes: new Map(),
    detachedFlights: new Map(),
    floors: emptyFloors(limits.floorsMax),
    lease: noLease,
    hasVariants: false,
    fillsInFlight: 0,
    fillsAbandoned: 0,
    lastTicketId: 0,
  };
}

export function heldUnder<V>(cache: CoherentCacheState<V>, key: CacheKey): Entry<V> | undefined {
  return cache.values.peek(key) ?? cache.absences.peek(key) ?? cache.privates.peek(key);
}

export function slotsOf<V>(cache: CoherentCacheState<V>, entry: Entry<V>): Slots<CacheKey, Entry<V>> {
  if (entry.kind === 'absence') return cache.absences;
  return entry.scope === 'private' ? cache.privates : cache.values;
}
