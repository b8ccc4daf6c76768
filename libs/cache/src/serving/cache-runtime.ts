import type { Miss } from '../core/look-up.js';
import type { CacheMode } from './cache-mode.js';
import type { CacheConfig } from './cache-options.js';
import type { CacheStore } from './cache-store.js';
import type { FollowedDatabase } from './followed-database.js';
import { type InspectedApplication, uninspected } from './inspected-application.js';
import type { OtherInstances } from './other-instances.js';
import { PastRequests } from './past-requests.js';

/** A mode, and what it is connected to. The code that serves requests uses only `mode`. */
export interface ChosenMode {
  readonly mode: CacheMode;
  /** The object whose lifecycle hooks open and close the mode's connections. */
  readonly lifecycle?: object;
  /** Present with `acrossInstances()`. */
  readonly instances?: OtherInstances;
  /** Present with `followPostgres()`. */
  readonly database?: FollowedDatabase;
}

interface SurveyedRoute {
  readonly paths: readonly string[];
  readonly options: object;
  readonly controller: object;
  /** All its guards, including global ones. Undefined if they are not known. */
  readonly guards: readonly object[] | undefined;
}

/** What one `CoherentCache` serves requests with: its store, its mode, and its records of routes and requests. */
export interface CacheRuntime extends CacheStore<CacheConfig>, ChosenMode, InspectedApplication {
  /** The outcomes of earlier requests, for `explain`. */
  readonly past: PastRequests;
  /**
   * Cache misses found before the interceptor ran (on the fast path), by Node.js request. The interceptor reuses them
   * to avoid a second lookup.
   */
  readonly misses: WeakMap<object, Miss>;
  /**
   * The routes that have no other interceptor between the cache and the handler. Each is identified by its `@Cached`
   * options object.
   */
  readonly routesCachedInnermost: Set<object>;
  /** The routes to which another cache is bound closer to the handler: their controllers, by `@Cached` options. */
  readonly routesOfOtherCaches: Map<object, readonly object[]>;
  /** The public routes whose own interceptors run before the automatic binding's lookup, in the same form. */
  readonly routesBehindInterceptors: Map<object, readonly object[]>;
  /**
   * The host name in the first request. Responses for that host are stored under the plain keys, and those for other
   * hosts under keys with a host suffix (see `keyForHost`).
   */
  firstHost: string | undefined;
  hasSeveralHosts: boolean;
  /**
   * The names of the context entries that change by being read. They are remembered, because a background load can
   * outlive its trace, and the entry then differs from the snapshot but no longer between two reads.
   */
  readonly tracerEntries: Set<string>;
  /** The application's cached routes, once it has started. */
  readonly routes: SurveyedRoute[];
  /** Calls of `mutate` in this process that have not invalidated their keys yet. */
  writesInFlight: number;
  /** Makes `epochAhead` emit. */
  onEpochAhead(): void;
}

export function createRuntime(
  store: CacheStore<CacheConfig>,
  chosen: ChosenMode,
  { exposureOf, contextsOf, acceptsJson }: InspectedApplication = uninspected,
): CacheRuntime {
  // The store is not copied, because its identity stands for the cache in arrival times and async contexts.
  return Object.assign(store, chosen, {
    exposureOf,
    contextsOf,
    acceptsJson,
    past: new PastRequests(),
    misses: new WeakMap<object, Miss>(),
    routesCachedInnermost: new Set<object>(),
    routesOfOtherCaches: new Map<object, readonly object[]>(),
    routesBehindInterceptors: new Map<object, readonly object[]>(),
    firstHost: undefined,
    hasSeveralHosts: false,
    tracerEntries: new Set<string>(),
    routes: [],
    writesInFlight: 0,
    onEpochAhead: () => store.epochAhead.next(),
  });
}
