import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { leaseToItself } from '../serving/own-data.js';

/**
 * Gives a subscriber's cache a lease without contacting an owner, for tests of code that uses the cache. This starts a
 * new session, which empties the cache.
 *
 * @param cache - The cache that receives the lease.
 * @param lease - `epoch` is the owner's epoch, and defaults to 1. `leaseMs` is the duration of the lease in ms. By
 * default, the lease never expires.
 */
export function holdLease(
  cache: CoherentCache,
  lease: { readonly epoch?: number; readonly leaseMs?: number } = {},
): void {
  leaseToItself(cache.runtime, lease);
}
