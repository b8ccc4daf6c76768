import { Injectable } from '@nestjs/common';

import { baseOf, canonicalKey, isCacheKey, type CacheKey } from '../core/cache-key.js';
import { flush, forecast } from '../core/cache-session.js';
import { heldUnder, type Entry } from '../core/cache-state.js';
import { forget, invalidate, type InvalidateOutcome } from '../core/coherent-cache.js';
import { leaseInForce, remainingMs, sessionOf } from '../core/lease.js';
import type { Version } from '../core/version.js';
import { UnusableCacheKeyError } from '../protocol/unusable-key-error.js';
import { ForeignDataError } from './cache-errors.js';
import type { CacheExplanation, CacheStats } from './cache-report.js';
import type { CacheRuntime } from './cache-runtime.js';
import { currentLoad, currentWrite, runWrite } from './call-context.js';
import { explain } from './explain.js';
import { sourceOf } from './invalidation-tally.js';
import { AnswerForOne } from './kept/answer-for-one.js';
import type { Payload } from './kept/payload.js';
import { loadedFrom, type Unwrapped } from './loaded.js';
import { everything } from './other-instances.js';
import { ReadThrough, type Load, type LookUp, type Served } from './read-through.js';

/**
 * A cache that is told of every change: by the service that owns the data, or by the application itself when the data is
 * its own (`mutate`, `invalidate`).
 *
 * Promise: once an invalidation has been acknowledged (`invalidate` has returned, or the lease has run out), nobody who
 * asks from then on is given anything that was read before that change.
 * Not promised: that something is cached at all. Without a lease from another owner every request goes there.
 */
@Injectable()
export class CoherentCache {
  private readonly readThrough: ReadThrough;

  /** @param runtime What the package's own parts share; not for applications. */
  constructor(readonly runtime: CacheRuntime) {
    this.readThrough = new ReadThrough(runtime);
  }

  /**
   * The value under the key, from the cache or from `load`; `undefined` when the owner has none. Concurrent calls share
   * one load. `load` may run up to four times when it is overtaken by invalidations. Everybody gets a copy.
   * Inside `mutate`, or inside a transaction that has written to a followed database, it only calls `load`: the result may be uncommitted, so it is neither stored nor shared.
   * @throws what `load` throws (never cached), FillTimeoutError, CacheOverloadedError, UnversionedValueError, UnusableGroupsError
   */
  async fetch<T>(name: string, load: Load<T>, how: LookUp = {}): Promise<T | undefined> {
    const key = name as CacheKey;
    usableKey(baseOf(key));
    try {
      const { entry } = await this.readThrough.lookUp(key, load, how);
      return valueOf<T>(entry);
    } catch (error) {
      if (!(error instanceof AnswerForOne)) throw error;
      if (error.request === load) return error.result as T;
      // It had joined a load whose result was for another caller alone.
      const own = await load(new AbortController().signal);
      return own.absent === true ? undefined : own.value;
    }
  }

  /**
   * `fetch` for a function that returns the bare value: the same comes back on a miss and on a hit. Where another service
   * owns the data, the function returns `versioned(…)` or `absent(…)`, and what comes back is the value in it.
   */
  async wrap<T>(key: string, load: (signal: AbortSignal) => T | Promise<T>, how: LookUp = {}): Promise<Unwrapped<T>> {
    return (await this.fetch(key, async (signal) => loadedFrom(await load(signal)), how)) as Unwrapped<T>;
  }

