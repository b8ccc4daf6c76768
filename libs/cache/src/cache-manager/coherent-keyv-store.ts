import { isCacheKey, isEntryKey, type CacheKey } from '../core/cache-key.js';
import { heldUnder } from '../core/cache-state.js';
import { forget, offer, serveHeld } from '../core/coherent-cache.js';
import { agreedKey } from '../serving/agreed-entry.js';
import { UnversionedValueError } from '../serving/cache-errors.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { currentLoad, currentWrite, isLoading } from '../serving/call-context.js';
import { UncopyableError } from '../serving/response/copy.js';
import { toResult } from '../serving/load-result.js';
import { loadedFrom } from '../serving/loaded.js';
import type { Payload } from '../serving/response/payload.js';
import { entryKeyOf } from './entry-key.js';
import { OwnDataLoads } from './own-data-loads.js';

/** The application's key for each value whose key had to be encoded, which the iterator lists. */
const originalKeys = new WeakMap<Payload, string>();

/** The object in which Keyv wraps a stored value. `expires` is a wall-clock timestamp in ms. */
export interface KeyvEnvelope {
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
 * - `set` removes the key's variants, so that a route with that key loads again.
 * - `set` throws for another service's value without a version, which might predate the last invalidation.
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

  async get<Value>(name: string): Promise<Value | undefined> {
    const key = entryKeyOf(name);
    const envelope = this.read(key);
    if (envelope === undefined) this.loads?.missed(key);
    return envelope as Value | undefined;
  }

  async has(key: string): Promise<boolean> {
    return this.read(entryKeyOf(key)) !== undefined;
  }

  /** @throws UnversionedValueError if another service owns the data and the value has no version. */
  async set(name: string, envelope: KeyvEnvelope, ttlMs?: number): Promise<boolean> {
    const { state, scheduler, counters, advice } = this.cache.runtime;
    const key = entryKeyOf(name);
    if (this.isInWrite) return this.remove([key]).then(() => false);
    try {
      const result = toResult(this.cache.runtime, key, loadedFrom(envelope.value), {
        keep: { ttlMs, scope: this.options.scope },
      });
      if (key !== name && result.kind === 'value') originalKeys.set(result.value, name);
      const store = (): boolean => {
        // A handler that stores under its own route's key is loading, and would otherwise never be cached.
        if (!isLoading(this.cache.runtime, key)) forget(state, key, result.version);
        return offer(state, key, result, scheduler.now()) === 'stored';
      };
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

  async delete(name: string): Promise<boolean> {
    const namesSeveral = isCacheKey(name) && !isEntryKey(name);
    return this.remove(namesSeveral ? [entryKeyOf(name), name] : [entryKeyOf(name)]);
  }

  async clear(): Promise<void> {
    this.cache.clear();
    await this.cache.acknowledged();
  }

  /** Yields the entries that `get` would return, starting with the least recently used. */
  async *entries(): AsyncGenerator<[CacheKey, KeyvEnvelope], void> {
    const { runtime } = this.cache;
    for (const key of this.cache.stats().keys) {
      const entry = heldUnder(runtime.state, key);
      const envelope = this.envelopeOf(key);
      if (envelope === undefined || entry?.kind !== 'value') continue;
      yield [(originalKeys.get(entry.value) ?? key) as CacheKey, envelope];
    }
  }

  /** Keyv subscribes to a store's error events. This store emits none, so the method does nothing. */
  on(): this {
    return this;
  }

  private get isInWrite(): boolean {
    return currentWrite(this.cache.runtime) !== undefined;
  }

  private async remove(keys: readonly CacheKey[]): Promise<boolean> {
    for (const key of keys) this.loads?.removed(key);
    const outcomes = keys.map((key) => this.cache.invalidate(key));
    await this.cache.acknowledged();
    return outcomes.includes('dropped');
  }

  private read(key: CacheKey): KeyvEnvelope | undefined {
    const { state, scheduler } = this.cache.runtime;
    const found = agreedKey(this.cache.runtime, key);
    if (this.isInWrite || serveHeld(state, found, scheduler.now()) === undefined) return undefined;
    return this.envelopeOf(found);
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
