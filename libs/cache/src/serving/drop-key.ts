import type { CacheKey } from '../core/cache-key.js';
import { flush } from '../core/cache-session.js';
import { forget } from '../core/coherent-cache.js';
import type { CacheRuntime } from './cache-runtime.js';
import type { CacheStore } from './cache-store.js';
import { enclosingWrite } from './call-context.js';
import { everything } from './group-keys.js';
import type { InvalidationSource } from './invalidation-tally.js';

/**
 * Invalidates a key on this instance. Values from a database have no version that could prove them newer than the
 * write, so entries and loads in flight are discarded.
 */
export function dropKey(store: CacheStore, key: CacheKey, source: InvalidationSource): 'dropped' | 'unchanged' {
  if (key === everything) {
    flush(store.state);
    store.counters.flushesByHand += 1;
    return 'dropped';
  }
  const applied = forget(store.state, key) ? 'dropped' : 'unchanged';
  store.invalidations.add(source, applied);
  return applied;
}

/** Invalidates a key, or `everything`, without a version, and starts to notify the other instances. */
export function dropEverywhere(runtime: CacheRuntime, key: CacheKey): 'dropped' | 'unchanged' {
  // The enclosing write may be a transaction that commits later, so the key is invalidated again then.
  enclosingWrite(runtime)?.keys.add(key);
  const applied = dropKey(runtime, key, 'manual');
  runtime.mode.dropped(key);
  return applied;
}
