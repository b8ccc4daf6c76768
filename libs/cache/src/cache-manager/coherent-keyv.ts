import type { Keyv } from 'keyv';

import { CacheOptionsError } from '../calls/options-error.js';
import { createKeyv5 } from '../integrations/keyv-5.js';
import { createKeyv6 } from '../integrations/keyv-6.js';
import { keyvVersionOf } from '../integrations/keyv-version.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { type CoherentKeyvOptions, CoherentKeyvStore } from './coherent-keyv-store.js';

/** The `Keyv` class, of version 5 or 6. */
export type KeyvClass = typeof Keyv;

/**
 * Creates a Keyv instance that stores its values in the cache, without serialization or a key prefix. `set` rejects for
 * input that could never be stored. By default, Keyv would swallow that error.
 */
export function coherentKeyv(KeyvOfApplication: KeyvClass, cache: CoherentCache, options?: CoherentKeyvOptions): Keyv {
  if (cache.runtime.config.subscription === undefined)
    throw new CacheOptionsError('The bridge to cache-manager', [
      "the cache has no origin, so it holds the application's own data, for which get and set cannot keep values fresh. " +
        'Read that data with CoherentCache.wrap, and write it with mutate. ' +
        'Keep state, such as sessions or revoked tokens, in a CacheModule with its own store',
    ]);
  const create = keyvVersionOf(KeyvOfApplication) === 5 ? createKeyv5 : createKeyv6;
  const store = new CoherentKeyvStore(cache, options);
  const keyv = create(KeyvOfApplication, store);
  const get = keyv.get.bind(keyv) as (key: string, options?: { readonly raw?: boolean }) => Promise<object | undefined>;
  // cache-manager requests the raw entry only for `wrap` and `ttl`.
  keyv.get = ((key: string, options?: { readonly raw?: boolean }) =>
    options?.raw === true && !Array.isArray(key)
      ? store.forWrap(() => get(key, options))
      : get(key, options)) as Keyv['get'];
  keyv.getRaw = ((key: string) => keyv.get(key, { raw: true })) as Keyv['getRaw'];
  cache.runtime.advice.bridgeCreated();
  return keyv;
}
