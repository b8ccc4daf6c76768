import { isCacheKey, isEntryKey, type CacheKey } from '../core/cache-key.js';
import { forget, offer, serveHeld } from '../core/coherent-cache.js';
import { UnusableCacheKeyError } from '../protocol/unusable-key-error.js';
import { UnversionedValueError } from '../serving/cache-errors.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { currentLoad, currentWrite } from '../serving/call-context.js';
import { UncopyableError } from '../serving/response/copy.js';
import { toResult } from '../serving/load-result.js';
import { loadedFrom } from '../serving/loaded.js';
import { OwnDataLoads } from './own-data-loads.js';

/** The object in which Keyv wraps a stored value. `expires` is a wall-clock timestamp in ms. */
interface KeyvEnvelope {
  readonly value: unknown;
  readonly expires?: number;
}

/** The options of `coherentCacheManagerOptions` and `createCoherentKeyv`. */
export interface CoherentKeyvOptions {
  /**
   * The capacity that values from `set` count against. With `private`, they count against `privateCapacity`, so they
   * never evict the cached responses of shared routes. `get` finds a value in either scope. The default is `shared`.
   */
  readonly scope?: 'shared' | 'private';
}

/**
 * Adapts the cache to Keyv's store interface, so that code that injects `CACHE_MANAGER` uses the same entries under the
 * same rules.
 *
 * - `get` returns only a value that a request would be served from the cache. It counts as a use of the entry for
 *   eviction.
 * - `set` takes the application's own data as plain values, and another service's data as `versioned(…)` values. It
 *   silently skips a versioned value that is too old, because that is a race and not a programming error.
 * - `set` throws for input that could never be stored: an invalid key, or another service's value without a version,
 *   which might predate the last invalidation.
 * - `set` skips a value of the application's own data if its key was invalidated since the `get` that preceded its
 *   load.
 * - Inside a write, `get` always misses. Inside a write, or for a value that cannot be copied, `set` only removes the
 *   entry.
 * - `delete` and `clear` also prevent loads in flight from storing their results, and wait for the other instances.
 * - The TTL that is passed to `set` is capped by the cache's `maxTtlMs`.
 */
export class CoherentKeyvStore {
  readonly opts = Object.freeze({ dialect: 'coherent-cache', url: '' });
  namespace: string | undefined;
  /**
   * Keeps `set` from caching a value that was loaded before a write made it stale. Undefined if another service owns
   * the data, because that service's version numbers already reveal stale values.
   */
  readonly loads: OwnDataLoads | undefined;

  constructor(
    private readonly cache: CoherentCache,
    private readonly options: CoherentKeyvOptions = {},
  ) {
    this.loads = cache.runtime.config.subscription === undefined ? new OwnDataLoads(cache) : undefined;
  }

  async get<Value>(key: string): Promise<Value | undefined> {
    const envelope = this.read(key);
    if (envelope === undefined && isEntryKeyText(key)) this.loads?.missed(key);
    return envelope as Value | undefined;
  }

  async has(key: string): Promise<boolean> {
    return this.read(key) !== undefined;
  }

  /**
   * @throws UnusableCacheKeyError if the key is not a valid key of one entry.
   * @throws UnversionedValueError if another service owns the data and the value has no version.
   */
  async set(key: string, envelope: KeyvEnvelope, ttlMs?: number): Promise<boolean> {
    const { state, scheduler, counters, advice } = this.cache.runtime;
    if (!isEntryKeyText(key)) throw new UnusableCacheKeyError(key, true);
    if (this.isInWrite) return this.delete(key).then(() => false);
    try {
      const result = toResult(this.cache.runtime, key, loadedFrom(envelope.value), {
        keep: { ttlMs, scope: this.options.scope },
      });
      const store = () => offer(state, key, result, scheduler.now()) === 'stored';
      return this.loads === undefined ? store() : await this.loads.set(key, result.groups ?? [], store);
    } catch (error) {
      if (error instanceof UnversionedValueError) counters.unversionedSetsRefused += 1;
      if (!(error instanceof UncopyableError)) throw error;
      advice.uncopyable(key, error);
      // The value cannot be copied, so it is not cached. Remove the old entry, which it may have been meant to replace.
      const remove = (): false => {
        forget(state, key);
        return false;
      };
      return this.loads === undefined ? remove() : this.loads.set(key, [], remove);
    }
  }

  async delete(key: string): Promise<boolean> {
    if (isCacheKey(key)) this.loads?.removed(key);
    const wasHeld = isCacheKey(key) && this.cache.invalidate(key) === 'dropped';
    await this.cache.acknowledged();
    return wasHeld;
  }

  async clear(): Promise<void> {
    this.cache.clear();
    await this.cache.acknowledged();
  }

  /** Yields the entries that `get` would return, starting with the least recently used. */
  async *entries(): AsyncGenerator<[CacheKey, KeyvEnvelope], void> {
    for (const key of this.cache.stats().keys) {
      const envelope = this.envelopeOf(key);
      if (envelope !== undefined) yield [key, envelope];
    }
  }

  /** Keyv subscribes to a store's error events. This store emits none, so the method does nothing. */
  on(): this {
    return this;
  }

  private get isInWrite(): boolean {
    return currentWrite(this.cache.runtime) !== undefined;
  }

  private read(key: string): KeyvEnvelope | undefined {
    const { state, scheduler } = this.cache.runtime;
    if (this.isInWrite || !isCacheKey(key) || serveHeld(state, key, scheduler.now()) === undefined) return undefined;
    return this.envelopeOf(key);
  }

  private envelopeOf(key: CacheKey): KeyvEnvelope | undefined {
    const { held, freshForMs, wouldServe, database } = this.cache.explain(
      key,
      currentLoad()?.minimumFor(this.cache.runtime, undefined),
    );
    if (held !== 'value' || wouldServe !== 'hit' || (database?.tables.length ?? 0) > 0) return undefined;
    return { value: this.cache.get(key), expires: Date.now() + (freshForMs ?? 0) };
  }
}

function isEntryKeyText(key: string): key is CacheKey {
  return isCacheKey(key) && isEntryKey(key);
}
