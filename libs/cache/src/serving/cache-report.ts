import type { CacheKey } from '../core/cache-key.js';
import type { EntryScope } from '../core/cache-state.js';
import type { Version } from '../core/version.js';
import type { PastOutcome } from './past-requests.js';

/** The result of {@link CoherentCache.stats}: counters since the cache was created, and its current sizes and lease. */
export interface CacheStats {
  readonly name: string;
  readonly capacity: number;
  /**
   * The keys of the shared entries, in approximate eviction order. With the default policy, the least recently used key
   * comes first.
   */
  readonly keys: readonly CacheKey[];
  /** The current number of cached "not found" results. */
  readonly negativeEntries: number;
  readonly privateEntries: number;
  /** The current number of loads in flight, including those that have timed out but are still running. */
  readonly fillsInFlight: number;
  /** The current number of keys whose latest invalidation is remembered individually. See `floorsMax`. */
  readonly floors: number;
  readonly hits: number;
  /** The number of requests that were served a cached "not found" result. */
  readonly negativeHits: number;
  /** The number of requests that were served an expired entry while it was being reloaded. */
  readonly staleHits: number;
  /** The number of requests that were served an expired entry because the load failed. */
  readonly staleOnError: number;
  /** The number of requests that required a newer version (`Min-Version`) than that of the cached entry. */
  readonly belowMinimum: number;
  readonly misses: number;
  /** The number of requests that shared another request's load. */
  readonly collapsed: number;
  /**
   * The number of requests that bypassed the cache, because it had no valid lease or could not poll the database for
   * changes.
   */
  readonly passes: number;
  readonly evictions: number;
  /**
   * The number of versioned invalidations from the service that owns the data, whether they came in a DELETE request or
   * in a heartbeat response.
   */
  readonly invalidations: number;
  /** The number of loads whose result was not stored because it may predate an invalidation. */
  readonly staleFillsPrevented: number;
  /** The number of requests that started their own load because the load in flight predated an invalidation. */
  readonly lateJoinsPrevented: number;
  /** The number of loads that were invalidated while loading on every attempt. */
  readonly overtaken: number;
  /**
   * The number of loads that returned a version older than an invalidation that the data owner had already sent. This
   * indicates that the owner invalidates before it commits.
   */
  readonly regressions: number;
  /** How often this cache had to subscribe to invalidations again, because the data owner or leader forgot it. */
  readonly sessionVoids: number;
  readonly heartbeatsFailed: number;
  /** The number of cache-manager `set` calls that were rejected because the value had no version. */
  readonly unversionedSetsRefused: number;
  /** The estimated memory of all shared and private entries, in bytes. See `maxBytes`. */
  readonly bytes: number;
  /** The number of cache hits that were loaded again for comparison, because of the `verify` option. */
  readonly verified: number;
  /** The number of hits that the `verify` option found to differ from a fresh load, although not invalidated. */
  readonly mismatches: number;
  readonly session: string | undefined;
  readonly epoch: number | undefined;
  /** Whether the cache has a valid lease. Without one, it serves no hits. */
  readonly leaseInForce: boolean;
  /** The time until the lease expires, in milliseconds. It is 0 if there is no valid lease. */
  readonly leaseRemainingMs: number;
}

/**
 * The result of {@link CoherentCache.explain}: how a request for a key would be served now, and why. Creating it does
 * not change the cache or the eviction order. For a private route, it describes the request of a user without an entry.
 */
export interface CacheExplanation {
  readonly key: CacheKey;
  /** What is cached under the key. `absence` is a cached "not found" result. */
  readonly held: 'value' | 'absence' | 'nothing';
  /** The version of the entry. */
  readonly version: Version | undefined;
  readonly scope: EntryScope | undefined;
  /** The age of the entry, in milliseconds. */
  readonly ageMs: number | undefined;
  /** The time until the entry expires, in milliseconds. */
  readonly freshForMs: number | undefined;
  /** The oldest version that may still be stored under the key. */
  readonly floor: Version;
  /** Whether the key is being loaded. New requests can share a `joinable` load, but not a running `private` one. */
  readonly flight: 'none' | 'joinable' | 'private';
  readonly leaseInForce: boolean;
  /** The time until the lease expires, in milliseconds. It is 0 if there is no valid lease. */
  readonly leaseRemainingMs: number;
  /** The invalidation groups (tags) of the entry. Invalidating one of them removes the entry. */
  readonly groups: readonly CacheKey[];
  /**
   * What the cache would do for a request:
   *
   * - `hit`, `negative-hit`: serve the cached value, or the cached "not found" result.
   * - `stale-hit`: serve the expired entry while it is reloaded. On a route, the request that reloads it waits.
   * - `join`: wait for the load that is in flight.
   * - `load`: start a load.
   * - `pass`: load the value without storing it.
   */
  readonly wouldServe: 'hit' | 'negative-hit' | 'stale-hit' | 'join' | 'load' | 'pass';
  /** The reason for `wouldServe`, as text for a person to read. */
  readonly because: string;
  /**
   * The outcomes of earlier requests for the key, including those that bypassed the cache. The most recent outcome
   * comes first.
   *
   * The cache keeps these counts for the 256 most recently requested keys. Requests for all variants of a key are
   * counted together, and a request without a key is not counted.
   */
  readonly pastRequests: readonly PastOutcome[];
  /**
   * Present when the cache follows a database.
   *
   * - `route` is the route or the `wrap` collection that loads the key.
   * - `tables` lists the tables that the entry depends on, or those of the key's last load if there is no entry. `*`
   *   stands for all watched tables, and also replaces a list of more than 500. Partitions are listed under their
   *   parent.
   * - `invalidatedBy` counts the entries of the route that each table has invalidated.
   * - `notCachedBecause` gives the reason if the last load was not cached.
   */
  readonly database?: DatabaseExplanation;
}

/** How a key relates to the tables that `followPostgres()` watches. Table names include their schema. */
export interface DatabaseExplanation {
  /**
   * The route or call that loads the key, as `Controller.method` or `wrap(collection)`. It is undefined if the key was
   * not loaded recently.
   */
  readonly route: string | undefined;
  /**
   * The tables that the entry depends on. If there is no entry, these are the tables of the key's last load. `*` means
   * all watched tables.
   */
  readonly tables: readonly string[];
  /** How many entries of the route each table has invalidated, the most frequent first. */
  readonly invalidatedBy: readonly { readonly table: string; readonly count: number }[];
  /** Why the last load of the key could not be cached. */
  readonly notCachedBecause: string | undefined;
}
