import type { CacheKey } from '../core/cache-key.js';
import { flush } from '../core/cache-session.js';
import { forget } from '../core/coherent-cache.js';
import type { CacheStore } from '../serving/cache-store.js';
import { everything } from '../serving/group-keys.js';
import type { InvalidationSource } from '../serving/invalidation-tally.js';

/**
 * Invalidates a key on this instance. Values from a database have no version that could prove them newer than the
 * write, so entries and loads in flight are discarded.
 */
export function dropKey(store: CacheStore, key: CacheKey, source: InvalidationSource): void {
  if (key === everything) {
    flush(store.state);
    store.counters.flushesByHand += 1;
  } else {
    store.invalidations.add(source, forget(store.state, key) ? 'dropped' : 'unchanged');
  }
}
