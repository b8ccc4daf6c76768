import type { Registry } from 'prom-client';

import type { CallAuthentication } from '../calls/call-authenticator.js';
import type { ServiceAddress } from '../calls/moving-caller.js';
import type { EvictionPolicyName } from '../core/slots/eviction.js';
import type { EvictionPolicy } from '../core/slots/slots.js';
import type { DatabaseSource } from './followed-database.js';
import type { AcrossInstances } from './other-instances.js';

/** A cached value that differs from a fresh load, although nothing was invalidated. */
export interface CacheMismatch {
  /** The key that a write has failed to invalidate. */
  readonly key: string;
  /** Where the values first differ, such as `items[2].price`. Empty for the value as a whole. */
  readonly path: string;
}

/** How a cache keeps what it is given, whoever owns the data. Durations are milliseconds. */
export interface KeepingOptions {
  /** Names this cache in `Cache-Status` and in the metrics: 1 to 64 of `A-Z a-z 0-9 _ . -`, a letter first. Default `cache`. */
  readonly name?: string;
  /** Entries at most. 0 to 100 000; 0 keeps nothing. Default 1 000. */
  readonly capacity?: number;
  /** The estimated memory of shared and private entries together, in bytes. A larger value is not stored. Default 64 MiB. */
  readonly maxBytes?: number;
  /** Whether each `Host` has entries of its own. Set false if responses never depend on the host. Default true. */
  readonly perHost?: boolean;
  /** The share of hits, 0 to 1, that are loaded again and compared, to find writes that invalidate nothing. Default 0. */
  readonly verify?: number;
  /** Called for each difference that `verify` finds, after it is logged. If it throws, the request fails. */
  readonly onMismatch?: (mismatch: CacheMismatch) => void;
  /** Who goes when all slots are taken: `lru` (default) the least recently used, `sieve` the oldest that was not used lately; or slots of your own that pass `describeSlots` of `./testing`. */
  readonly eviction?: EvictionPolicyName | EvictionPolicy;
  /** Entries of `scope: 'private'` routes at most, outside `capacity`; least recently used goes first. 0 to 100 000, default 10 000. */
  readonly privateCapacity?: number;
  /** Remembered absences, outside `capacity`. Defaults: 64 for 5 000 ms. A capacity of 0 turns them off. */
  readonly negative?: { readonly capacity?: number; readonly ttlMs?: number };
  /** An entry is loaded anew after this time where its route or its load says nothing else. 1 to `maxTtlMs`, default 60 000. */
  readonly ttlMs?: number;
  /** The longest time that anybody may keep an entry; longer ones count as this. 1 to 86 400 000, which is the default; 60 000 when another service owns the data. */
  readonly maxTtlMs?: number;
  /** Files and streams up to this size are kept as bytes; longer ones are sent as they come, and not cached. 0 to 1 073 741 824, default 1 048 576. */
  readonly streamBytesMax?: number;
  /** Loads under way at most, over all keys; beyond it `fetch` rejects with `CacheOverloadedError`. Default 1 024. */
  readonly fillsInFlightMax?: number;
  /** A load that takes longer is aborted. Default 5 000; 60 000 when the cache follows a database. */
  readonly fillTimeoutMs?: number;
  /** Send an entry's groups as `Cache-Groups` (RFC 9875). Default false. */
  readonly groupsHeader?: boolean;
  /** Log at debug level why each request was a hit, a miss or went past the cache. Default false. */
  readonly logDecisions?: boolean;
  /** Answer hits in a hook of Fastify, in front of Nest's pipeline; see `CachedOptions.fastPath`. Default true. */
  readonly fastPath?: boolean;
  /** Where the metrics are registered. Default: prom-client's default registry. `false` turns them off. */
  readonly metrics?: Registry | false;
}

/** A cache in the process that owns the data: the application says itself what has changed (`mutate`, `invalidate`). */
export interface OwnDataCacheOptions extends KeepingOptions {
  /** `acrossInstances()` of `@quorumkit/cache/leader`, where several instances of the application change the same data. */
  readonly instances?: AcrossInstances | undefined;
  /** `followPostgres()` of `@quorumkit/cache/postgres`. Every write to the database then invalidates the cache by itself. */
  readonly database?: DatabaseSource | undefined;
  readonly subscriberId?: undefined;
  readonly origin?: undefined;
  readonly callbackUrl?: undefined;
  readonly auth?: undefined;
}

/** How a frontend caches what another service owns. Durations are milliseconds. */
export interface CoherentCacheOptions extends KeepingOptions {
  /** Names this process to the owner of the data, and is the receiver in the signature of its DELETE calls. Unique among the owner's subscribers; 1 to 128 characters. */
  readonly subscriberId: string;
  /**
   * The service that owns the data: base URL, and its name as the receiver of signed calls. A function where the owner
   * moves between processes, asked before each call: a process that takes over must open its publisher under a higher epoch.
   */
  readonly origin: ServiceAddress | (() => ServiceAddress);
  /** Base URL of the listener of this process that serves `DELETE /cache/…`; a function when the port is only known after listening. */
  readonly callbackUrl: string | (() => string);
  readonly auth: CallAuthentication;
  /** Floors (remembered invalidations) at most; beyond it the oldest ones merge into one for all keys. 1 to 1 000 000, default 1 024. */
  readonly floorsMax?: number;
  /** Taken off every lease for clocks that do not run at quite the same rate: at least drift × lease. Default 50; must be below the owner's lease. */
  readonly leaseMarginMs?: number;
  /** Time between heartbeats; each may take twice as long. The owner's answer lowers it to a quarter of the lease if it is higher. 10 to 60 000, default 500. */
  readonly heartbeatMs?: number;
  /** Start the lease when the module boots (default), or leave it to `LeaseRenewer.start()`. */
  readonly autoStart?: boolean;
  /** Header in which a client sends along what it has seen acknowledged (`formatMinimumVersion`); nothing older is served to it. Default `Min-Version`. */
  readonly minimumVersionHeader?: string;
}

/** Complete, checked, frozen. */
export interface CacheConfig {
  readonly name: string;
  readonly capacity: number;
  readonly maxBytes: number;
  readonly perHost: boolean;
  readonly verify: number;
  readonly onMismatch: KeepingOptions['onMismatch'];
  readonly eviction: EvictionPolicy;
  readonly privateCapacity: number;
  readonly negative: { readonly capacity: number; readonly ttlMs: number };
  readonly ttlMs: number;
  readonly maxTtlMs: number;
  readonly streamBytesMax: number;
  readonly floorsMax: number;
  readonly fillsInFlightMax: number;
  readonly fillTimeoutMs: number;
  readonly leaseMarginMs: number;
  /** In lower case, as Node spells the headers of a request. */
  readonly minimumVersionHeader: string;
  readonly groupsHeader: boolean;
  readonly logDecisions: boolean;
  readonly fastPath: boolean;
  readonly metrics: Registry | false | undefined;
  /** Undefined when the data is this process's own. */
  readonly subscription: SubscriptionConfig | undefined;
  readonly instances?: AcrossInstances | undefined;
  readonly database?: DatabaseSource | undefined;
}

/** How this process hears of what the owner of the data changes. */
export interface SubscriptionConfig {
  readonly subscriberId: string;
  /** Where the owner is now. */
  readonly origin: ServiceAddress;
  readonly callbackUrl: () => string;
  readonly auth: CallAuthentication;
  readonly heartbeatMs: number;
  readonly autoStart: boolean;
}
