import { baseOf, isVariant, type CacheKey } from './cache-key.js';
import { baseTargetOf } from './key-spelling.js';
import { listedKeyOf } from './stored-key.js';

/**
 * The cached variants (such as one per user) and other spellings of each invalidation target, so that an invalidation
 * need not scan all entries.
 */
export type HeldVariants = Map<CacheKey, Set<CacheKey>>;

/** Returns the cached variants of exactly this spelling of a key, and those that are listed under it. */
export function variantsOf(held: HeldVariants, key: CacheKey): readonly CacheKey[] {
  return [...(held.get(baseTargetOf(key)) ?? [])].filter(
    (each) => isVariant(each) && (baseOf(each) === key || listedKeyOf(each) === key),
  );
}
