import { nameOf, type CacheKey } from '../core/cache-key.js';
import { heldUnder, type Entry } from '../core/cache-state.js';
import { remove } from '../core/held-entries.js';
import { LruSlots } from '../core/slots/lru-slots.js';
import type { Sources } from '../core/sources.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';
import { currentLoad, LoadScope } from '../serving/call-context.js';
import { everything, groupKeys } from '../serving/group-keys.js';
import { inheritSources } from '../serving/nested-reads.js';
import type { Payload } from '../serving/response/payload.js';

/** For each cache and key, the groups that were named only after the method had returned. */
const lateGroups = new WeakMap<CacheRuntime, LruSlots<CacheKey, readonly string[]>>();

/**
 * The inner interceptors, pipes and wrappers of one request for a wrapped route. They run outside the load, but can
 * still name its groups, supply its arguments from other entries, and forbid storing its result.
 */
export class OuterSteps {
  readonly scope: LoadScope;
  private sources: Sources | undefined;
  private stored: { readonly key: CacheKey; readonly entry: Entry<Payload> } | undefined;
  private hasEnded = false;

  constructor(private readonly runtime: CacheRuntime) {
    this.scope = new LoadScope(runtime, undefined, everything);
  }

  /** A wrapper runs on hits too and cannot replace the arguments, so the entry does not depend on its reads. */
  reachedWrapper(): void {
    this.sources = new Map(this.scope.sources);
  }

  /** Adds the groups and sources to the load that the calling code belongs to. */
  contributeTo(key: CacheKey): void {
    inheritSources(this.runtime, this.sources);
    currentLoad()?.groups.push(...this.scope.groups, ...(lateGroups.get(this.runtime)?.touch(key) ?? []));
  }

  hasStored(key: CacheKey, entry: Entry<Payload>): void {
    this.stored = { key, entry };
    // The entry has all groups so far.
    this.scope.groups.length = 0;
    // A wrapper that has timed out may have taken back what it provided for the method, such as a connection.
    if (this.hasEnded) this.settle(() => false);
  }

  /** Removes the entry that this request has stored, unless it is shareable and has all its groups. */
  settle(isShareable: () => boolean): void {
    this.hasEnded = true;
    const { runtime, stored } = this;
    const { state, config } = runtime;
    this.stored = undefined;
    if (stored === undefined || heldUnder(state, stored.key) !== stored.entry) return;
    const { key, entry } = stored;
    const groups = groupKeys(key, this.scope.groups);
    const lacksGroups = groups.some((group) => !entry.groups.includes(group));
    if (lacksGroups || !isShareable()) remove(state, key);
    if (!lacksGroups) return;
    if (!lateGroups.has(runtime)) lateGroups.set(runtime, new LruSlots(config.capacity + config.privateCapacity));
    lateGroups.get(runtime)?.set(key, groups.map(nameOf));
  }
}
