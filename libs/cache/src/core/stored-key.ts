import { baseOf, collectionOf, isEntryKey, isVariant, variantOf, wholeCollection, type CacheKey } from './cache-key.js';

/**
 * The key under which this process stores an entry. An application's key may contain user text that imitates a variant,
 * so it must pass through this file before it selects a value. Invalidations and messages use the unconverted key.
 */
export type StoredKey = CacheKey & { readonly brand: 'StoredKey' };

/** The start of the keys that encode those of cache-manager, if they do not have the form `collection/name`. */
export const bridgePrefix = '~keyv/';

/**
 * Replaces each line break in an application's key. No variant of the cache's own starts with a tab. The separator
 * remains, so that invalidating `a/b` also removes `a/b\nc`.
 */
const escapedBreak = '\n\t';
const unlistedVariant = /\n(?:route=[^\n]*|literal$)/;

/** Converts a key that the application has passed to `CoherentCache`. */
export function storedKeyOf(key: CacheKey): StoredKey {
  const escaped = storedKeyOfBridge(key);
  return key.startsWith(bridgePrefix) ? (variantOf(escaped, 'literal') as StoredKey) : escaped;
}

/** Converts a key that the bridge has encoded. Only such a key may select an entry under `bridgePrefix`. */
export function storedKeyOfBridge(key: CacheKey): StoredKey {
  return (isVariant(key) ? key.replaceAll('\n', escapedBreak) : key) as StoredKey;
}

/** Whether a route may add its variants to the result of a `key` function. Otherwise, the request bypasses the cache. */
export function isRouteKey(key: CacheKey | undefined): key is CacheKey {
  return key !== undefined && isEntryKey(key) && storedKeyOf(key) === key;
}

/** Returns a stored key as applications see it. The variant of its route means nothing outside this process. */
export function listedKeyOf(stored: CacheKey): CacheKey {
  return stored.replace(unlistedVariant, '').replaceAll(escapedBreak, '\n') as CacheKey;
}

/** Returns the keys whose invalidation covers a stored key, apart from groups and other spellings. */
export function keysCovering(stored: CacheKey): readonly CacheKey[] {
  const collection = wholeCollection(collectionOf(stored));
  return isVariant(stored) ? [stored, listedKeyOf(stored), baseOf(stored), collection] : [stored, collection];
}
