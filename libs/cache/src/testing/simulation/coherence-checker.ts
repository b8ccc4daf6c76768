import { baseOf, type CacheKey } from '../../core/cache-key.js';
import type { CoherentCacheState } from '../../core/cache-state.js';
import type { Version } from '../../core/version.js';

/** A violation of a guarantee. `promise` names the guarantee, and `detail` describes the violation. */
export interface Violation {
  readonly at: number;
  readonly promise:
    | 'S1 acknowledged invalidation'
    | 'S2 acknowledged order'
    | 'S4 own order'
    | 'newest kept'
    | 'bounds'
    | 'order wait'
    | 'waits of a cut'
    | 'liveness';
  readonly detail: string;
}

/** A read in flight. The oldest revision that it may return was determined when it was sent. */
export interface PendingRead {
  /** The key of a product, or of one of its variants. */
  readonly key: CacheKey;
  /** The version of a write whose acknowledgement the client has seen, if any. */
  readonly minimum: Version | undefined;
  readonly requiredByClient: number;
  readonly requiredBySystem: number;
  readonly requiredByFrontend: number;
}

/**
 * Checks the cache's consistency guarantees from outside. It compares revisions, which are commit numbers that continue
 * across restarts of the data's owner, so it does not rely on the versions that the cache itself uses.
 */
export class CoherenceChecker {
  readonly violations: Violation[] = [];
  reads = 0;
  hits = 0;
  staleHits = 0;
  /** Counts loads that returned data older than an earlier invalidation, a sign that it was sent before the commit. */
  regressions = 0;
  orders = 0;
  longestWaitMs = 0;
  private readonly acknowledged = new Map<CacheKey, number>();
  private readonly invalidated = new Map<string, Map<CacheKey, number>>();

  constructor(
    private readonly now: () => number,
    private readonly waitMaxMs: number,
  ) {}

  readSent(
    frontend: string,
    key: CacheKey,
    own?: { readonly version: Version; readonly revision: number },
  ): PendingRead {
    const product = baseOf(key);
    return {
      key,
      minimum: own?.version,
      requiredByClient: own?.revision ?? 0,
      requiredBySystem: this.acknowledged.get(product) ?? 0,
      requiredByFrontend: this.invalidated.get(frontend)?.get(product) ?? 0,
    };
  }

  readCompleted(read: PendingRead, revision: number): void {
    this.reads += 1;
    if (revision < read.requiredBySystem)
      this.report(
        'S2 acknowledged order',
        `${read.key}: revision ${revision} after ${read.requiredBySystem} was acknowledged`,
      );
    if (revision < read.requiredByClient)
      this.report(
        'S4 own order',
        `${read.key}: revision ${revision} for who had placed the order of ${read.requiredByClient}`,
      );
    if (revision < read.requiredByFrontend)
      this.report(
        'S1 acknowledged invalidation',
        `${read.key}: revision ${revision} after the DELETE of ${read.requiredByFrontend}`,
      );
  }

  /**
   * Records that a frontend has acknowledged an invalidation. From now on, its reads of the key must return the data of
   * commit number `revision` or newer.
   */
  invalidationAcknowledged(frontend: string, key: CacheKey, revision: number): void {
    const revisions = this.invalidated.get(frontend) ?? new Map<CacheKey, number>();
    this.invalidated.set(frontend, revisions.set(key, Math.max(revision, revisions.get(key) ?? 0)));
  }

  /**
   * Checks that a cache entry is replaced only by a newer value, and removed only by a newer write. `before` and
   * `after` are the entry's revisions. `because` is the revision of the value or invalidation that changed it.
   */
  heldBecame(key: CacheKey, before: number | undefined, after: number | undefined, because: number | undefined): void {
    if (before === undefined || because === undefined || before < because || (after ?? -1) >= before) return;
    this.report('newest kept', `${key}: revision ${before} gave way to ${after ?? 'nothing'} because of ${because}`);
  }

  /**
   * Records an acknowledged order. `everywhere` means that the order waited for the caches, so that all later reads
   * must return at least this revision.
   */
  orderAcknowledged(keys: readonly CacheKey[], revision: number, waitedMs: number, everywhere: boolean): void {
    this.orders += 1;
    this.longestWaitMs = Math.max(this.longestWaitMs, waitedMs);
    if (waitedMs > this.waitMaxMs)
      this.report('order wait', `an order waited ${waitedMs} ms, at most ${this.waitMaxMs} were promised`);
    if (everywhere)
      for (const key of keys) this.acknowledged.set(key, Math.max(revision, this.acknowledged.get(key) ?? 0));
  }

  bounds(state: CoherentCacheState<unknown>): void {
    if (state.values.size > state.limits.capacity)
      this.report('bounds', `${state.values.size} entries in ${state.limits.capacity} slots`);
    if (state.absences.size > state.limits.negativeCapacity) this.report('bounds', `${state.absences.size} absences`);
    if (state.privates.size > state.limits.privateCapacity)
      this.report('bounds', `${state.privates.size} private entries`);
    if (state.floors.byKey.size > state.limits.floorsMax) this.report('bounds', `${state.floors.byKey.size} floors`);
  }

  report(promise: Violation['promise'], detail: string): void {
    this.violations.push({ at: this.now(), promise, detail });
  }
}
