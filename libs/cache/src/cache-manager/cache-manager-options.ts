import { Keyv } from 'keyv';

import { CacheOptionsError } from '../calls/options-error.js';
import { createKeyv } from '../integrations/keyv.js';
import { requiredKeyv } from '../integrations/required-keyv.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { type CoherentKeyvOptions, CoherentKeyvStore } from './coherent-keyv-store.js';

/** keyv declares its class once for each module format, and only `any` is assignable to both. */
// eslint-disable-next-line @typescript-eslint/no-explicit-any
type AnyKeyv = any;

/**
 * Creates a Keyv instance that stores its values in the given cache. Values are not serialized, and keys get no prefix.
 * Its reads and writes do not run Keyv's hooks.
 *
 * `K` is the application's `Keyv` type, because keyv declares a separate one for CommonJS.
 *
 * @param cache - The cache that stores the values.
 * @param options - With `scope: 'private'`, values count against `privateCapacity` instead of `capacity`.
 * @throws `CacheOptionsError` unless another service owns the cache's data.
 * @throws TypeError if the installed `keyv` is older than version 6.
 */
export function createCoherentKeyv<K = Keyv>(cache: CoherentCache, options?: CoherentKeyvOptions): K {
  if (cache.runtime.config.subscription === undefined)
    throw new CacheOptionsError('The bridge to cache-manager', [
      "the cache has no origin, so it holds the application's own data, for which get and set cannot keep values fresh. " +
        'Read that data with CoherentCache.wrap, and write it with mutate. ' +
        'Keep state, such as sessions or revoked tokens, in a CacheModule with its own store',
    ]);
  const keyv = createKeyv(requiredKeyv() ?? Keyv, new CoherentKeyvStore(cache, options));
  cache.runtime.advice.bridgeCreated();
  return keyv as K;
}

/**
 * Creates options for `CacheModule` from `@nestjs/cache-manager`, so that `CACHE_MANAGER` uses the same entries and
 * invalidations as the given cache. It needs keyv 6 or later.
 *
 * Another service must own the cache's data. Pass `versioned(value, version)` to `set`, and return it from the function
 * that you give to `wrap`. `wrap` returns the versioned value too. A value is not stored if it is older than an
 * invalidation of its key, or if it cannot be copied. Outside a load, `set` also removes the older entries of its key,
 * and the entries that were built from that key.
 *
 * Any string is a key, but only keys of the form `collection/name` are shared with `CoherentCache.wrap` and the owner's
 * invalidations. `del` of a key such as `toys/` also invalidates that whole collection. All bridges to one cache share
 * their keys, whatever their `namespace`.
 *
 * A value without a TTL expires after the cache's `ttlMs`, and no value outlives its `maxTtlMs`.
 *
 * `get` finds the values of `set` and `CoherentCache.wrap`, but not the results of routes. The store's iterator lists
 * this process's fresh shared entries, those of other callers too. `del` and `clear` affect only this process. They
 * also prevent the loads of routes and of `CoherentCache.wrap` that are in flight from storing their results.
 *
 * You cannot put another Keyv store, such as Redis, behind this cache. An entry is valid only while the process that
 * stored it keeps receiving invalidations.
 *
 * @example
 * ```ts
 * CacheModule.registerAsync({ imports: [cacheModule], inject: [CoherentCache], useFactory: coherentCacheManagerOptions });
 * ```
 *
 * @param cache - The cache that stores the values.
 * @param options - With `scope: 'private'`, values count against `privateCapacity` instead of `capacity`.
 * @throws `CacheOptionsError` unless another service owns the cache's data.
 */
export function coherentCacheManagerOptions(
  cache: CoherentCache,
  options?: CoherentKeyvOptions,
): { stores: AnyKeyv[] } {
  return { stores: [createCoherentKeyv(cache, options)] };
}
