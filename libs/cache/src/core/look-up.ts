import type { CacheKey } from './cache-key.js';
import { heldUnder, type CoherentCacheState, type Entry } from './cache-state.js';
import type { Version } from './version.js';

/** Records that a lookup found nothing under the key. It remains valid until the cache stores any entry. */
export interface Miss {
  readonly key: CacheKey;
  readonly storedCount: number;
}

/** Creates the record of a cache miss. Call this in the same event loop turn as the lookup. */
export function missOf<V>({ storedCount }: CoherentCacheState<V>, key: CacheKey): Miss {
  return { key, storedCount };
}

/**
 * Returns the entry under the key, even if it has expired. If `earlier` is a miss that is still valid, the search is
 * skipped.
 */
export function lookUp<V>(cache: CoherentCacheState<V>, key: CacheKey, earlier?: Miss): Entry<V> | undefined {
  if (earlier?.storedCount === cache.storedCount && earlier.key === key) return undefined;
  return heldUnder(cache, key);
}

/** Defines a hit: the entry is fresh, the lease is valid, and the client has not seen a newer version. */
export function isHit<V>(cache: CoherentCacheState<V>, held: Entry<V>, now: number, minimum?: Version): boolean {
  if (now >= held.freshUntil || !cache.rules.mayServe(cache.lease, now)) return false;
  return minimum === undefined || cache.rules.meetsMinimum(held.version, minimum);
}
