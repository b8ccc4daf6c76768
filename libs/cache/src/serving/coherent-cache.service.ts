import { Injectable } from '@nestjs/common';

import { baseOf, canonicalKey, isCacheKey, type CacheKey } from '../core/cache-key.js';
import type { Entry } from '../core/cache-state.js';
import { invalidate, type InvalidateOutcome } from '../core/coherent-cache.js';
import { leaseInForce, remainingMs, sessionOf } from '../core/lease.js';
import { listedKeyOf, storedKeyOf, type StoredKey } from '../core/stored-key.js';
import type { Version } from '../core/version.js';
import { UnusableCacheKeyError } from '../protocol/unusable-key-error.js';
import type { CacheExplanation, CacheStats } from './cache-report.js';
import type { CacheRuntime } from './cache-runtime.js';
import { currentLoad, enclosingWrite, runIn } from './call-context.js';
import { readDirectly } from './direct-read.js';
import { dropEverywhere } from './drop-key.js';
import { explain } from './explain.js';
import { everything } from './group-keys.js';
import { sourceOf } from './invalidation-tally.js';
import { UnshareableResponse } from './response/unshareable-response.js';
import type { Payload } from './response/payload.js';
import { loadedFrom, type Unwrapped } from './loaded.js';
import { ReadThrough, type Load, type LookUp, type Served } from './read-through.js';

/**
 * An in-memory cache that does not serve data from before an acknowledged write. Inject it to cache values with `wrap`,
 * and to invalidate them with `mutate`. {@link CoherentCacheModule} provides it.
 *
 * The cache must be notified of every write. For its own data, the application does that with `mutate` or `invalidate`,
 * or lets the cache follow a database. If another service owns the data, that service sends the invalidations.
 *
 * Once an invalidation has been acknowledged, no later read returns a value that was loaded before the write. An
 * invalidation counts as acknowledged when `invalidate` has returned in this process, or when this cache's lease has
 * expired.
 *
 * A hit is never guaranteed. For example, a cache that needs a lease from an owner or a leader serves no hits while it
 * has none.
 *
 * @example
 * ```ts
 * const toy = await cache.wrap(`toys/${name}`, () => toys.find(name));
 *
 * await cache.mutate(`toys/${name}`, () => toys.setPrice(name, 12));
 * ```
 */
@Injectable()
export class CoherentCache {
  private readonly readThrough: ReadThrough;

  /**
   * @param runtime - The state that the package's components share. It is not meant for applications.
   * @internal
   */
  constructor(readonly runtime: CacheRuntime) {
    this.readThrough = new ReadThrough(runtime);
  }

  /**
   * Returns the cached value of a key, or calls `load` and stores its result. Unlike with {@link CoherentCache.wrap},
   * `load` returns a result object: see {@link Load}.
   *
   * Concurrent calls for the same key share one load, and each caller receives its own copy of the value. If the key is
   * invalidated while it is loading, `load` may run up to four times.
   *
   * Inside `mutate`, or inside a transaction that has written to a followed database, this method only calls `load`.
   * The result may be uncommitted, so it is neither stored nor shared. See {@link CoherentCache.mutate} for the rest of
   * a request that has called it.
   *
   * A value with private fields, or with its own accessors, functions or event emitters, cannot be copied. It is
   * neither stored nor shared, and the cache logs one warning per collection.
   *
   * @param name - The key, in the form `collection/name`.
   * @param load - Loads the value on a miss. If it throws, this method rejects with that error, which is never cached.
   * A call that has shared another's load receives a copy of the error.
   * @param how - Options such as `keep: { ttlMs }` and `groups`.
   * @returns The value, or `undefined` if the load reported that there is none.
   * @throws {@link UnusableCacheKeyError} if the key is invalid.
   * @throws {@link FillTimeoutError} if `fillTimeoutMs` is set and the load takes longer.
   * @throws {@link CacheOverloadedError} if `fillsInFlightMax` is set and has been reached. A call is exempt
   * while the cache cannot reach its database, or has suspended the caching of the key's collection.
   * @throws {@link UnversionedValueError} if another service owns the data and the result has no version.
   * @throws {@link UnusableGroupsError} if a group name is not a string.
   */
  async fetch<T>(name: string, load: Load<T>, how: LookUp = {}): Promise<T | undefined> {
    const key = name as CacheKey;
    usableKey(baseOf(key));
    try {
      const { entry } = await this.readThrough.lookUp(storedKeyOf(key), load, how);
      return valueOf<T>(entry);
    } catch (error) {
      if (!(error instanceof UnshareableResponse)) throw error;
      if (error.request === load) return error.result as T;
      // This call shared another caller's load, but that result cannot be shared. It therefore runs its own load.
      const own = await load(new AbortController().signal);
      return own.absent === true ? undefined : own.value;
    }
  }

