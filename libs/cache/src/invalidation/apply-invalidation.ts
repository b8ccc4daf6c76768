import { timingSafeEqual } from 'node:crypto';

import type { InvalidateOutcome } from '../core/coherent-cache.js';
import { sessionOf } from '../core/lease.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';
import type { InvalidationRequest } from './invalidation-request.js';

export interface AppliedInvalidation {
  readonly applied: InvalidateOutcome['applied'];
  /** The ID of the cache's current subscription. The sender counts the acknowledgement for that subscription only. */
  readonly session: string;
}

/**
 * Applies an invalidation from the service that owns the data. The function is synchronous, so its result is still
 * accurate if the caller responds in the same turn of the event loop.
 */
export function applyInvalidation(cache: CoherentCache, { key, version }: InvalidationRequest): AppliedInvalidation {
  const applied = cache.invalidate(key, version);
  return { applied, session: sessionOf(cache.runtime.state.lease) ?? 'none' };
}

/**
 * Checks the capability, which is the random token that the subscriber gave to the owner when it registered.
 *
 * With `auth: 'none'`, the capability is the only protection against unauthorized calls, so it is required. Otherwise
 * it is checked only if the request carries one. A cache of the application's own data has no owner and never shares
 * its capability, so its listener must be unreachable for untrusted clients.
 */
export function hasValidCapability(
  { config, capability }: CacheRuntime,
  given: string | string[] | undefined,
): boolean {
  if (given === undefined && config.subscription?.auth !== 'none') return true;
  const expected = Buffer.from(capability);
  const presented = Buffer.from(typeof given === 'string' ? given : '');
  return presented.length === expected.length && timingSafeEqual(presented, expected);
}
