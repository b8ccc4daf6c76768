import { randomBytes } from 'node:crypto';

import { Subject } from 'rxjs';

import type { Scheduler } from '../calls/scheduler.js';
import { createCache, type CoherentCacheState } from '../core/cache-state.js';
import { CacheAdvice } from './cache-advice.js';
import { CacheCounters } from './cache-counters.js';
import type { CacheSettings } from './cache-settings.js';
import { InvalidationTally } from './invalidation-tally.js';
import type { Payload } from './response/payload.js';

/** The entries and counters of one cache. A mode is built on these, and sees nothing of requests. */
export interface CacheStore<Config extends CacheSettings = CacheSettings> {
  readonly config: Config;
  readonly scheduler: Scheduler;
  readonly state: CoherentCacheState<Payload>;
  readonly counters: CacheCounters;
  readonly invalidations: InvalidationTally;
  readonly advice: CacheAdvice;
  /** Emits when the version of a loaded value shows that the service that owns the data has restarted. */
  readonly epochAhead: Subject<void>;
  /** A random ID of this process, which is the first part of its `Session` IDs (`<instance>.<ordinal>`). */
  readonly instance: string;
  /**
   * A random secret that this process sends to the data owner when it subscribes. The owner presents it in each
   * invalidation request (DELETE).
   */
  readonly capability: string;
}

export function createStore<Config extends CacheSettings>(config: Config, scheduler: Scheduler): CacheStore<Config> {
  const state = createCache<Payload>(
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
    config.eviction,
  );
  return {
    config,
    scheduler,
    state,
    counters: new CacheCounters(),
    invalidations: new InvalidationTally(),
    advice: new CacheAdvice(),
    epochAhead: new Subject(),
    instance: randomBytes(16).toString('hex'),
    capability: randomBytes(32).toString('hex'),
  };
}
