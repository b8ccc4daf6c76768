import type { CacheKey } from '../core/cache-key.js';
import { beginRead, hasChanged, recordChange } from '../core/key-history.js';
import { leaseInForce } from '../core/lease.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';
import { currentLoad, currentWrite } from '../serving/call-context.js';
import { AwaitedSets } from './awaited-sets.js';
import { ContendedKeys } from './contended-keys.js';
import { DeclaredMisses } from './declared-misses.js';
import type { NewValue } from './new-value.js';
import { rememberRead, type Read } from './reads-in-context.js';
import { StateAdvice } from './state-advice.js';

const byCache = new WeakMap<CacheRuntime, OwnDataLoads>();

/**
 * Prevents `set` from storing a value that was loaded before a write. The application's own data has no versions, so a
 * value is assumed to be as old as the `get` that preceded its load.
 */
export class OwnDataLoads {
  readonly contended: ContendedKeys;
  private readonly sets: AwaitedSets;
  private readonly declaredMisses = new DeclaredMisses();
  private readonly stateAdvice: StateAdvice;

  private constructor(private readonly runtime: CacheRuntime) {
    runtime.callers.needsContext = true;
    runtime.callers.needsDeclaredReads = runtime.instances !== undefined;
    this.sets = new AwaitedSets(runtime.config.fillTimeoutMs);
    this.contended = new ContendedKeys(runtime, this.sets);
    this.stateAdvice = new StateAdvice(runtime);
  }

  /** All bridges to one cache share their misses, as they share their keys. */
  static of(runtime: CacheRuntime): OwnDataLoads {
    const loads = byCache.get(runtime) ?? new OwnDataLoads(runtime);
    byCache.set(runtime, loads);
    return loads;
  }

  /** Adds a place for a miss to the caller's async context, which `get` can do only before its first `await`. */
  reserve(key: CacheKey): Read {
    const reserved: Read = { ...this.begin(key, 'miss'), state: 'settled' };
    rememberRead(reserved);
    return reserved;
  }

  missed(key: CacheKey, reserved = this.reserve(key)): void {
    const miss = Object.assign(reserved, this.begin(key, 'miss'));
    this.sets.missed(miss);
    this.declaredMisses.add(key);
    if (miss.readAt >= 0 && currentWrite(this.runtime) === undefined) this.stateAdvice.missed(key);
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
    const read = this.begin(key, 'refresh');
    const entry = await get();
    if (entry === undefined) return undefined;
    const { value } = entry;
    const settle = (settled: unknown): void =>
      void Object.defineProperty(entry, 'value', { value: settled, writable: true });
    const take = (): unknown => {
      rememberRead(read);
      settle(value);
      return value;
    };
    return Object.defineProperty(entry, 'value', { get: take, set: settle });
  }

  /** Records that the caller has just deleted the key itself, so that its next `set` is newer than earlier misses. */
  removed(key: CacheKey): void {
    if (this.sets.originOf(key, this.runtime.scheduler.now()).read !== undefined)
      rememberRead(this.begin(key, 'removal'));
  }

  /**
   * Removes the differing copies, and stores the value unless it may predate a write. Resolves with whether it was
   * stored. The other instances are notified unless the `set` is known to be part of a read.
   */
  async set(value: NewValue): Promise<boolean> {
    const { state, scheduler, mode } = this.runtime;
    const { key, digest, groups } = value;
    const origin = this.sets.originOf(key, scheduler.now());
    const { read, readAt } = origin;
    const followsRead = read !== undefined;
    const isCurrent = ![key, ...groups].some((each) => hasChanged(state.history, each, readAt, digest));
    this.sets.close(origin, { isCurrent });
    if (read?.kind === 'refresh' && !isCurrent) {
      // Later hits share this outdated background refresh, and each of them is about to `set` the same value.
      recordChange(state, key);
      return false;
    }

    if (origin.isOwn && currentLoad() !== undefined) mode.readUnfollowed();
    const extendsRun = followsRead && !origin.isOwn && !hasChanged(state.history, key, readAt);
    value.dropOtherCopies();
    if (extendsRun) this.sets.extendRun(key, { from: readAt, to: beginRead(state) });
    const isLocal = this.declaredMisses.take(key);
    if (!isLocal) mode.replaced(key, digest);
    // Store the value before waiting for the other instances, so that a write that arrives during the wait removes it.
    const isStored = isCurrent && !mode.isHeldOff(key) && value.store();
    if (isStored) this.stateAdvice.stored(key, { value: value.given, expiresMs: value.expiresMs, followsRead });
    if (read?.kind === 'miss' && readAt >= 0) this.contended.loaded(read, { isCurrent, isLocal });
    if (isLocal) return isStored;

    // A read must not fail for lack of a leader, and waiting for one could make a load exceed `fillTimeoutMs`.
    if (!followsRead) await mode.acknowledged();
    else if (currentLoad() === undefined) await mode.acknowledgedIfPossible();
    return isStored;
  }

  private begin(key: CacheKey, kind: Read['kind']): Read {
    const { state, scheduler, mode } = this.runtime;
    const startedMs = scheduler.now();
    const seesWrites = leaseInForce(state.lease, startedMs) && !mode.isHeldOff(key);
    return { of: this.sets, key, kind, startedMs, readAt: seesWrites ? beginRead(state) : -1, state: 'open' };
  }
}
