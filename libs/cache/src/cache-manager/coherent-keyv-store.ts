import { isCacheKey, isEntryKey, nameOf, type CacheKey } from '../core/cache-key.js';
import { slotsOf } from '../core/cache-state.js';
import { variantsOf } from '../core/held-variants.js';
import { listedKeyOf, storedKeyOfBridge } from '../core/stored-key.js';
import type { KeyvEnvelope } from '../integrations/keyv-store.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { currentWrite } from '../serving/call-context.js';
import { hitUnder, readDirectly, removeWithheld, type Found } from '../serving/direct-read.js';
import { versioned } from '../serving/loaded.js';
import { beginNestedRead } from '../serving/nested-reads.js';
import type { Payload } from '../serving/response/payload.js';
import { entryKeyOf } from './entry-key.js';
import { NewValue } from './new-value.js';
import { OwnDataLoads } from './own-data-loads.js';
import type { Read } from './reads-in-context.js';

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
 * Adapts the cache to Keyv's store interface, so that code that injects `CACHE_MANAGER` uses the same entries under the
 * same rules. `coherentCacheManagerOptions` describes them.
 */
export class CoherentKeyvStore {
  readonly opts = Object.freeze({ dialect: 'coherent-cache', url: '' });
  namespace: string | undefined;
  /**
   * Keeps `set` from caching a value that was loaded before a write made it stale. Undefined if another service owns
   * the data, because that service's version numbers already reveal stale values.
   */
  readonly loads: OwnDataLoads | undefined;
  private isInWrap = false;

  constructor(
    private readonly cache: CoherentCache,
    private readonly options: CoherentKeyvOptions = {},
  ) {
    this.loads = cache.runtime.config.subscription === undefined ? OwnDataLoads.of(cache.runtime) : undefined;
  }

  async get<Value>(name: string): Promise<Value | undefined> {
    const key = entryKeyOf(name);
    const { isInWrap, loads } = this;
    const startedMs = this.cache.runtime.scheduler.now();
    let reserved: Read | undefined;
    for (;;) {
      const envelope = this.read(key, { isInWrap });
      if (envelope !== undefined) return envelope as Value;
      const pause = loads?.contended.pauseFor(key, startedMs);
      if (pause === undefined) return void loads?.missed(key, reserved);
      reserved ??= loads?.reserve(key);
      await pause;
    }
  }

  /** @internal Runs Keyv's `get`, which calls this store synchronously, on behalf of cache-manager's `wrap`. */
  forWrap<Entry extends object>(name: string, get: () => Promise<Entry | undefined>): Promise<Entry | undefined> {
    this.isInWrap = true;
    try {
      return this.loads?.watchRefresh(entryKeyOf(name), get) ?? get();
    } finally {
      this.isInWrap = false;
    }
  }

  async has(name: string): Promise<boolean> {
    return this.read(entryKeyOf(name)) !== undefined;
  }

  /** @throws UnversionedValueError if another service owns the data and the value has no version. */
  async set(name: string, envelope: KeyvEnvelope, ttlMs?: number): Promise<boolean> {
    const { runtime } = this.cache;
    const key = entryKeyOf(name);
    if (currentWrite(runtime) !== undefined) return this.remove([key]).then(() => false);
    const value = new NewValue(runtime, key, envelope.value, { ttlMs, scope: this.options.scope });
    if (value.payload !== undefined) originalKeys.set(value.payload, name);
    if (this.loads !== undefined) return this.loads.set(value);
    value.dropOtherCopies();
    return value.store();
  }

  async delete(name: string): Promise<boolean> {
    const namesSeveral = isCacheKey(name) && !isEntryKey(name);
    return this.remove(namesSeveral ? [entryKeyOf(name), name] : [entryKeyOf(name)]);
  }

  async clear(): Promise<void> {
    this.cache.clear();
    await this.cache.acknowledged();
  }

  /** Yields the fresh shared entries, starting with the least recently used. */
  async *entries(): AsyncGenerator<[CacheKey, KeyvEnvelope], void> {
    const { runtime } = this.cache;
    if (runtime.instances !== undefined) runtime.advice.localIterator();
    for (const [key] of [...runtime.state.values.entries()]) {
      const entry = hitUnder(runtime, key)?.entry;
      if (entry?.kind !== 'value') continue;
      beginNestedRead(runtime, key)?.(entry);
      yield [
        (originalKeys.get(entry.value) ?? listedKeyOf(key)) as CacheKey,
        this.envelopeOf(entry, entry.value.value),
      ];
    }
  }

  /** Keyv subscribes to a store's error events. This store emits none, so the method does nothing. */
  on(): this {
    return this;
  }

  private async remove(keys: readonly CacheKey[]): Promise<boolean> {
    const outcomes = keys.map((key) => this.cache.invalidate(key));
    for (const key of keys) this.loads?.removed(key);
    await this.cache.acknowledged();
    return outcomes.includes('dropped');
  }

  private read(key: CacheKey, { isInWrap = false } = {}): KeyvEnvelope | undefined {
    const { runtime } = this.cache;
    const stored = storedKeyOfBridge(key);
    const found = readDirectly(runtime, stored, { isShared: isInWrap });
    if (found?.entry.kind !== 'value') {
      const withheld = variantsOf(runtime.state.heldVariants, key).filter((each) => each !== stored);
      removeWithheld(runtime, withheld);
      return undefined;
    }
    const {
      value: { value },
      version,
      groups,
    } = found.entry;
    slotsOf(runtime.state, found.entry).touch(found.key);
    // On a miss, `wrap` returns the `versioned(…)` result of the load function, so a hit must have that form too.
    const isVersioned = isInWrap && this.loads === undefined;
    return this.envelopeOf(
      found.entry,
      isVersioned ? versioned(value, version, groups.length === 0 ? {} : { groups: groups.map(nameOf) }) : value,
    );
  }

  private envelopeOf({ freshUntil }: Found['entry'], value: unknown): KeyvEnvelope {
    return { value, expires: Date.now() + Math.max(0, freshUntil - this.cache.runtime.scheduler.now()) };
  }
}
