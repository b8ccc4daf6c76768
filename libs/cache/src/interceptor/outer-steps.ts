import { nameOf, type CacheKey } from '../core/cache-key.js';
import { heldUnder, type Entry } from '../core/cache-state.js';
import { remove } from '../core/held-entries.js';
import { LruSlots } from '../core/slots/lru-slots.js';
import type { Sources } from '../core/sources.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';
import { currentLoad, LoadScope } from '../serving/call-context.js';
import { everything, groupKeys } from '../serving/group-keys.js';
import { inheritSources } from '../serving/nested-reads.js';
import type { Approval, Payload } from '../serving/response/payload.js';
import type { RequestKey } from './request-key.js';
import type { RequestState } from './request-state.js';

/** A request waits no longer for the wrappers of another, because they may in turn be waiting for it. */
const approvalMsMax = 1_000;

/** For each cache and key, the groups that were named only after the method had returned. */
const lateGroups = new WeakMap<CacheRuntime, LruSlots<CacheKey, readonly string[]>>();

/** The start of a public route's interceptors. They can pass inputs to the handler, so the load's checks cover them. */
interface BeforeInterceptors {
  /** The options `key` and `groups` expect the parameters as they were before an interceptor converted them. */
  readonly key: RequestKey;
  readonly groups: readonly string[] | undefined;
  /** The logical time. */
  readonly tick: number;
  /** Present if locals would be compared even if the route had no interceptors of its own. */
  readonly state: RequestState | undefined;
}

/**
 * The inner interceptors, pipes and wrappers of one request for a wrapped route, or the interceptors of a public route
 * with automatic binding. They run outside the load, but can still name its groups, supply its arguments from other
 * entries, and forbid storing its result.
 */
export class OuterSteps {
  readonly scope: LoadScope;
  readonly approval: Approval = { waiting: [] };
  /** Set if the interceptors do not wait for the result of a lookup. */
  abandonedFor: 'body' | 'sent' | undefined;
  private sources: Sources | undefined;
  private inheritedTtlMs: number | undefined;
  private loaded: { readonly key: CacheKey; readonly entry: Entry<Payload> } | undefined;
  private hasLoaded = false;

  constructor(
    private readonly runtime: CacheRuntime,
    readonly beforeInterceptors?: BeforeInterceptors,
  ) {
    this.scope = new LoadScope(runtime, undefined, everything);
  }

  /** True if this request has loaded an entry that other requests must not use. */
  get hasDiscarded(): boolean {
    return this.loaded !== undefined && this.approval.isGiven === false;
  }

  /** A wrapper runs on hits too and cannot replace the arguments, so the entry does not depend on its reads. */
  reachedHandler(): void {
    this.sources = new Map(this.scope.sources);
    this.inheritedTtlMs = this.scope.inheritedTtlMs;
  }

  /** Adds the groups, the sources and their lifetime to the load that the calling code belongs to. */
  contributeTo(key: CacheKey): void {
    this.hasLoaded = true;
    inheritSources(this.runtime, this.sources);
    currentLoad()?.inheritTtl(this.inheritedTtlMs);
    currentLoad()?.groups.push(...this.scope.groups, ...(lateGroups.get(this.runtime)?.touch(key) ?? []));
  }

  /** Resolves with whether this request may use the entry that its lookup has returned. */
  async mayUse(key: CacheKey, entry: Entry<Payload>): Promise<boolean> {
    const approval = entry.kind === 'value' ? entry.value.approval : undefined;
    if (approval === this.approval || (entry.kind === 'absence' && this.hasLoaded)) {
      this.loaded = { key, entry };
      // The entry has all groups so far.
      this.scope.groups.length = 0;
      // A wrapper that has timed out may have taken back what it provided for the method, such as a connection.
      if (this.approval.isGiven === false) this.settle(() => false);
      return true;
    }
    if (approval === undefined) return true;
    if (approval.isGiven === undefined)
      await new Promise<void>((resolve) =>
        approval.waiting.push(resolve, this.runtime.scheduler.after(approvalMsMax, resolve)),
      );
    return approval.isGiven === true;
  }

  /** Approves the entry that this request has loaded, or removes it if it is not shareable or lacks a group. */
  settle(isShareable: (key: CacheKey) => boolean): void {
    const { runtime, loaded, approval } = this;
    approval.isGiven ??= loaded !== undefined && this.hasAllGroups(loaded.key, loaded.entry) && isShareable(loaded.key);
    for (const wake of approval.waiting.splice(0)) wake();
    if (!approval.isGiven && loaded !== undefined && heldUnder(runtime.state, loaded.key) === loaded.entry)
      remove(runtime.state, loaded.key);
  }

  /** If a group is missing, this method remembers it for the key's next load. */
  private hasAllGroups(key: CacheKey, entry: Entry<Payload>): boolean {
    const { runtime } = this;
    const groups = groupKeys(key, this.scope.groups);
    if (groups.every((group) => entry.groups.includes(group))) return true;
    const { capacity, privateCapacity } = runtime.config;
    if (!lateGroups.has(runtime)) lateGroups.set(runtime, new LruSlots(capacity + privateCapacity));
    lateGroups.get(runtime)?.set(key, groups.map(nameOf));
    return false;
  }
}
