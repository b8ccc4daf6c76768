import { beginSession, takeGrant, applyLeaseResponse } from '../core/cache-session.js';
import { formatSession } from '../core/session.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';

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
  const { state, scheduler, instance } = cache.runtime;
  const session = formatSession({ instance, ordinal: 1 });
  const now = scheduler.now();
  const epoch = lease.epoch ?? 1;
  beginSession(state, session);
  takeGrant(state, session, { epoch, number: 1 });
  applyLeaseResponse(state, {
    session,
    epoch,
    sequence: 0,
    sentAt: now,
    receivedAt: now,
    leaseMs: lease.leaseMs ?? Number.MAX_SAFE_INTEGER,
    invalidations: [],
  });
}
