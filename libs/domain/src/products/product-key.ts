import type { CacheKey } from '@quorumkit/cache';
import { parseProductName } from '@toystore/contracts';

export const productCollection = 'products';

/** Returns the key under which the frontends cache a product, and which the catalog uses to invalidate it. */
export function productKey(name: string): CacheKey {
  return `${productCollection}/${name}`;
}

/** Returns the cache key for the product name in a URL path, or undefined if it is not a valid product name. */
export function productKeyInPath(rawName: string | undefined): CacheKey | undefined {
  const name = parseProductName(rawName);
  return name === undefined ? undefined : productKey(name);
}

export function productNameIn(key: CacheKey): string {
  return key.slice(productCollection.length + 1);
}
