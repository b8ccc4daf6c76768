import type { CacheKey } from '../core/cache-key.js';
import { flush } from '../core/cache-session.js';
import type { CacheStore } from '../serving/cache-store.js';
import { dropDifferingCopies } from '../serving/differing-copies.js';
import { everything } from '../serving/group-keys.js';
import type { InvalidationSource } from '../serving/invalidation-tally.js';

/**
 * Invalidates a key on this instance. Values from a database have no version that could prove them newer than the
 * write, so entries and loads in flight are discarded. With the `digest` of a `set`, equal values stay.
 */
export function dropKey(store: CacheStore, key: CacheKey, source: InvalidationSource, digest?: string): void {
  if (key === everything) {
    flush(store.state);
    store.counters.flushesByHand += 1;
  } else {
    store.invalidations.add(source, dropDifferingCopies(store.state, key, { digest }) ? 'dropped' : 'unchanged');
  }
}
