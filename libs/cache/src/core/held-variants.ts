import { baseOf, isVariant, type CacheKey } from './cache-key.js';

/** The cached variants (such as one per user) of each base key, so that an invalidation need not scan all entries. */
export type HeldVariants = Map<CacheKey, Set<CacheKey>>;

export function addVariant(held: HeldVariants, key: CacheKey): void {
  if (!isVariant(key)) return;
  const base = baseOf(key);
  held.set(base, (held.get(base) ?? new Set<CacheKey>()).add(key));
}

export function removeVariant(held: HeldVariants, key: CacheKey): void {
  const base = baseOf(key);
  const variants = held.get(base);
  if (variants?.delete(key) === true && variants.size === 0) held.delete(base);
}
