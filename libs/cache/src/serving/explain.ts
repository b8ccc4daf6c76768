import { isVariant, type CacheKey } from '../core/cache-key.js';
import { forecast } from '../core/cache-session.js';
import { heldUnder, type CoherentCacheState } from '../core/cache-state.js';
import { variantsOf } from '../core/held-variants.js';
import { targetOf } from '../core/key-spelling.js';
import { remainingMs } from '../core/lease.js';
import { keysCovering, storedKeyOf } from '../core/stored-key.js';
import { formatVersion, meetsMinimum, type Version } from '../core/version.js';
import type { Prospect } from './cache-mode.js';
import type { CacheExplanation } from './cache-report.js';
import type { CacheRuntime } from './cache-runtime.js';
import type { Payload } from './response/payload.js';

/**
 * Explains how a request for the key would be served now. If only variants of the key are cached, such as one per URL
 * or language, the explanation describes one of those variants.
 *
 * @param about - The stored key of the entry to describe.
 */
export function explain(
  { state, scheduler, past, mode }: CacheRuntime,
  key: CacheKey,
  minimum?: Version,
  about: CacheKey = entryToExplain(state, key),
): CacheExplanation {
  const now = scheduler.now();
  const held = heldUnder(state, about);
  const facts: Omit<Prospect, 'because'> = {
    key,
    held: held?.kind ?? 'nothing',
    version: held?.version,
    scope: held?.scope,
    groups: held?.groups ?? [],
    ageMs: held === undefined ? undefined : now - held.readAt,
    freshForMs: held === undefined ? undefined : Math.max(0, held.freshUntil - now),
    leaseRemainingMs: remainingMs(state.lease, now),
    ...forecast(state, about, now, minimum),
  };
  return {
    ...mode.explain({ ...facts, because: reason(state, facts, minimum) }, held),
    pastRequests: past.of(key, now),
  };
}

function entryToExplain(state: CoherentCacheState<Payload>, key: CacheKey): CacheKey {
  const own = storedKeyOf(key);
  // The bridge's entries are listed under their stored keys.
  const exact = isVariant(key) ? [own] : [own, key];
  return exact.find((each) => heldUnder(state, each) !== undefined) ?? cachedVariantOf(state, key) ?? own;
}

/**
 * Finds a cached variant of the key. Private entries are skipped, so that the explanation does not reveal what other
 * users have requested.
 */
function cachedVariantOf({ values, absences, heldVariants }: CoherentCacheState<Payload>, key: CacheKey) {
  for (const slots of [values, absences])
    for (const variant of variantsOf(heldVariants, key)) if (slots.peek(variant)?.scope === 'shared') return variant;
  return undefined;
}

function reason(state: CoherentCacheState<Payload>, facts: Omit<Prospect, 'because'>, minimum?: Version): string {
  const { key, version: heldVersion, wouldServe, floor } = facts;
  const version = heldVersion === undefined ? '' : formatVersion(heldVersion);
  switch (wouldServe) {
    case 'hit':
      return `The entry of version ${version} is fresh and the lease is valid.`;
    case 'negative-hit':
      return `The owner had no value for this key at version ${version}. That result is fresh and the lease is valid.`;
    case 'stale-hit':
      return `The entry of version ${version} has expired. It was not invalidated and the lease is valid, so it is served while it is reloaded.`;
    case 'join':
      return 'A load is in flight, and the key has not been invalidated since that load started.';
    case 'load':
      if (heldVersion === undefined)
        return `${whyNotCached(state, key)} The loaded value will be cached if it is not older than ${formatVersion(floor)}.`;
      if (minimum !== undefined && !meetsMinimum(heldVersion, minimum)) {
        return `The entry of version ${version} is older than version ${formatVersion(minimum)}, which the request has seen, so it will be reloaded.`;
      }
      return `The entry of version ${version} has expired and will be reloaded.`;
    case 'pass':
      return passReason(state);
  }
}

/** Explains why a key is not cached. An invalidation leaves a minimum version in `floors`; an eviction does not. */
function whyNotCached({ floors, heldVariants }: CoherentCacheState<Payload>, key: CacheKey): string {
  if (!isVariant(key) && variantsOf(heldVariants, key).length > 0)
    return 'Only private entries are cached, which are not described. A request is a hit if its user has a fresh one.';
  for (const about of keysCovering(key)) {
    const floor = floors.byKey.get(targetOf(about));
    if (floor !== undefined)
      return `Nothing is cached: ${JSON.stringify(about)} was invalidated up to version ${formatVersion(floor)} and has not been loaded since.`;
  }
  return 'Nothing is cached: the key was not requested recently, was evicted, or was invalidated with a group.';
}

function passReason({ lease }: CoherentCacheState<Payload>): string {
  const consequence =
    'so the owner may have changed the value without notifying this cache. Every request goes to the owner.';
  switch (lease.kind) {
    case 'none':
      return `There is no session with the owner, ${consequence}`;
    case 'asked':
      return `The owner has not responded to the registration yet, ${consequence}`;
    case 'held':
      return `The lease expired and was not renewed, ${consequence}`;
  }
}
