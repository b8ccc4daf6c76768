import { baseOf, isVariant, type CacheKey } from './cache-key.js';
import type { CoherentCacheState } from './cache-state.js';

/**
 * The maximum number of entries to scan for another variant of a key. A miss must not scan a cache of 100,000 entries.
 */
export const variantsScannedMax = 256;

/**
 * Classifies the miss for a key that has no entry: `vary-miss` if another variant of the key is cached, `uri-miss` if
 * none is, and `miss` if the scan limit is reached. Private entries are ignored, so that `Cache-Status` does not reveal
 * what other users have requested.
 */
export function classifyMiss<V>(cache: CoherentCacheState<V>, key: CacheKey): 'uri-miss' | 'vary-miss' | 'miss' {
  if (!isVariant(key)) return 'uri-miss';
  const base = baseOf(key);
  let left = variantsScannedMax;
  for (const slots of [cache.values, cache.absences]) {
    for (const [candidate, { scope }] of slots.entries()) {
      if (left === 0) return 'miss';
      left -= 1;
      if (scope === 'shared' && isVariant(candidate) && baseOf(candidate) === base) return 'vary-miss';
    }
  }
  return 'uri-miss';
}