  /**
   * Changes the process's own data, and ends what is held under the keys. `change` returns when the change is committed and
   * visible to readers. When this resolves, nobody who asks from then on is given anything from before it. The keys are
   * invalidated also when `change` fails, because part of it may have happened. With `acrossInstances` that holds on
   * all instances. For a change inside another, it holds when the outermost one resolves.
   * @throws what `change` throws, UnusableCacheKeyError and ForeignDataError before anything was changed; across instances
   * ChangeRefusedError before the change, and ChangeUnacknowledgedError after it
   */
  async mutate<T>(keys: string | readonly string[], change: () => T | Promise<T>): Promise<T> {
    const { subscription } = this.runtime.config;
    if (subscription !== undefined) throw new ForeignDataError(subscription.origin.receiver);
    const changed = (typeof keys === 'string' ? [keys] : [...keys]).map(usableKey);
    const { runtime } = this;
    for (const key of changed) runtime.advice.written(key);
    const invalidated = new Set(changed);
    const write = (): Promise<T> => runWrite({ runtime, keys: invalidated }, change);
    runtime.writesInFlight += 1;
    try {
      return await (runtime.instances === undefined ? write() : runtime.instances.mutate(changed, write));
    } finally {
      runtime.writesInFlight -= 1;
      for (const key of runtime.instances === undefined ? invalidated : [])
        if (key === everything) this.clear();
        else this.invalidate(key);
    }
  }

  /**
   * Adds groups to the entry that the calling handler or `wrap` function is loading. Invalidating one of them, with
   * `cacheGroup(name)`, removes the entry. Outside a load it does nothing, so services can always call it.
   */
  dependsOn(...groups: readonly string[]): void {
    currentLoad()?.groups.push(...groups);
  }

  /** `fetch` with how it was served; synchronous on a hit. For interceptors. */
  lookUp(key: CacheKey, load: Load<unknown>, how: LookUp = {}): Served | Promise<Served> {
    return this.readThrough.lookUp(key, load, how);
  }

  /**
   * The value under the key if a request would be served it from the cache now. Loads nothing, leaves the recency alone.
   * It never returns an entry that depends on a followed database, because it cannot wait for a poll. Use `wrap` for those.
   */
  get<T>(key: CacheKey): T | undefined {
    const { state, scheduler } = this.runtime;
    if (currentWrite(this.runtime) !== undefined) return undefined;
    const load = currentLoad();
    if (forecast(state, key, scheduler.now(), load?.minimumFor(this.runtime, undefined)).wouldServe !== 'hit')
      return undefined;
    const entry = heldUnder(state, key);
    if (entry === undefined || this.runtime.database?.follows(entry) === true) return undefined;
    load?.read(this.runtime, entry);
    return valueOf<T>(entry);
  }

  /**
   * Applies the owner's news that the key (or every key of a `wholeCollection`, every entry of a `cacheGroup`) changed at `version`.
   * Without a version, and always in the process that owns the data: removes what is held and keeps loads under way from
   * storing, whatever they bring. Other instances are told in the background: see `acknowledged`.
   * @throws UnusableCacheKeyError
   */
  invalidate(given: string, version?: Version): InvalidateOutcome['applied'] {
    const { state, invalidations, config } = this.runtime;
    const key = usableKey(given);
    // The enclosing write may be a transaction that commits later, so the key is invalidated again then.
    currentWrite(this.runtime)?.keys.add(key);
    if (version === undefined || config.subscription === undefined) {
      const applied = forget(state, key) ? 'dropped' : 'unchanged';
      invalidations.add('manual', applied);
      this.runtime.awaitedSets?.overtake(key);
      this.runtime.instances?.dropped(key);
      return applied;
    }
    const { applied } = invalidate(state, key, version);
    invalidations.add(sourceOf(key), applied);
    return applied;
  }

  /** Forgets everything, and keeps loads under way from storing. */
  clear(): void {
    flush(this.runtime.state);
    currentWrite(this.runtime)?.keys.add(everything);
    this.runtime.counters.flushesByHand += 1;
    this.runtime.awaitedSets?.overtake(everything);
    this.runtime.instances?.dropped(everything);
  }

  /**
   * Resolves when every `invalidate` and `clear` so far holds on all instances; without `acrossInstances`, at once.
   * @throws ChangeUnacknowledgedError
   */
  async acknowledged(): Promise<void> {
    await this.runtime.instances?.acknowledged();
  }

  stats(): CacheStats {
    const { config, state, counters, scheduler } = this.runtime;
    const now = scheduler.now();
    return {
      ...counters,
      name: config.name,
      capacity: config.capacity,
      keys: [...state.values.entries()].map(([key]) => key),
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

  /** Why a request for the key would be answered the way it would be, now, and what became of those before. Changes nothing. */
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
