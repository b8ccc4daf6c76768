import type { RetentionOptions } from '../core/coherent-cache.js';
import type { Version } from '../core/version.js';

/** Options of a route or of `wrap` that apply when database writes invalidate the cache (`followPostgres`). */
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
  readonly vary?: readonly string[] | undefined;
  readonly ignoreHeaders?: readonly string[] | undefined;
}

/** The options of one read from the cache. */
export interface LookUp extends DatabaseTerms {
  /** The oldest version that the caller accepts. An older entry is treated as a miss. */
  readonly minimum?: Version | undefined;
  /** How long the loaded value is cached. */
  readonly keep?: RetentionOptions | undefined;
  /** The names of the entry's groups, in addition to those that the load reports. */
  readonly groups?: readonly string[] | undefined;
  /**
   * Decides whether an expired entry may be served when the load fails with this error. By default, every error is
   * passed to the caller.
   */
  readonly mayHide?: ((error: unknown) => boolean) | undefined;
  /** @internal True if the caller must not wait for another's load. Only the interceptor sets this. */
  readonly joinsNoLoad?: boolean | undefined;
  /** @internal The Node.js request that the load serves. Only the interceptor sets this. */
  readonly request?: object | undefined;
  /**
   * When the request arrived, on the logical clock of loads and invalidations. Only the interceptor sets this.
   *
   * @internal
   */
  readonly since?: number | undefined;
  /** @internal The logical time from which the request's reads are inputs of the load. Only the interceptor sets this. */
  readonly inputsSince?: number | undefined;
  /** @internal The name of the route, as `Controller.method`. Only the interceptor sets this. */
  readonly route?: string | undefined;
  /** @internal The route's `@Cached` options. Only the interceptor sets this. */
  readonly routeOptions?: RouteOptions | undefined;
}

/**
 * Returns the `ttlMs` that a read passes on to the loads that use its result. A call's own `ttlMs` replaces the one that
 * its load has inherited. That of a route describes only the response.
 */
export function dependentTtlOf(terms: LookUp, inheritedTtlMs?: number): number | undefined {
  return (terms.routeOptions === undefined ? terms.keep?.ttlMs : undefined) ?? inheritedTtlMs;
}
