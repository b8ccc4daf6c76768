import type { CoherentCacheState, Entry } from './cache-state.js';
import { leaseInForce } from './lease.js';
import { meetsMinimum, type Version } from './version.js';

/** Defines a hit: the entry is fresh, the lease is valid, and the client has not seen a newer version. */
export function isHit<V>(cache: CoherentCacheState<V>, held: Entry<V>, now: number, minimum?: Version): boolean {
  // Hits need a lease. Without one, the data owner may have completed a write without notifying this cache.
  return now < held.freshUntil && leaseInForce(cache.lease, now) && meetsMinimum(held.version, minimum);
}
