import type { Keyv } from 'keyv';

import { agreedKey } from '../serving/agreed-entry.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { versioned } from '../serving/loaded.js';
import { type CoherentKeyvOptions, CoherentKeyvStore } from './coherent-keyv-store.js';
import { entryKeyOf } from './entry-key.js';
import { createKeyv6 } from './keyv-6.js';
import { keyvVersionOf } from './keyv-version.js';
import type { OwnDataLoads } from './own-data-loads.js';

/** The `Keyv` class, whether it was imported statically or loaded on demand. */
export type KeyvClass = typeof Keyv;

/**
 * Creates a Keyv instance that stores its values in the cache, without serialization or a key prefix. `set` rejects for
 * input that could never be stored. By default, Keyv would swallow that error.
 */
export function coherentKeyv(KeyvOfApplication: KeyvClass, cache: CoherentCache, options?: CoherentKeyvOptions): Keyv {
  const create = keyvVersionOf(KeyvOfApplication) === 5 ? createKeyv5 : createKeyv6;
  const store = new CoherentKeyvStore(cache, options);
  const keyv = create(KeyvOfApplication, store);
  keyv.get = store.loads === undefined ? getVersionedForWrap(keyv, cache) : getBeforeRefresh(keyv, store.loads);
  return keyv;
}

function createKeyv5(Keyv5: KeyvClass, store: CoherentKeyvStore): Keyv {
  const keyv = new Keyv5({
    store,
    useKeyPrefix: false,
    serialize: undefined,
    deserialize: undefined,
    throwOnErrors: true,
  });
  // Keyv creates an iterator only for stores whose dialect it knows, so the iterator is set up here.
  keyv.iterator = keyv.generateIterator(() => store.entries());
  return keyv;
}

/**
 * Wraps `keyv.get` for a cache of another service's data. On a miss, cache-manager's `wrap` returns the result of the
 * load function, which is a `versioned(…)` value, so a hit of `wrap` must return a versioned value too. `wrap` is
 * recognized by its request for the raw entry. A plain `get` returns the bare value.
 */
function getVersionedForWrap(keyv: Keyv, cache: CoherentCache): Keyv['get'] {
  const get = keyv.get.bind(keyv) as (key: string, options?: { readonly raw?: boolean }) => Promise<unknown>;
  return (async (key: string, options?: { readonly raw?: boolean }) => {
    const found = await get(key, options);
    if (options?.raw !== true || found === undefined) return found;
    const { version, groups } = cache.explain(agreedKey(cache.runtime, entryKeyOf(key)));
    if (version === undefined) return undefined;
    const { value } = found as { readonly value: unknown };
    return { ...(found as object), value: versioned(value, version, groups.length === 0 ? {} : { groups }) };
  }) as Keyv['get'];
}

/**
 * Wraps `keyv.get` to track background refreshes. With `refreshThreshold`, cache-manager's `wrap` may start a load
 * after a hit, and it requests the raw entry to decide whether to do so.
 */
function getBeforeRefresh(keyv: Keyv, loads: OwnDataLoads): Keyv['get'] {
  const get = keyv.get.bind(keyv) as (key: string, options?: { readonly raw?: boolean }) => Promise<object | undefined>;
  return ((key: string, options?: { readonly raw?: boolean }) =>
    options?.raw === true && !Array.isArray(key)
      ? loads.watchRefresh(entryKeyOf(key), () => get(key, options))
      : get(key, options)) as Keyv['get'];
}
