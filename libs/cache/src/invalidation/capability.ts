import { timingSafeEqual } from 'node:crypto';

import type { CacheStore } from '../serving/cache-store.js';

/**
 * Checks the capability, which is the random token that the subscriber gave to the owner when it registered.
 *
 * With `auth: 'none'`, the capability is the only protection against unauthorized calls, so it is required. Otherwise
 * it is checked only if the request carries one. A cache of the application's own data has no owner and never shares
 * its capability, so its listener must be unreachable for untrusted clients.
 */
export function hasValidCapability({ config, capability }: CacheStore, given: string | string[] | undefined): boolean {
  if (given === undefined && config.subscription?.auth !== 'none') return true;
  const expected = Buffer.from(capability);
  const presented = Buffer.from(typeof given === 'string' ? given : '');
  return presented.length === expected.length && timingSafeEqual(presented, expected);
}
