import type { CacheKey } from '../core/cache-key.js';
import type { Entry } from '../core/cache-state.js';
import type { RetentionOptions } from '../core/coherent-cache.js';
import type { DatabaseExplanation } from './cache-report.js';
import type { CacheRuntime } from './cache-runtime.js';

/** Options of a route or of `wrap` that apply when the cache follows a database. */
export interface DatabaseTerms {
  /**
   * Tables that the load reads in a way that the cache cannot detect, such as through a driver other than `pg` or
   * inside an SQL function. The tables that the cache does detect still count. For `wrap`, this list also replaces the
   * tables that the rest of the request has read.
   */
  readonly tables?: readonly string[] | undefined;
  /** Tables that the value does not depend on although the request accesses them, such as a session table. */
  readonly ignoreTables?: readonly string[] | undefined;
  /** Overrides the `maxStalenessMs` option of `followPostgres`. It ranges from 0 to 60,000 ms. */
  readonly maxStalenessMs?: number | undefined;
}

/** The `@Cached` options object of a route, which also identifies the route. */
export interface RouteOptions {
  readonly ignoreHeaders?: readonly string[] | undefined;
}

export interface TrackedTerms extends DatabaseTerms {
  readonly keep?: RetentionOptions | undefined;
  readonly routeOptions?: RouteOptions | undefined;
  readonly request?: object | undefined;
  readonly since?: number | undefined;
  readonly route?: string | undefined;
}

export interface TrackedLoad<T> {
  readonly loaded: T;
  /** The group of each table that the load depends on, and the logical time at which the table was first read. */
  readonly readAt: ReadonlyMap<CacheKey, number>;
  /** The result must be neither stored nor given to another caller. */
  readonly isUncacheable: boolean;
  /** Call this with the groups of the result. The groups are used to attribute the stored entry to its route. */
  storedAs(groups: readonly CacheKey[]): void;
}

/** The cache's interface to a database whose writes invalidate it. */
export interface FollowedDatabase {
  /** Whether the caller is inside a transaction that has written. */
  readonly isInWrite: boolean;
  readonly isInTransaction: boolean;
  /**
   * Attributes the queries that `next` makes to the request. Without `next`, it attributes those of the rest of the
   * current call.
   */
  enterRequest(request: object, response: object, next?: () => void): void;
  /** The part of the key that represents the headers of a Node.js request, unless all of them are irrelevant. */
  headerVariant(request: object, route: RouteOptions): string | undefined;
  /** Whether a route, or the collection of a key of `wrap`, has had so few hits that it bypasses the cache for now. */
  isPaused(route: RouteOptions | CacheKey): boolean;
  /**
   * A read barrier. It yields true once every commit from before the logical time `since` has been applied to the
   * cache, and false if that cannot be confirmed.
   */
  barrier(since: number, maxStalenessMs?: number): boolean | Promise<boolean>;
  track<T>(key: CacheKey, terms: TrackedTerms, load: () => Promise<T>): Promise<TrackedLoad<T>>;
  /** Records a hit on the entry, for the hit rate of its route. */
  hit(entry: Entry<unknown>): void;
  /** Whether a hit on the entry must first pass `check`. */
  isCheckDue(entry: Entry<unknown>, now: number): boolean;
  /**
   * Checks that the entry depends only on its key and its tables, and stops caching its route if it does not.
   *
   * @param compare - Loads the value again, and resolves with the path of a difference if there is one.
   * @returns Whether the entry may be served.
   */
  check(key: CacheKey, entry: Entry<unknown>, compare: () => Promise<string | undefined>): Promise<boolean>;
  /**
   * Records that the caller has read an entry that was valid at the logical time `tick`, so that the caller depends on
   * the entry's tables.
   */
  readEntry(entry: Entry<unknown>, tick: number): void;
  /** Whether the entry depends on tables, so that it may be served only after `barrier` has returned true. */
  follows(entry: Entry<unknown>): boolean;
  explain(key: CacheKey, held: Entry<unknown> | undefined): DatabaseExplanation;
}

/** The result of `followPostgres()` from `@quorumkit/cache/postgres`. */
export interface DatabaseSource {
  /**
   * Returns a provider with lifecycle hooks. `CoherentCacheModule` calls this method, and applications should not.
   *
   * @internal
   */
  follow(runtime: CacheRuntime): FollowedDatabase;
}
