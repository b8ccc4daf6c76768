import type { CacheKey } from '../core/cache-key.js';
import { forget } from '../core/coherent-cache.js';
import { leaseInForce } from '../core/lease.js';
import type { AwaitedSets } from '../serving/awaited-sets.js';
import { isLoading } from '../serving/call-context.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { latestRead, rememberRead } from './reads-in-context.js';

/**
 * Prevents `set` from storing a value that was loaded before a write. The application's own data has no versions, so a
 * value is assumed to be as old as the `get` that preceded its load.
 */
export class OwnDataLoads {
  private readonly sets: AwaitedSets;

  constructor(private readonly cache: CoherentCache) {
    this.sets = cache.runtime.awaitedSets;
  }

  /** Must be called synchronously from `get`, so that the miss becomes part of the caller's async context. */
  missed(key: CacheKey): void {
    const read = this.sets.begin(key, this.cache.runtime.mode);
    rememberRead({ of: this.sets, read, kind: 'miss' });
    if (this.cache.runtime.instances !== undefined) this.sets.missed(read);
  }

  /**
   * Wraps a cache hit to detect a background refresh by cache-manager's `wrap`. Only `wrap` and `ttl` request raw
   * entries. A getter on `value` records the read, because `wrap` accesses it in the async context of the refresh. The
   * caller of `wrap` has another context, so its own `set` is not mistaken for a refresh.
   */
  async watchRefresh<Entry extends { value?: unknown }>(
    key: CacheKey,
    get: () => Promise<Entry | undefined>,
  ): Promise<Entry | undefined> {
    const { sets } = this;
    const read = sets.begin(key, this.cache.runtime.mode);
    const entry = await get();
    if (entry === undefined) return undefined;
    const { value } = entry;
    const settle = (settled: unknown): void =>
      void Object.defineProperty(entry, 'value', { value: settled, writable: true });
    const take = (): unknown => {
      rememberRead({ of: sets, read, kind: 'refresh' });
      settle(value);
      return value;
    };
    return Object.defineProperty(entry, 'value', { get: take, set: settle });
  }

  /**
   * Records that the caller has deleted the key itself. Its next `set` then counts as a new write, and not as the
   * result of a load that began before the deletion.
   */
  removed(key: CacheKey): void {
    if (latestRead(this.sets, key) !== undefined)
      rememberRead({ of: this.sets, read: this.sets.begin(key, this.cache.runtime.mode), kind: 'removal' });
  }

  /** Calls `store` unless the value may predate a write. Resolves with whether the value was stored. */
  async set(key: CacheKey, groups: readonly CacheKey[], store: () => boolean): Promise<boolean> {
    const { cache, sets } = this;
    const { instances } = cache.runtime;
    const own = latestRead(sets, key);
    const isCurrent = own === undefined || sets.isCurrent(own.read, groups);
    const isSecond = own?.state === 'rejected';
    // A caller and a load that it started without awaiting share one record of the cache miss (`own`). If the caller's
    // `set` comes first and is rejected as stale, keep the record, so that the load's `set` is checked against it too.
    if (own !== undefined) own.state = isCurrent || isSecond ? 'settled' : 'rejected';

    if (own?.kind === 'refresh') {
      if (isCurrent) return store();
      // Later cache hits share this outdated background refresh, and each of them is about to `set` the same value.
      // Mark their reads as outdated too.
      sets.overtake(key);
      return false;
    }
    if (instances === undefined) {
      // A `set` without a preceding miss is itself a write, so it invalidates the loads in flight.
      if (own === undefined) sets.overtake(key);
      if (isCurrent) return store();
      // The value may be stale and is not stored. Remove the old entry too, as the caller may have meant to replace it.
      forget(cache.runtime.state, key);
      return false;
    }

    // The first `set` within `fillTimeoutMs` of a cache miss is a load, and does not affect the other instances. Any
    // other `set` may be a write, so it invalidates the key on all instances.
    const verdict = isSecond ? 'late' : sets.evaluate(key, groups, own?.read);
    // A `get` can miss although a route has variants under the key. Replacing those is a write too.
    const replacesVariants = cache.runtime.state.heldVariants.has(key) && !isLoading(cache.runtime, key);
    if (verdict === 'fresh' && !replacesVariants) return store();
    if (verdict === 'overtaken' && !replacesVariants) return false;
    cache.invalidate(key);
    // Store the value before waiting for the other instances, so that a write that arrives during the wait removes it.
    const isStored = (verdict === 'unasked' || verdict === 'fresh') && !instances.holdOffs.covers(key) && store();
    const followsMiss = verdict === 'fresh' || verdict === 'overtaken' || own !== undefined;
    await (followsMiss && !isSecond ? this.acknowledgedIfPossible() : cache.acknowledged());
    return isStored;
  }

  /**
   * A `set` that follows a miss is usually part of a read, which must not fail for lack of a leader. An invalidation that
   * no leader confirms stays pending, and is sent to the next one.
   */
  private async acknowledgedIfPossible(): Promise<void> {
    const { state, scheduler } = this.cache.runtime;
    if (leaseInForce(state.lease, scheduler.now())) await Promise.allSettled([this.cache.acknowledged()]);
  }
}
