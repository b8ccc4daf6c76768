import type { Keyv } from 'keyv';

import { isCacheKey, type CacheKey } from '../core/cache-key.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { versioned } from '../serving/loaded.js';
import { type CoherentKeyvOptions, CoherentKeyvStore } from './coherent-keyv-store.js';
import { checkKeyvVersion } from './keyv-version.js';
import type { OwnDataLoads } from './own-data-loads.js';

/** The class, however it was loaded. */
export type KeyvClass = typeof Keyv;

/**
 * A Keyv over the coherent cache; values are handed on as they are, without serialisation or key prefix. What could never
 * be stored is an error of `set`, which Keyv would otherwise keep to itself.
 */
export function coherentKeyv(KeyvOfApplication: KeyvClass, cache: CoherentCache, options?: CoherentKeyvOptions): Keyv {
  checkKeyvVersion(KeyvOfApplication);
  const store = new CoherentKeyvStore(cache, options);
  const keyv = new KeyvOfApplication({
    store,
    useKeyPrefix: false,
    serialize: undefined,
    deserialize: undefined,
    throwOnErrors: true,
  });
  // Keyv looks for an iterator only in stores whose dialect it knows.
  keyv.iterator = keyv.generateIterator(() => store.entries());
  keyv.get = store.loads === undefined ? getLikeALoad(keyv, cache) : getBeforeRefresh(keyv, store.loads);
  return keyv;
}

/**
 * cache-manager's `wrap` asks for the raw entry. On a miss it returns what the function returned, and for another
 * service's data that is `versioned(…)`; so a hit of `wrap` has to be that as well. `get` is answered with the bare value.
 */
function getLikeALoad(keyv: Keyv, cache: CoherentCache): Keyv['get'] {
  const get = keyv.get.bind(keyv) as (key: string, options?: { readonly raw?: boolean }) => Promise<unknown>;
  return (async (key: string, options?: { readonly raw?: boolean }) => {
    const found = await get(key, options);
    if (options?.raw !== true || found === undefined) return found;
    const { version, groups } = cache.explain(key as CacheKey);
    if (version === undefined) return undefined;
    const { value } = found as { readonly value: unknown };
    return { ...(found as object), value: versioned(value, version, groups.length === 0 ? {} : { groups }) };
  }) as Keyv['get'];
}

/** With `refreshThreshold`, cache-manager's `wrap` starts a load after a hit. It requests the raw entry to decide that. */
function getBeforeRefresh(keyv: Keyv, loads: OwnDataLoads): Keyv['get'] {
  const get = keyv.get.bind(keyv) as (key: string, options?: { readonly raw?: boolean }) => Promise<object | undefined>;
  return ((key: string, options?: { readonly raw?: boolean }) =>
    options?.raw === true && isCacheKey(key)
      ? loads.watchRefresh(key, () => get(key, options))
      : get(key, options)) as Keyv['get'];
}
