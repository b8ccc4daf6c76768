import { isCacheKey, isEntryKey, nameOf, type CacheKey } from '../core/cache-key.js';
import { slotsOf, type Entry } from '../core/cache-state.js';
import { forget, offer } from '../core/coherent-cache.js';
import { listedKeyOf, storedKeyOfBridge } from '../core/stored-key.js';
import type { KeyvEnvelope, KeyvStore } from '../integrations/keyv.js';
import { UnversionedValueError } from '../serving/cache-errors.js';
import { currentLoad } from '../serving/call-context.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { hitUnder, readDirectly } from '../serving/direct-read.js';
import { toResult } from '../serving/load-result.js';
import { loadedFrom, versioned } from '../serving/loaded.js';
import { beginNestedRead } from '../serving/nested-reads.js';
import { UncopyableError } from '../serving/response/copy.js';
import type { Payload } from '../serving/response/payload.js';
import { entryKeyOf } from './entry-key.js';

/** The application's key for each value from `set`, which the iterator lists. */
const originalKeys = new WeakMap<Payload, string>();

/** The options of `coherentCacheManagerOptions` and `createCoherentKeyv`. */
export interface CoherentKeyvOptions {
  /**
   * The capacity that values from `set` count against. With `private`, they count against `privateCapacity`, so they
   * never evict the cached responses of shared routes. `get` finds a value in either scope. The default is `shared`.
   */
  readonly scope?: 'shared' | 'private';
}

/**
 * Adapts the cache to Keyv, so that code that injects `CACHE_MANAGER` uses the same entries under the same rules.
 * `coherentCacheManagerOptions` describes them.
 */
export class CoherentKeyvStore implements KeyvStore {
  constructor(
    private readonly cache: CoherentCache,
    private readonly options: CoherentKeyvOptions = {},
  ) {}

  async get(name: string): Promise<KeyvEnvelope | undefined> {
    const entry = this.read(name);
    return entry && this.envelopeOf(entry, entry.value.value);
  }

  /** Like `get`, but the value has the form in which it was passed to `set`. */
  async getVersioned(name: string): Promise<KeyvEnvelope | undefined> {
    const entry = this.read(name);
    if (entry === undefined) return undefined;
    const details = entry.groups.length === 0 ? {} : { groups: entry.groups.map(nameOf) };
    return this.envelopeOf(entry, versioned(entry.value.value, entry.version, details));
  }

  /** @throws UnversionedValueError if the value has no version. */
  async set(name: string, envelope: KeyvEnvelope, ttlMs?: number): Promise<boolean> {
    const { runtime } = this.cache;
    const key = entryKeyOf(name);
    const stored = storedKeyOfBridge(key);
    const loaded = loadedFrom(envelope.value);
    const load = currentLoad();
    try {
      // Outside a load, the value may be the result of a write whose invalidation has not arrived yet.
      if (load === undefined) forget(runtime.state, key, runtime.mode.versionOf(stored, loaded));
      const result = toResult(runtime, stored, loaded, { keep: { ttlMs, scope: this.options.scope } });
      if (result.kind === 'value') originalKeys.set(result.value, name);
      load?.add(result.groups ?? []);
      return offer(runtime.state, stored, result, runtime.scheduler.now()) === 'stored';
    } catch (error) {
      if (error instanceof UnversionedValueError) runtime.counters.unversionedSetsRefused += 1;
      if (!(error instanceof UncopyableError)) throw error;
      runtime.advice.uncopyable(key, error);
      return false;
    }
  }

  async delete(name: string): Promise<boolean> {
    const namesSeveral = isCacheKey(name) && !isEntryKey(name);
    const keys = namesSeveral ? [entryKeyOf(name), name] : [entryKeyOf(name)];
    return keys.map((key) => this.cache.invalidate(key)).includes('dropped');
  }

  async clear(): Promise<void> {
    this.cache.clear();
  }

  /** Yields the fresh shared entries, starting with the least recently used. */
  async *entries(): AsyncGenerator<[CacheKey, KeyvEnvelope], void> {
    const { runtime } = this.cache;
    for (const [key] of [...runtime.state.values.entries()]) {
      const entry = hitUnder(runtime, key);
      if (entry?.kind !== 'value') continue;
      beginNestedRead(runtime, key)?.(entry);
      yield [
        (originalKeys.get(entry.value) ?? listedKeyOf(key)) as CacheKey,
        this.envelopeOf(entry, entry.value.value),
      ];
    }
  }

  private read(name: string): Extract<Entry<Payload>, { kind: 'value' }> | undefined {
    const { runtime } = this.cache;
    const key = storedKeyOfBridge(entryKeyOf(name));
    const entry = readDirectly(runtime, key);
    if (entry?.kind !== 'value') return undefined;
    slotsOf(runtime.state, entry).touch(key);
    return entry;
  }

  private envelopeOf({ freshUntil }: Entry<Payload>, value: unknown): KeyvEnvelope {
    return { value, expires: Date.now() + Math.max(0, freshUntil - this.cache.runtime.scheduler.now()) };
  }
}
