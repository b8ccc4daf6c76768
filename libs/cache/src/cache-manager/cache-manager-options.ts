import { Keyv } from 'keyv';

import type { CoherentCache } from '../serving/coherent-cache.service.js';
import type { CoherentKeyvOptions } from './coherent-keyv-store.js';
import { coherentKeyv } from './coherent-keyv.js';

/** A Keyv over the coherent cache; values are handed on as they are, without serialisation or key prefix. */
export function createCoherentKeyv(cache: CoherentCache, options?: CoherentKeyvOptions): Keyv {
  return coherentKeyv(Keyv, cache, options);
}

/**
 * Options for `@nestjs/cache-manager`, so that `CACHE_MANAGER` is the coherent cache:
 * `CacheModule.registerAsync({ imports: [CoherentCacheModule…], inject: [CoherentCache], useFactory: coherentCacheManagerOptions })`.
 */
export function coherentCacheManagerOptions(cache: CoherentCache, options?: CoherentKeyvOptions): { stores: Keyv[] } {
  return { stores: [createCoherentKeyv(cache, options)] };
}
