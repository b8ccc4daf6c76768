import type { CacheMode } from './cache-mode.js';
import type { CacheConfig } from './cache-options.js';
import type { CacheStore } from './cache-store.js';
import type { FollowedDatabase } from './followed-database.js';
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

/** What one `CoherentCache` serves requests with: its store, its mode, and its records of routes and requests. */
export interface CacheRuntime extends CacheStore<CacheConfig>, ChosenMode {
  /** The outcomes of earlier requests, for `explain`. */
  readonly past: PastRequests;
  /**
   * The host name in the first request. Responses for that host are stored under the plain keys, and those for other
   * hosts under keys with a host suffix (see `keyForHost`).
   */
  firstHost: string | undefined;
  /** The names of the context entries that change by being read. They are remembered, because a load can outlive its trace. */
  readonly tracerEntries: Set<string>;
  /** Calls of `mutate` in this process that have not invalidated their keys yet. */
  writesInFlight: number;
}

export function createRuntime(store: CacheStore<CacheConfig>, chosen: ChosenMode): CacheRuntime {
  // The store is not copied, because its identity stands for the cache in arrival times and async contexts.
  return Object.assign(store, chosen, {
    past: new PastRequests(),
    firstHost: undefined,
    tracerEntries: new Set<string>(),
    writesInFlight: 0,
  });
}
