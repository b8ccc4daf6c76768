import { baseOf, isVariant, variantIn, type CacheKey } from '../core/cache-key.js';
import type { CoherentCacheState } from '../core/cache-state.js';
import { forget } from '../core/coherent-cache.js';
import { haveSameIds } from '../core/key-spelling.js';
import { storedKeyOfBridge, type StoredKey } from '../core/stored-key.js';
import type { Version } from '../core/version.js';
import { digestOf } from './response/digest.js';
import type { Payload } from './response/payload.js';

interface SetValue {
  /** Without a digest, the value differs from every copy. */
  readonly digest: string | undefined;
  /** Entries of a newer version stay. */
  readonly version?: Version | undefined;
  /** The key of the value's own entry, if that is not the key of the `set`. */
  readonly slot?: StoredKey;
  /** True if a load of this key has called `set`. Its route would never be cached if that invalidated it. */
  readonly isFromOwnLoad?: boolean;
}

/**
 * Applies a `set` from any instance, which may be a write. It invalidates the key, except for equal copies and what was
 * built from them, so that instances that load the same value do not evict each other. A route's response is not a copy,
 * because it may contain more than the value. Returns true if an entry was removed.
 */
export function dropDifferingCopies(
  state: CoherentCacheState<Payload>,
  key: CacheKey,
  { digest, version, slot = storedKeyOfBridge(key), isFromOwnLoad = false }: SetValue,
): boolean {
  return forget(state, key, version, {
    digest,
    keepsLoads: isFromOwnLoad,
    keeps: (covered, entry) => {
      if (isVariant(covered) && variantIn(covered) !== variantIn(slot)) return isFromOwnLoad;
      // The loads of `links/aB` and `links/Ab` would otherwise evict each other forever.
      if (digest !== undefined && !haveSameIds(baseOf(covered), baseOf(key))) return true;
      return digest !== undefined && entry.kind === 'value' && digestOf(entry.value, entry.groups) === digest;
    },
  });
}
