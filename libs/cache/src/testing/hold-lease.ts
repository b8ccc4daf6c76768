import { leaseToItself } from '../modes/own-data.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';

/**
 * Gives a cache a lease without contacting the service that owns the data, for tests of code that uses the cache. This
 * empties the cache.
 *
 * @param cache - The cache that receives the lease.
 * @param lease - `epoch` identifies the run of the owning service, and defaults to 1. `leaseMs` is the duration of the
 * lease in ms. By default, the lease never expires.
 */
export function holdLease(
  cache: CoherentCache,
  lease: { readonly epoch?: number; readonly leaseMs?: number } = {},
): void {
  leaseToItself(cache.runtime, lease);
}
