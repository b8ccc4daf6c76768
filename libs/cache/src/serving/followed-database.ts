import type { CacheKey } from '../core/cache-key.js';
import type { Entry } from '../core/cache-state.js';
import type { DatabaseExplanation } from './cache-report.js';
import type { CacheRuntime } from './cache-runtime.js';

/** Options of a route or of `wrap` that apply when the cache follows a database. */
export interface DatabaseTerms {
  /**
   * Tables that the load reads where the cache cannot see it: through another driver than `pg`, or inside an SQL function.
   * Tables that the cache does see still count. For `wrap`, this also replaces the tables that the rest of the request read.
   */
  readonly tables?: readonly string[] | undefined;
  /** Tables that the value does not depend on although the request accesses them, such as a session table. */
  readonly ignoreTables?: readonly string[] | undefined;
  /** Overrides `maxStalenessMs` of `followPostgres`. 0 to 60 000. */
  readonly maxStalenessMs?: number | undefined;
}

export interface TrackedTerms extends DatabaseTerms {
  readonly request?: object | undefined;
  readonly since?: number | undefined;
  readonly route?: string | undefined;
}

export interface TrackedLoad<T> {
  readonly loaded: T;
  /** The group of each table that the load depends on, and the tick at which the table was first read. */
  readonly readAt: ReadonlyMap<CacheKey, number>;
  /** The result must be neither stored nor given to another caller. */
  readonly isUncacheable: boolean;
  /** To be called with the groups of the result, by which its entry is attributed to the route. */
  storedAs(groups: readonly CacheKey[]): void;
}

/** A database whose writes invalidate the cache, as the cache sees it. */
export interface FollowedDatabase {
  /** Whether the caller is inside a transaction that has written. */
  readonly isInWrite: boolean;
  readonly isInTransaction: boolean;
  /** Attributes the reads of `next` to the request. Without `next`, those of the rest of the current call. */
  enterRequest(request: object, next?: () => void): void;
  /** True once every commit from before the tick has been applied to the cache. False if that is not possible. */
  barrier(since: number, maxStalenessMs?: number): boolean | Promise<boolean>;
  track<T>(key: CacheKey, terms: TrackedTerms, load: () => Promise<T>): Promise<TrackedLoad<T>>;
  /** Makes the caller depend on the tables of an entry that was valid at the tick. */
  readEntry(entry: Entry<unknown>, tick: number): void;
  /** Whether the entry depends on tables, so that it may be served only after a barrier. */
  follows(entry: Entry<unknown>): boolean;
  explain(key: CacheKey, held: Entry<unknown> | undefined): DatabaseExplanation;
}

/** What `followPostgres()` of `@quorumkit/cache/postgres` returns. */
export interface DatabaseSource {
  /** Returns a provider with lifecycle hooks. For the module; not for applications. */
  follow(runtime: CacheRuntime): FollowedDatabase;
}
