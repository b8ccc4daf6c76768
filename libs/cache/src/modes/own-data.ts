import { beginSession, takeGrant, applyLeaseResponse } from '../core/cache-session.js';
import { formatSession } from '../core/session.js';
import type { Version } from '../core/version.js';
import type { CacheStore } from '../serving/cache-store.js';

/**
 * The constant version of all data that the application owns itself. Versions are not needed to detect old values here,
 * because a local invalidation immediately removes the entry and prevents loads in flight from storing their results.
 */
export const ownVersion: Version = Object.freeze({ epoch: 1, sequence: 0 });

/**
 * Gives a lease to the cache of an application that owns its data, and so has no other service to grant one. By default
 * the lease never expires, because the process learns of every write and can always serve.
 */
export function leaseToItself(
  { state, scheduler, instance }: CacheStore,
  { epoch = ownVersion.epoch, leaseMs = Number.MAX_SAFE_INTEGER } = {},
): void {
  const session = formatSession({ instance, ordinal: 1 });
  const now = scheduler.now();
  const { sequence } = ownVersion;
  beginSession(state, session);
  takeGrant(state, session, { epoch, number: 1 });
  applyLeaseResponse(state, { session, epoch, sequence, sentAt: now, leaseMs, invalidations: [] });
}
