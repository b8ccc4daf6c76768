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
 * Any string is a key, but only keys of the form `collection/name` are shared with routes and `mutate`. `set` removes
 * all variants of a route's response. If the route has the `key` option, `get` and `wrap` find that response while its
 * cached variants agree, whatever the caller's headers or language. Store other values under other keys. `del` of a key
 * such as `toys/` also invalidates that whole collection.
 *
 * A value without a TTL expires after the cache's `ttlMs`, and no value outlives its `maxTtlMs`.
 *
 * `get` returns the value that a request would be served, and the store's iterator lists those entries. `del` and
 * `clear` also prevent loads in flight from storing their results. Inside `mutate`, `get` always misses and `set` only
 * removes the entry. A value that cannot be copied is never stored.
 *
 * You cannot put another Keyv store, such as Redis, behind this cache. An entry is valid only while the process that
 * stored it keeps receiving invalidations.
 *
 * If a write invalidates a key between a `get` and the following `set`, the value is not stored. The same applies to a
 * background refresh by `wrap`, counted from the hit that started it. For this check, the `set` must run in the async
 * context of the `get`, as it does when one function awaits both calls.
 *
 * A `set` that follows a miss counts as a load and not as a write, so a slower caller's `set` can replace its value.
 * After a write, call `del`.
 *
 * With `acrossInstances()`, `del` and `clear` resolve when all instances have applied the invalidation. The effect of
 * `set` depends on the call that preceded it:
 *
 * - After any caller's miss on this instance within `fillTimeoutMs`, or a hit of `wrap` with `refreshThreshold`, it
 *   counts as a load. Other instances keep their entries, unless the miss was for a key under which this instance has a
 *   route's responses.
 * - After an older miss, it removes the key on all instances.
 * - Otherwise, it stores the value on this instance and removes the key on the others.
 *
 * Without a leader, a `set` resolves if it counts as a load or follows its own caller's miss. It sends any invalidation
 * once a leader is reachable. Any other `set`, and `del` and `clear`, throw `ChangeUnacknowledgedError` after `waitMs`.
 *
 * If a helper function awaits something before it calls `get`, and leaves the `set` to its caller, the two calls cannot
 * be matched. The `set` is then compared with all misses of that key in the last `fillTimeoutMs`. If the load took
 * longer than that, its possibly stale value can be served until a concurrent load of the same key ends.
 *
 * If the cache follows PostgreSQL, `CACHE_MANAGER` does not return entries that depend on tables, and table writes do
 * not invalidate the values that it stores, even if a route serves them. `del` affects only its own instance. Use
 * `CoherentCache.wrap` for data from the database.
 *
 * If another service owns the data, pass `versioned(value, version)` to `set`, and return it from the function that you
 * give to `wrap`. `wrap` returns the versioned value too.
 *
 * @example
 * ```ts
 * const imports = [
 *   CoherentCacheModule.forRoot({ isGlobal: true }),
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