  /**
   * Returns the cached value of a key, or calls `load` and stores its result. The caller receives the same value on a
   * miss as on a hit.
   *
   * `load` returns the plain value. If another service owns the data, it must return the result of {@link versioned} or
   * {@link absent} instead, and this method returns the value inside, or `undefined` for an absence. In all other
   * respects, including the errors, this method behaves like {@link CoherentCache.fetch}.
   *
   * The entry of a route or of an outer `wrap` expires no later than the entries that its load has read, unless it has
   * its own `ttlMs`.
   *
   * If the cache follows PostgreSQL, the result reflects every transaction that committed before the call, and these
   * rules apply:
   *
   * - The entry depends on the tables that `load` reads. It also depends on those that its HTTP request has read so
   *   far, because `load` may use those rows, for example through an identity map. Pass `tables` to name such tables
   *   yourself, or `tables: []` if the queries of `load` are all that it uses.
   * - Outside an HTTP request, as in a job, earlier reads are not known. The call can then be a hit, but its own result
   *   is neither stored nor shared unless you pass `tables: []`.
   * - `load` may use a DataLoader. A batch runs its query for only one caller, so without `tables` the entry may depend
   *   on all watched tables.
   * - Inside a transaction that has written, this method only calls `load`. Outside HTTP requests, all callers bypass
   *   the cache while any of them has such a transaction open.
   * - Inside a transaction that has only read, the result may be newer than the transaction's snapshot.
   *
   * @param key - The key, in the form `collection/name`.
   * @param load - Loads the value on a miss. If `fillTimeoutMs` is set, its signal is aborted after that time.
   * @param how - Options such as `keep: { ttlMs }` and `groups`.
   *
   * @example
   * ```ts
   * const maker = await cache.wrap(`makers/${id}`, () => makers.find(id), { keep: { ttlMs: 10_000 } });
   * ```
   */
  async wrap<T>(key: string, load: (signal: AbortSignal) => T | Promise<T>, how: LookUp = {}): Promise<Unwrapped<T>> {
    return (await this.fetch(key, async (signal) => loadedFrom(await load(signal)), how)) as Unwrapped<T>;
  }

  /**
   * Runs a write to the application's own data, and then invalidates the keys.
   *
   * Once this method resolves, no later read of those keys returns data from before the write. With
   * `acrossInstances()`, this guarantee covers all instances. The keys of a nested call are invalidated again when the
   * outermost call ends, because that may be a transaction. Only the outermost call throws `ChangeUnacknowledgedError`.
   *
   * With the option `instances`, a request other than GET or HEAD invalidates its keys again when the application
   * writes its response. This also applies to `invalidate` and `clear`. Other instances are notified of that in the
   * background. From its first invalidation, the request's loads are neither stored nor shared.
   *
   * If `change` throws, the keys are still invalidated, because part of the write may have happened. This method then
   * rejects with that error.
   *
   * A call counts as nested if it runs in the async context of another. The cache logs one warning if a key names a
   * collection that no route caches and in which nothing has been cached, because the key is probably misspelled.
   *
   * @param keys - One key or a list of keys. A key may also be the result of {@link wholeCollection} or
   * {@link cacheGroup}.
   * @param change - Performs the write. It must not return before the write is committed and visible to readers.
   * @returns The result of `change`.
   * @throws {@link UnusableCacheKeyError} if a key is invalid. `change` has not run.
   * @throws {@link ForeignDataError} if another service owns the data. `change` has not run.
   * @throws `ChangeRefusedError` with `acrossInstances()`, if no leader was reachable before the write. `change` has
   * not run.
   * @throws `ChangeUnacknowledgedError` with `acrossInstances()`, if no leader was reachable after the write. The write
   * was made.
   *
   * @example
   * ```ts
   * await cache.mutate([`toys/${name}`, 'toys/index'], () => toys.setPrice(name, price));
   * ```
   */
  async mutate<T>(keys: string | readonly string[], change: () => T | Promise<T>): Promise<T> {
    this.runtime.mode.assertWritable();
    const changed = (typeof keys === 'string' ? [keys] : [...keys]).map(usableKey);
    const { runtime } = this;
    for (const key of changed) runtime.advice.written(key);
    const invalidated = new Set(changed);
    const write = (): Promise<T> =>
      runIn({ runtime, keys: invalidated }, change).finally(() => {
        const outer = enclosingWrite(runtime);
        for (const key of invalidated) outer?.keys.add(key);
      });
    runtime.writesInFlight += 1;
    try {
      return await runtime.mode.mutate(changed, write, () => {
        for (const key of invalidated) dropEverywhere(runtime, key);
      });
    } finally {
      runtime.writesInFlight -= 1;
    }
  }

