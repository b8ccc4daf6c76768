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
import type { Payload } from './kept/payload.js';
import type { OtherInstances } from './other-instances.js';
import { PastRequests } from './past-requests.js';

/** What the parts of one frontend's cache have in common. One in a process. */
export interface CacheRuntime {
  readonly config: CacheConfig;
  readonly scheduler: Scheduler;
  readonly state: CoherentCacheState<Payload>;
  readonly counters: CacheCounters;
  readonly invalidations: InvalidationTally;
  /** What became of the requests so far. */
  readonly past: PastRequests;
  /** Misses of the fast path, by Node's request: the interceptor goes on from there. */
  readonly misses: WeakMap<object, Miss>;
  readonly advice: CacheAdvice;
  /** Routes whose responses no other interceptor sees, by their options. */
  readonly routesCachedAlone: Set<object>;
  /** The host whose responses are stored under the plain keys: the first one that was seen. */
  firstHost: string | undefined;
  /** Calls of `mutate` in this process that have not invalidated their keys yet. */
  writesInFlight: number;
  /** Random, for this process: names it in its sessions. */
  readonly instance: string;
  /** Random, for this process: whoever knows it was told by this process. */
  readonly capability: string;
  /** Called when an answer shows that the owner has restarted. */
  onEpochAhead: () => void;
  /** Where equal instances share the data. */
  instances?: OtherInstances;
  /** Where the cache follows a database. */
  database?: FollowedDatabase;
  /** Where cache-manager stores the application's own data. Must be notified of every invalidation. */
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
    routesCachedAlone: new Set(),
    firstHost: undefined,
    writesInFlight: 0,
    instance: randomBytes(16).toString('hex'),
    capability: randomBytes(32).toString('hex'),
    onEpochAhead: () => undefined,
  };
}
