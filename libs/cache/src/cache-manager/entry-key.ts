import { hash } from 'node:crypto';

import { cacheKeyLengthMax, isCacheKey, isEntryKey, type CacheKey } from '../core/cache-key.js';
import { bridgePrefix } from '../core/stored-key.js';

/**
 * Maps any key of cache-manager to the key of its entry. `collection/name` is unchanged, so that routes share it. The
 * encoding of other keys must not change, because instances of different releases invalidate each other's entries.
 */
export function entryKeyOf(name: string): CacheKey {
  if (isCacheKey(name) && isEntryKey(name) && !name.startsWith(bridgePrefix)) return name;
  const escaped = String(name).replace(/[^\w:./-]/g, (unit) => `%${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
  const fits = escaped !== '' && bridgePrefix.length + escaped.length <= cacheKeyLengthMax;
  return `${bridgePrefix}${fits ? escaped : `~${hash('sha256', escaped, 'base64url')}`}`;
}
