import { Keyv } from 'keyv';

import type { CoherentCache } from '../serving/coherent-cache.service.js';
import type { CoherentKeyvOptions } from './coherent-keyv-store.js';
import { coherentKeyv } from './coherent-keyv.js';

/**
 * Creates a Keyv instance that stores its values in the given cache. Values are not serialized, and keys get no prefix.
 * With keyv 6, its reads and writes do not run Keyv's hooks.
 *
 * @param cache - The cache that stores the values.
 * @param options - With `scope: 'private'`, values count against `privateCapacity` instead of `capacity`.
 * @throws TypeError if the installed `keyv` is older than 5.2.
 */
export function createCoherentKeyv(cache: CoherentCache, options?: CoherentKeyvOptions): Keyv {
  return coherentKeyv(Keyv, cache, options);
}

/**
 * Creates options for `CacheModule` from `@nestjs/cache-manager`, so that `CACHE_MANAGER` uses the same entries and
 * invalidations as the given cache. It needs cache-manager 6 or later, and keyv 5.2 or later.
 *
 * Any string is a key, but only keys of the form `collection/name` are shared with routes and `mutate`. `del` of a key
 * such as `toys/` also invalidates that whole collection. All bridges to one cache share their keys, whatever their
 * `namespace`.
 *
 * A value without a TTL expires after the cache's `ttlMs`, and no value outlives its `maxTtlMs`. Any value can
 * be evicted earlier, so do not store state here, such as revoked tokens or counters.
 *
 * `get` finds the values of `set` and `CoherentCache.wrap`, and a route's response under the rules of
 * {@link CoherentCache.get}. If it misses outside a load, it removes this instance's responses under that key, so that
 * `if (await get(key)) await del(key)` leaves none behind. The store's iterator lists this instance's fresh shared
 * entries, those of other callers too.
 *
 * `del` and `clear` also prevent loads in flight from storing their results. Inside `mutate`, `get`
 * always misses and `set` only removes the entry. A value that cannot be copied is never stored.
 *
 * You cannot put another Keyv store, such as Redis, behind this cache. An entry is valid only while the process that
 * stored it keeps receiving invalidations.
 *
 * `set` removes each copy of the key that differs from its value, the entries that were built from such a copy, and the
 * responses of routes under that key. A value that cannot be copied, or that contains a function, differs from every copy.
 * Unlike `del`, it keeps the value of a key that differs in the letter case of a word.
 *
 * If the key is invalidated or set to another value between a miss and the following `set`, the value is not stored. The
 * same applies to a background refresh by `wrap`, counted from the hit that started it. A `set` follows the miss in its
 * async context, or else those in its HTTP request. With neither, it is checked against the open misses of other callers
 * from the last `fillTimeoutMs`, and its value replaces that of an earlier such `set`.
 *
 * The result of a route or of `CoherentCache.wrap` is not stored if its load has missed one key twice, and that key has
 * been set since the first miss. That includes the load's own `set`, because the result may still contain an absence.
 *
 * Overlapping loads of a value that always differs, such as one with a timestamp, outdate each other. After several such
 * loads, the cache warns, and `get` waits until one load has run alone, for at most four times the duration of a load.
 *
 * With `acrossInstances()`, `set`, `del` and `clear` resolve when all instances have applied the invalidation. If no
 * leader confirms it within `waitMs`, they throw `ChangeUnacknowledgedError`. A `set` that follows a miss may be part of a
 * read, so it resolves instead, and already when the leader has been unreachable for 2 s. Inside the load of a route or of
 * `CoherentCache.wrap`, such a `set` does not wait. An unconfirmed invalidation is sent once a leader is reachable.
 *
 * A `set` does not notify other instances if it follows a miss in the same run of a `@Cached` method, or of a function
 * that was passed to `CoherentCache.wrap` or `fetch`. Each miss covers one `set`, and a run ends with its first result.
 *
 * If the cache follows PostgreSQL, `CACHE_MANAGER` does not return entries that depend on tables. Writes to tables do not
 * invalidate its values, and `set` and `del` affect only their own instance. Routes and `CoherentCache.wrap` therefore
 * never serve these values, and are not cached if their load uses one, unless they set `ttlMs`.
 *
 * If another service owns the data, pass `versioned(value, version)` to `set`, and return it from the function that you
 * give to `wrap`. `wrap` returns the versioned value too.
 *
 * @example
 * ```ts
 * const imports = [
 *   CoherentCacheModule.forRoot({ instances: 'one', isGlobal: true }),
 *   CacheModule.registerAsync({ inject: [CoherentCache], useFactory: coherentCacheManagerOptions }),
 * ];
 * ```
 *
 * @param cache - The cache that stores the values.
 * @param options - With `scope: 'private'`, values count against `privateCapacity` instead of `capacity`.
 */
export function coherentCacheManagerOptions(cache: CoherentCache, options?: CoherentKeyvOptions): { stores: Keyv[] } {
  return { stores: [createCoherentKeyv(cache, options)] };
}
