import type { CacheKey } from '../core/cache-key.js';
import type { Entry } from '../core/cache-state.js';
import type { TrackedLoad } from './cache-mode.js';
import type { DatabaseExplanation } from './cache-report.js';
import type { CacheStore } from './cache-store.js';
import type { Comparison } from './difference.js';
import type { LookUp, RouteOptions } from './look-up-terms.js';

export interface TrackedTerms extends LookUp {
  /** True if the load may use rows that its caller read at an unknown time, so that its result belongs to that caller. */
  readonly isOutsideRequest?: boolean | undefined;
}

/** The cache's interface to a database whose writes invalidate it. */
export interface FollowedDatabase {
  /** Whether the calling code is inside a database transaction that has modified data, or may have done so. */
  readonly isInWrite: boolean;
  readonly isInTransaction: boolean;
  /** Whether the calling code belongs to an HTTP request that has not ended. */
  readonly isInRequest: boolean;
  /**
   * Attributes to the HTTP request the database queries that `next` runs or, without `next`, those that the calling
   * code runs from here on.
   */
  enterRequest(request: object, response: object, next?: () => void): void;
  /**
   * Whether the calling request has written to a watched table that the terms do not ignore. `possible` means that it
   * ran a function or a statement with unknown effects.
   */
  writesOfRequest(terms: TrackedTerms): 'none' | 'possible' | 'certain';
  /** Whether a low hit rate has paused caching for a route, or for the collection of a `wrap()` key. */
  isPaused(route: RouteOptions | CacheKey): boolean;
  /** Whether the route, or the collection of a `wrap()` key, is paused, on probation or turned off. */
  isSuspended(route: RouteOptions | CacheKey): boolean;
  /**
   * A read barrier. It yields true once every commit from before the logical time `since` has been applied to the
   * cache, and false if that cannot be confirmed.
   */
  barrier(since: number, maxStalenessMs?: number): boolean | Promise<boolean>;
  track<T>(key: CacheKey, terms: TrackedTerms, load: () => Promise<T>): Promise<TrackedLoad<T>>;
  /** Records a hit on the entry, for the hit rate of its route. */
  hit(entry: Entry<unknown>): void;
  /** Whether the entry must be compared with a fresh load (see `check`) instead of simply being served. */
  isCheckDue(entry: Entry<unknown>, now: number): boolean;
  /** Whether the entry must not be served at all, and is stored only to be compared with the next result. */
  isOnProbation(entry: Entry<unknown>): boolean;
  /**
   * Compares a cached entry with a fresh load, to verify that the value depends only on its key and its database
   * tables. A difference puts the entry's route on probation, and a difference during the probation turns it off.
   *
   * @param since - The logical time at which the request arrived. A later write to the entry's data explains a
   * difference.
   * @param compare - Loads the value again, and compares it with the entry.
   * @returns False if the entry differs.
   */
  check(key: CacheKey, entry: Entry<unknown>, since: number, compare: () => Promise<Comparison>): Promise<boolean>;
  /**
   * Records that the calling code has read a cached entry, so that its result depends on the same tables as that entry.
   * `tick` is the logical time at which the entry was known to be valid.
   */
  readEntry(entry: Entry<unknown>, tick: number): void;
  /** Whether the entry depends on database tables, so that it may be served only after `barrier` returns true. */
  follows(entry: Entry<unknown>): boolean;
  explain(key: CacheKey, held: Entry<unknown> | undefined): DatabaseExplanation;
}

/** The result of `followPostgres()` from `@quorumkit/cache/postgres`. */
export interface DatabaseSource {
  /** @internal The `ignoreHeaders` option of `followPostgres`. */
  readonly ignoreHeaders?: readonly string[];
  /**
   * Returns a provider with lifecycle hooks. `CoherentCacheModule` calls this method, and applications should not.
   *
   * @internal
   */
  follow(store: CacheStore): FollowedDatabase;
}
