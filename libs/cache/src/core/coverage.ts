import { collectionOf, isGroup, isVariant, isWholeCollection, type CacheKey } from './cache-key.js';
import type { CoherentCacheState } from './cache-state.js';
import { variantsOf } from './held-variants.js';
import { baseTargetOf, targetOf } from './key-spelling.js';
import { listedKeyOf } from './stored-key.js';

/** The entries and loads that the invalidation of one key affects. */
export interface Coverage {
  /** The keys whose cached entries the invalidation affects. Some of them may have no entry. */
  readonly held: readonly CacheKey[];
  /** The keys whose loads in flight the invalidation affects. */
  readonly loading: readonly CacheKey[];
}

/** Finds what invalidating the key affects. Entries are found through indexes, and loads in flight by a scan. */
export function coverageOf<V>(cache: CoherentCacheState<V>, key: CacheKey): Coverage {
  const target = targetOf(key);
  if (isGroup(key)) {
    // A value's tags (groups) are known only once it is loaded, so any load in flight may have the invalidated tag.
    return { held: [...(cache.members.get(target) ?? [])], loading: loadingKeys(cache, () => true) };
  }
  if (isWholeCollection(key)) {
    const collection = collectionOf(key);
    const belongs = (candidate: CacheKey) => collectionOf(candidate) === collection;
    return { held: [...(cache.members.get(key) ?? [])], loading: loadingKeys(cache, belongs) };
  }
  if (isVariant(key)) {
    const isSame = (candidate: CacheKey) => candidate === key || listedKeyOf(candidate) === key;
    return { held: [...new Set([key, ...variantsOf(cache.heldVariants, key)])], loading: loadingKeys(cache, isSame) };
  }
  if (!cache.hasVariants) return { held: [target], loading: [target] };
  const isAbout = (candidate: CacheKey) => (cache.flights.get(candidate)?.target ?? baseTargetOf(candidate)) === target;
  return { held: [target, ...(cache.heldVariants.get(target) ?? [])], loading: loadingKeys(cache, isAbout) };
}

function loadingKeys<V>(cache: CoherentCacheState<V>, belongs: (key: CacheKey) => boolean): CacheKey[] {
  const found = new Set<CacheKey>();
  for (const loads of [cache.flights, cache.detachedFlights])
    for (const key of loads.keys()) if (belongs(key)) found.add(key);
  return [...found];
}
