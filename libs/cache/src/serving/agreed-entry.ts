import { isDeepStrictEqual } from 'node:util';

import { variantIn, type CacheKey } from '../core/cache-key.js';
import { heldUnder, type CoherentCacheState } from '../core/cache-state.js';
import { isHit } from '../core/look-up.js';
import { isLoading } from './call-context.js';
import type { CacheRuntime } from './cache-runtime.js';
import type { RouteOptions } from './look-up-terms.js';
import type { Payload } from './response/payload.js';

/** Only variants for headers and languages can stand for their key. A URL, a user or a host selects another resource. */
const sameResource = /^(headers|language)=[^\n]*(\nlanguage=[^\n]*)?$/;

/** Responses that belong to one user although their scope is shared, because their route varies by a credential. */
const personal = new WeakSet<Payload>();

export function noteIfPersonal(payload: Payload, route: RouteOptions | undefined): void {
  if (route?.vary?.some((name) => name === 'cookie' || name === 'authorization') === true) personal.add(payload);
}

/**
 * Returns the key of the entry for a caller that has no request headers. That is the key itself, unless it has no fresh
 * entry and all its fresh variants have the same value.
 */
export function agreedKey(runtime: CacheRuntime, key: CacheKey): CacheKey {
  const { state, scheduler } = runtime;
  const variants = state.heldVariants.get(key);
  if (variants === undefined) return key;
  const now = scheduler.now();
  // A handler must not build its variant from the response to other headers.
  if (freshUnder(state, key, now) !== undefined || isLoading(runtime, key)) return key;
  let first: { readonly key: CacheKey; readonly value: unknown } | undefined;
  for (const variant of variants) {
    const entry = sameResource.test(variantIn(variant)) ? freshUnder(state, variant, now) : undefined;
    if (entry === undefined) continue;
    if (entry.kind !== 'value' || entry.scope === 'private' || personal.has(entry.value)) return key;
    first ??= { key: variant, value: entry.value.held };
    if (!isDeepStrictEqual(first.value, entry.value.held)) return key;
  }
  return first?.key ?? key;
}

function freshUnder(state: CoherentCacheState<Payload>, key: CacheKey, now: number) {
  const entry = heldUnder(state, key);
  return entry !== undefined && isHit(state, entry, now) ? entry : undefined;
}
