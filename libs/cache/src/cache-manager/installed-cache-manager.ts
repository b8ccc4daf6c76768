import type { CoherentCache } from '../serving/coherent-cache.service.js';
import type { CoherentKeyvOptions } from './coherent-keyv-store.js';
import { coherentKeyv } from './coherent-keyv.js';
import { installedKeyv } from './installed-keyv.js';

// eslint-disable-next-line @typescript-eslint/ban-ts-comment -- @ts-expect-error would fail where keyv is installed
/** @ts-ignore: `keyv` is an optional peer; where it is missing, these functions throw and their types are `any`. */
type Keyv = import('keyv').Keyv;

/**
 * As `createCoherentKeyv` of `@quorumkit/cache/cache-manager`, for who imports it from the main entry: `keyv` is looked for
 * when this is called.
 * @throws KeyvMissingError
 */
export function createCoherentKeyv(cache: CoherentCache, options?: CoherentKeyvOptions): Keyv {
  return coherentKeyv(installedKeyv(), cache, options);
}

/**
 * As `coherentCacheManagerOptions` of `@quorumkit/cache/cache-manager`, for who imports it from the main entry.
 * @throws KeyvMissingError
 */
export function coherentCacheManagerOptions(cache: CoherentCache, options?: CoherentKeyvOptions): { stores: Keyv[] } {
  return { stores: [createCoherentKeyv(cache, options)] };
}
