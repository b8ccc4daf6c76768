import { randomBytes } from 'node:crypto';

import type { Scheduler } from '../calls/scheduler.js';
import { createCache, type CoherentCacheState } from '../core/cache-state.js';
import type { Miss } from '../core/look-up.js';
import { CacheAdvice } from './cache-advice.js';
import type { AwaitedSets } from './awaited-sets.js';
import { zeroCounters, type CacheCounters } from './cache-counters.js';
import type { CacheConfig } from './cache-options.js';
import type { FollowedDatabase } from './followed-database.js';
import { InvalidationTally } from './invalidation-tally.js';
import type { Payload } from './response/payload.js';
import type { Exposure } from './response/representation.js';
import type { OtherInstances } from './other-instances.js';
import { PastRequests } from './past-requests.js';

/** The state that all components of one cache share. Each `CoherentCache` has one runtime. */
export interface CacheRuntime {
  readonly config: CacheConfig;
  readonly scheduler: Scheduler;
  readonly state: CoherentCacheState<Payload>;
  readonly counters: CacheCounters;
  readonly invalidations: InvalidationTally;
  /** The outcomes of earlier requests, for `explain`. */
  readonly past: PastRequests;
  /**
   * Cache misses found before the interceptor ran (on the fast path), by Node.js request. The interceptor reuses them
   * to avoid a second lookup.
   */
  readonly misses: WeakMap<object, Miss>;
  readonly advice: CacheAdvice;
  /**
   * The routes that have no other interceptor between the cache and the handler. Each is identified by its `@Cached`
   * options object.
   */
  readonly routesCachedInnermost: Set<object>;
  /** The routes to which another cache is bound closer to the handler: their controllers, by `@Cached` options. */
  readonly routesOfOtherCaches: Map<object, readonly object[]>;
  /** Returns what the application can still change in this response of the route, after the cache. */
  exposureOf: (route: object, response: unknown) => Exposure;
  /** Returns the objects in which the application's providers store values for the current request, by provider. */
  contextsOf?: (request: object) => readonly (readonly [name: string, context: unknown])[];
  /** Whether the interceptor may return an entry's stored JSON instead of its value without changing the response. */
  acceptsJson?: (route: object, response: unknown) => boolean;
  /**
   * The host name in the first request. Responses for that host are stored under the plain keys, and those for other
   * hosts under keys with a host suffix (see `keyForHost`).
   */
  firstHost: string | undefined;
  /** Calls of `mutate` in this process that have not invalidated their keys yet. */
  writesInFlight: number;
  /** A random ID of this process, which is the first part of its `Session` IDs (`<instance>.<ordinal>`). */
  readonly instance: string;
  /**
   * A random secret that this process sends to the data owner when it subscribes. The owner presents it in each
   * invalidation request (DELETE).
   */
  readonly capability: string;
  /** Called when the version of a loaded value shows that the service that owns the data has restarted. */
  onEpochAhead: () => void;
  /** Set if the cache uses `acrossInstances()`. */
  instances?: OtherInstances;
  /** Set if database writes invalidate the cache, as with `followPostgres()`. */
  database?: FollowedDatabase;
  /**
   * Present if cache-manager stores the application's own data in this cache. It detects a `set` of a value that was
   * invalidated while it loaded, so it must be notified of every invalidation.
   */
  awaitedSets?: AwaitedSets;
}

export function createRuntime(config: CacheConfig, scheduler: Scheduler): CacheRuntime {
  return {
    config,
    scheduler,
    state: createCache<Payload>(
      {
        capacity: config.capacity,
        negativeCapacity: config.negative.capacity,
        maxTtlMs: config.maxTtlMs,
        negativeTtlMs: config.negative.ttlMs,
        floorsMax: config.floorsMax,
        fillsInFlightMax: config.fillsInFlightMax,
        leaseMarginMs: config.leaseMarginMs,
        privateCapacity: config.privateCapacity,
        maxBytes: config.maxBytes,
      },
      undefined,
      config.eviction,
    ),
    counters: zeroCounters(),
    invalidations: new InvalidationTally(),
    past: new PastRequests(),
    misses: new WeakMap(),
    advice: new CacheAdvice(),
    routesCachedInnermost: new Set(),
    routesOfOtherCaches: new Map(),
    exposureOf: () => 'value',
    firstHost: undefined,
    writesInFlight: 0,
    instance: randomBytes(16).toString('hex'),
    capability: randomBytes(32).toString('hex'),
    onEpochAhead: () => undefined,
  };
}
