import type { CoherentCacheState, Entry } from './cache-state.js';
import type { Version } from './version.js';

/** Defines a hit: the entry is fresh, the lease is valid, and the client has not seen a newer version. */
export function isHit<V>(cache: CoherentCacheState<V>, held: Entry<V>, now: number, minimum?: Version): boolean {
  if (now >= held.freshUntil || !cache.rules.mayServe(cache.lease, now)) return false;
  return minimum === undefined || cache.rules.meetsMinimum(held.version, minimum);
}
