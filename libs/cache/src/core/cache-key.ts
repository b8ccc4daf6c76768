/**
 * A key of the form `collection/name`, such as `toys/tux`. It identifies an entry, or the target of an invalidation.
 *
 * The collection must not be empty, and contains no slash. The name may contain any character, including slashes. A key
 * has at most 512 characters. Only identical keys share an entry. An invalidation also covers other spellings of the
 * name: it ignores percent-encoding, letter case, Unicode form, the notation of integers, as in `007`, and the hyphens of
 * a UUID.
 *
 * In an invalidation, a key can cover several entries:
 *
 * - A key with an empty name covers the whole collection. See {@link wholeCollection}.
 * - A key in the collection `groups` covers every entry that belongs to that group. See {@link cacheGroup}.
 * - Any other key covers its entry and all variants of it, such as those for each URL, language or user.
 */
export type CacheKey = `${string}/${string}`;

/**
 * The maximum length of a key, in UTF-16 code units. Longer keys are rejected where they enter the cache, which also
 * bounds the memory needed to record a key's minimum version (`Floors`).
 */
export const cacheKeyLengthMax = 512;

const groupPrefix = 'groups/';
/** A group name that needs no encoding: it is valid in a header, in a URL, and in the messages between instances. */
const plainGroupName = /^[\x20-\x7e]{1,128}$/;

/** Separates a base key from its variant suffix, such as a user or a language. See also `StoredKey`. */
const variantSeparator = '\n';

export function cacheKey(collection: string, name: string): CacheKey {
  return `${collection}/${name}`;
}

/**
 * Returns the key that invalidates every entry in a collection. No entry can be stored under this key.
 *
 * @example
 * ```ts
 * await cache.mutate(wholeCollection('toys'), () => toys.importAll(rows));
 * ```
 */
export function wholeCollection(collection: string): CacheKey {
  return `${collection}/`;
}

/**
 * Returns the key that invalidates every entry in a group. A group is a tag that any number of entries can have, and
 * its name may be any text. No entry can be stored under this key, because the collection `groups` is reserved.
 *
 * @example
 * ```ts
 * cache.dependsOn('prices'); // while an entry is loading
 *
 * await cache.mutate(cacheGroup('prices'), () => toys.raisePrices());
 * ```
 */
export function cacheGroup(name: string): CacheKey {
  return `${groupPrefix}${plainGroupName.test(name) ? name : digestName(String(name))}`;
}

/** Encodes the name in a `groups/<name>` key as `cacheGroup` does. Other keys are returned unchanged. */
export function canonicalKey(key: CacheKey): CacheKey {
  return isGroup(key) && key !== groupPrefix ? cacheGroup(nameOf(key)) : key;
}

/**
 * Encodes a group name as a readable prefix and an FNV-1a hash. Two names that collide invalidate each other, which is
 * harmless.
 */
function digestName(name: string): string {
  return `${name.slice(0, 100).replace(/[^\x20-\x7e]/g, '_')}~${(hashOf(name) >>> 0).toString(16)}`;
}

/** The 32-bit FNV-1a hash, which is fast but not collision-resistant. */
export function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let index = 0; index < text.length; index++) hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  return hash;
}

/**
 * Returns the key of a variant, which is one of several responses under the same key, such as the response for one
 * user. Invalidating a key also invalidates its variants.
 */
export function variantOf(key: CacheKey, variant: string): CacheKey {
  return `${key}${variantSeparator}${variant}`;
}

/** Returns the variant of a key that belongs to one route and one list of arguments. */
export function routeVariantOf(key: CacheKey, call: string): CacheKey {
  return variantOf(key, `route=${call}`);
}

export function collectionOf(key: CacheKey): string {
  return key.slice(0, key.indexOf('/'));
}

export function nameOf(key: CacheKey): string {
  return key.slice(key.indexOf('/') + 1);
}

export function isWholeCollection(key: CacheKey): boolean {
  return key.indexOf('/') === key.length - 1;
}

export function isGroup(key: CacheKey): boolean {
  return key.startsWith(groupPrefix);
}

export function isVariant(key: CacheKey): boolean {
  return key.includes(variantSeparator);
}

/** Returns the key without its variant part. A key that is not a variant is returned unchanged. */
export function baseOf(key: CacheKey): CacheKey {
  const mark = key.indexOf(variantSeparator);
  return mark === -1 ? key : (key.slice(0, mark) as CacheKey);
}

/**
 * Checks whether a value is a valid {@link CacheKey} for an invalidation. It must be a string of at most 512
 * characters, with a non-empty collection followed by a slash. `groups/` is not valid, because a group must have a
 * name.
 */
export function isCacheKey(value: unknown): value is CacheKey {
  return (
    typeof value === 'string' && value.length <= cacheKeyLengthMax && value.indexOf('/') > 0 && value !== groupPrefix
  );
}

/**
 * Whether an entry may be stored under the key. The keys of whole collections and of groups can only be invalidated.
 */
export function isEntryKey(key: CacheKey): boolean {
  const base = baseOf(key);
  return isCacheKey(base) && !isWholeCollection(base) && !isGroup(base);
}
