import { isCacheKey, isEntryKey, type CacheKey } from '../core/cache-key.js';
import { forget, offer, serveHeld } from '../core/coherent-cache.js';
import { UnusableCacheKeyError } from '../protocol/unusable-key-error.js';
import { UnversionedValueError } from '../serving/cache-errors.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { currentLoad, currentWrite } from '../serving/call-context.js';
import { UncopyableError } from '../serving/kept/copy.js';
import { toResult } from '../serving/load-result.js';
import { loadedFrom } from '../serving/loaded.js';
import { OwnDataLoads } from './own-data-loads.js';

/** Keyv's envelope of a stored value; `expires` is milliseconds of the wall clock. */
interface KeyvEnvelope {
  readonly value: unknown;
  readonly expires?: number;
}

export interface CoherentKeyvOptions {
  /**
   * Which slots `set` uses. `private`: the `privateCapacity` slots, so that these values never evict the cached
   * responses of shared routes. `get` finds a value in either. Default `shared`.
   */
  readonly scope?: 'shared' | 'private';
}

/**
 * The coherent cache as a Keyv store: the same entries under the same rules, for whoever injects `CACHE_MANAGER`.
 * - `get` answers only what a request would be answered from the cache, and counts as a use.
 * - `set` keeps values of the process's own data as they are, and `versioned(…)` ones of another service's data that are
 *   new enough; older ones are left out, which is a race and no mistake. It
 *   throws for what could never be stored: another service's value without a version (nobody could tell whether it is from before the
 *   last invalidation), and a key that is none of this cache.
 * - `set` leaves out a value of the process's own data if its key was invalidated since the `get` that preceded its load.
 * - Inside a write, `get` misses. There, and for a value that cannot be copied, `set` only removes the entry.
 * - `delete` and `clear` also keep loads that are under way from storing, and wait for the other instances.
 * - A ttl given to `set` counts up to the cache's `maxTtlMs`.
 */
export class CoherentKeyvStore {
  readonly opts = Object.freeze({ dialect: 'coherent-cache', url: '' });
  namespace: string | undefined;
  /** Undefined where another service owns the data: its versions show how old a value is. */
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

  /** @throws UnusableCacheKeyError, UnversionedValueError */
  async set(key: string, envelope: KeyvEnvelope, ttlMs?: number): Promise<boolean> {
    const { state, scheduler, counters, config, advice } = this.cache.runtime;
    if (!isEntryKeyText(key)) throw new UnusableCacheKeyError(key, true);
    if (this.isInWrite) return this.delete(key).then(() => false);
    try {
      const result = toResult(config, key, loadedFrom(envelope.value), { keep: { ttlMs, scope: this.options.scope } });
      const store = () => offer(state, key, result, scheduler.now()) === 'stored';
      return this.loads === undefined ? store() : await this.loads.set(key, result.groups ?? [], store);
    } catch (error) {
      if (error instanceof UnversionedValueError) counters.unversionedSetsRefused += 1;
      if (!(error instanceof UncopyableError)) throw error;
      advice.uncopyable(key, error);
      // The caller may have meant to replace the entry, so the entry must not outlast the call.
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

  /** Least recently used first. */
  async *entries(): AsyncGenerator<[CacheKey, KeyvEnvelope], void> {
    for (const key of this.cache.stats().keys) {
      const envelope = this.envelopeOf(key);
      if (envelope !== undefined) yield [key, envelope];
    }
  }

  /** Nothing to listen to: no operation of this store fails. */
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
