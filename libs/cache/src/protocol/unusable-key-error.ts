import { cacheKeyLengthMax, isCacheKey } from '../core/cache-key.js';

/**
 * Thrown when a key does not have the form `collection/name`, or is too long.
 *
 * If `definite` is true, the key was rejected before anything was committed. If it is false, the write was committed,
 * but no cache was invalidated.
 */
export class UnusableCacheKeyError extends Error {
  override readonly name = 'UnusableCacheKeyError';
  readonly code = 'cache_key_unusable';

  constructor(
    readonly key: unknown,
    readonly definite: boolean,
  ) {
    super(
      `A cache key is collection/name with at most ${cacheKeyLengthMax} characters, got ${String(key).slice(0, 100)}. ` +
        suggestionFor(key) +
        (definite ? 'Nothing was committed.' : 'The change was committed; caches were not invalidated.'),
    );
  }
}

/** Suggests a valid key for three common mistakes: a URL path, a Redis-style key with a colon, and a single word. */
function suggestionFor(key: unknown): string {
  if (typeof key !== 'string' || key.length > 100 || isCacheKey(key)) return '';
  const bare = key.replace(/^\/+/, '');
  const intended = [bare, bare.replace(':', '/')].find(isCacheKey);
  if (intended !== undefined) return `Write ${intended}. `;
  return /^[\w-]+$/.test(bare) ? `Write <collection>/${bare} for one entry, or ${bare}/ for a whole collection. ` : '';
}