  /**
   * Adds groups to the entry that the calling handler or `wrap` function is loading. Invalidating one of these groups,
   * with `cacheGroup(name)` as the key, removes the entry. Outside a load this method does nothing, so a service can
   * always call it.
   */
  dependsOn(...groups: readonly string[]): void {
    currentLoad()?.groups.push(...groups);
  }

  /**
   * Works like `fetch`, but returns the entry together with how it was served. A hit is returned synchronously if it
   * needs no database poll and no comparison with a fresh load. This method is meant for interceptors.
   */
  lookUp(key: CacheKey, load: Load<unknown>, how: LookUp = {}): Served | Promise<Served> {
    // Only `CacheInterceptor` sets `routeOptions`, and it passes the route's own variant.
    return this.readThrough.lookUp(how.routeOptions === undefined ? storedKeyOf(key) : (key as StoredKey), load, how);
  }

  /**
   * Returns the cached value if a request for the key would be a hit now, and otherwise `undefined`. This method never
   * loads, and does not change the eviction order. Inside `mutate`, it always returns `undefined`.
   *
   * It finds the values of `wrap` and `fetch`, but not the results of routes.
   *
   * It never returns an entry that depends on a followed database, because it cannot wait for a poll. Use `wrap` for
   * such entries.
   */
  get<T>(key: CacheKey): T | undefined {
    const entry = readDirectly(this.runtime, storedKeyOf(key));
    return entry && valueOf<T>(entry);
  }

  /**
   * Invalidates a key after a write that is already committed. The key may also be the result of
   * {@link wholeCollection} or {@link cacheGroup}.
   *
   * Without a version, this method removes the cached entries, and prevents loads in flight from storing their results.
   * With `acrossInstances()`, the other instances are notified in the background. Call
   * {@link CoherentCache.acknowledged} to wait for them.
   *
   * @param given - The key to invalidate.
   * @param version - The version at which the owning service changed the key. Only older entries are removed. The
   * version is ignored if the application owns the data itself.
   * @returns `dropped` if an entry was removed, `raised` if only the key's minimum version was raised, and otherwise
   * `unchanged`.
   * @throws {@link UnusableCacheKeyError} if the key is invalid.
   */
  invalidate(given: string, version?: Version): InvalidateOutcome['applied'] {
    const { state, invalidations, mode } = this.runtime;
    const key = usableKey(given);
    const changedAt = mode.comparable(version);
    if (changedAt === undefined) return dropEverywhere(this.runtime, key);
    const { applied } = invalidate(state, key, changedAt);
    invalidations.add(sourceOf(key), applied);
    return applied;
  }

  /** Removes all entries, and prevents loads in flight from storing their results. */
  clear(): void {
    dropEverywhere(this.runtime, everything);
  }

  /**
   * Resolves when all instances have applied every earlier `invalidate` and `clear`. Without `acrossInstances()`, it
   * resolves immediately.
   *
   * @throws `ChangeUnacknowledgedError` if the leader did not confirm the invalidations in time.
   */
  async acknowledged(): Promise<void> {
    await this.runtime.mode.acknowledged();
  }

  /** Returns the cache's counters, the keys of its shared entries, and the state of its lease. */
  stats(): CacheStats {
    const { config, state, counters, scheduler } = this.runtime;
    const now = scheduler.now();
    return {
      ...counters,
      name: config.name,
      capacity: config.capacity,
      keys: [...state.values.entries()].map(([key]) => listedKeyOf(key)),
      negativeEntries: state.absences.size,
      privateEntries: state.privates.size,
      fillsInFlight: state.fillsInFlight,
      bytes: state.bytes.shared + state.bytes.private,
      floors: state.floors.byKey.size,
      invalidations: this.runtime.invalidations.ofTheOwner,
      session: sessionOf(state.lease),
      epoch: state.lease.kind === 'held' ? state.lease.epoch : undefined,
      leaseInForce: leaseInForce(state.lease, now),
      leaseRemainingMs: remainingMs(state.lease, now),
    };
  }

  /**
   * Explains how a request for the key would be served now, and lists the outcomes of earlier requests. This method
   * does not change the cache.
   *
   * @param key - The key to explain.
   * @param minimum - The minimum version that the request would require.
   */
  explain(key: CacheKey, minimum?: Version): CacheExplanation {
    return explain(this.runtime, key, minimum);
  }
}

function usableKey(given: string): CacheKey {
  const key = typeof given === 'string' ? canonicalKey(given as CacheKey) : given;
  if (!isCacheKey(key)) throw new UnusableCacheKeyError(key, true);
  return key;
}

function valueOf<T>(entry: Entry<Payload>): T | undefined {
  return entry.kind === 'value' ? (entry.value.value as T) : undefined;
}
