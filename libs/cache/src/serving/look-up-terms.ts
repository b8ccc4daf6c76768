import type { RetentionOptions } from '../core/coherent-cache.js';
import type { Miss } from '../core/look-up.js';
import type { Version } from '../core/version.js';
import type { DatabaseTerms, RouteOptions } from './followed-database.js';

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
  /**
   * The cache miss that the HTTP fast path has already found for this request. Only `CacheInterceptor` sets this.
   *
   * @internal
   */
  readonly miss?: Miss | undefined;
  /**
   * True if the load never uses its abort signal, which is expensive to create. Only the interceptor sets this.
   *
   * @internal
   */
  readonly ignoresSignal?: boolean | undefined;
  /** @internal The Node.js request that the load serves. Only the interceptor sets this. */
  readonly request?: object | undefined;
  /**
   * When the request arrived, on the logical clock of loads and invalidations. Only the interceptor sets this.
   *
   * @internal
   */
  readonly since?: number | undefined;
  /** @internal The name of the route, as `Controller.method`. Only the interceptor sets this. */
  readonly route?: string | undefined;
  /** @internal The route's `@Cached` options. Only the interceptor sets this. */
  readonly routeOptions?: RouteOptions | undefined;
  /** @internal True if a value that cannot be copied may be stored in its JSON form. Only the interceptor sets this. */
  readonly mayKeepJson?: boolean | undefined;
}
