import type { MetricsRegistry } from '../integrations/metrics-registry.js';
import type { CallAuthentication } from '../calls/call-authenticator.js';
import type { ServiceAddress } from '../calls/moving-caller.js';
import type { EvictionPolicyName } from '../core/slots/eviction.js';
import type { EvictionPolicy } from '../core/slots/slots.js';
import type { CacheMismatch, CacheSettings } from './cache-settings.js';
import type { DatabaseSource } from './followed-database.js';
import type { AcrossInstances } from './other-instances.js';

/**
 * The options that apply in every mode of the cache. All durations are integers, in milliseconds.
 *
 * A _load_ is one run of a handler or a `wrap` function to fill an entry.
 */
export interface KeepingOptions {
  /**
   * The name of this cache in the `Cache-Status` header and in metrics. It has 1 to 64 letters, digits, `_`, `.` or
   * `-`, and starts with a letter. Default: `cache`.
   */
  readonly name?: string;
  /** The maximum number of entries that all users share, from 0 (store none) to 100,000. Default: 1,000. */
  readonly capacity?: number;
  /**
   * The maximum estimated memory of shared and private entries together, in bytes, from 0 to 1 TiB. At the limit, the
   * cache first evicts from whichever of the two kinds uses more memory. A single value that is larger than this is not
   * stored. Default: 64 MiB.
   */
  readonly maxBytes?: number;
  /**
   * Whether each value of the `Host` and `X-Forwarded-Host` headers has its own entries. An invalidation removes the
   * entries of all hosts. Set it to false if no response depends on the host. Default: true.
   *
   * A server that listens again on another port, as it does under supertest, keeps the entries of its loopback hosts.
   */
  readonly perHost?: boolean;
  /**
   * Request headers that no response depends on, such as your own request ID. A name may end in `*`, and `'*'` ignores
   * all headers. Every other header is part of a route's key, except for the well-known ones of transport, conditional
   * requests, browsers, proxies and tracing. This option affects neither `perHost` nor the rules for `Authorization`
   * and `Cookie`. Default: none.
   *
   * A header that a response names in `Vary` is part of that route's key from then on, even if it is ignored or well
   * known. The exceptions are `Accept-Encoding` and `Origin` if middleware names them, as it does for compression and
   * CORS. If an outer interceptor or a hook names a header only after the handler has returned, the cache detects it
   * when that response ends, so requests until then may share the response. The route's `vary` option has no such delay.
   */
  readonly ignoreHeaders?: readonly string[] | undefined;
  /**
   * Values that no response of any route depends on, such as `'request.startTime'`. They have the same effect as in
   * {@link CachedOptions.ignoreLocals}, which is safer because it covers one route. Default: none.
   */
  readonly ignoreLocals?: readonly string[] | undefined;
  /**
   * The fraction of hits, from 0 to 1, that the cache loads again and compares with the cached value. Use it to find
   * writes that fail to invalidate a key. Default: 0.
   *
   * For a route, the comparison covers the method's result and its stored headers. A 4xx error counts as a difference, and
   * timing headers such as `Expires` do not.
   *
   * If the values differ although nothing was invalidated, the cache logs an error, removes the entry, counts the
   * mismatch and calls `onMismatch`. The request still receives the cached response. A verified hit takes as long as a
   * miss. A response that changes without a write, such as one that contains the current time, is reported too.
   *
   * During a write, and in the modes for several processes, an invalidation may still be in flight. The cache then
   * reports the difference 3 s later, if the entry is still there.
   */
  readonly verify?: number;
  /**
   * Called for each difference that `verify` finds, after the difference has been logged.
   *
   * If the callback throws, the request fails. The exception is a report that the cache has delayed to wait for an
   * invalidation, which it does during a `mutate` and in the modes for several processes. The error is then only
   * logged.
   */
  readonly onMismatch?: (mismatch: CacheMismatch) => void;
  /**
   * Selects the shared entry to evict when the cache is full.
   *
   * - `'lru'` (the default) evicts the least recently used entry.
   * - `'sieve'` uses the SIEVE algorithm, which evicts the oldest entry that has not been used recently. A scan
   *   of keys that are requested only once then does not evict popular entries.
   * - A function creates your own {@link Slots}. They must pass `describeSlots` from `@quorumkit/cache/testing`.
   */
  readonly eviction?: EvictionPolicyName | EvictionPolicy;
  /**
   * The maximum number of entries of routes with `scope: 'private'`, from 0 to 100,000. These entries do not count
   * against `capacity`, and the least recently used one is evicted first. Default: 10,000.
   */
  readonly privateCapacity?: number;
  /**
   * The limits for absences, which are cached results that say that a resource does not exist. They do not count
   * against the `capacity` for values.
   *
   * - `capacity` is the maximum number of absences, from 0 to 100,000. With 0, none are stored. Default: 64.
   * - `ttlMs` is the time after which an absence expires, from 1 to 86,400,000. Default: 5,000.
   */
  readonly negative?: { readonly capacity?: number; readonly ttlMs?: number };
  /**
   * The time after which an entry expires, unless its route or its `wrap` or `fetch` call sets another. It ranges from
   * 1 to `maxTtlMs`. Default: 60,000, or `maxTtlMs` if that is lower.
   */
  readonly ttlMs?: number;
  /**
   * The upper limit for the `ttlMs` of any route or call, from 1 to 86,400,000. Longer times are reduced to this value.
   * Default: 86,400,000, or 60,000 if another service owns the data.
   */
  readonly maxTtlMs?: number;
  /**
   * The size of the largest `StreamableFile` or stream that is stored, in bytes, from 0 to 1 GiB. A larger body is
   * streamed to the client and is not cached. A load includes reading the stream up to this size. Default: 1 MiB.
   */
  readonly streamBytesMax?: number;
  /**
   * The maximum number of concurrent loads across all keys, from 1 to 100,000. A read that would exceed it fails with
   * {@link CacheOverloadedError}, unless `followPostgres` has suspended caching for it. If you do not set this option,
   * no read fails, and loads beyond 1,024 run uncached.
   */
  readonly fillsInFlightMax?: number;
  /**
   * The timeout of a load, from 1 to 600,000. A load that takes longer is aborted, and the read fails with
   * {@link FillTimeoutError}. Default: none.
   *
   * Without a timeout, a hung load does not block its key. When a load has run for 5 s, or for 60 s if the cache follows
   * a database, one of the callers that wait for it starts another. That delay doubles each time. The waiting callers
   * receive the first valid result. A caller of `wrap` or `fetch` then aborts a load that it has started meanwhile,
   * whereas a route's request waits for its own load.
   */
  readonly fillTimeoutMs?: number;
  /**
   * Whether the `Cache-Groups` header (RFC 9875) lists a response's groups (invalidation tags). Default: false.
   *
   * The header is not sent for an entry with more than 32 groups. A name that does not consist of 1 to 128 printable
   * ASCII characters appears in a shortened form with a hash.
   */
  readonly groupsHeader?: boolean;
  /** Whether to log the reason for each hit, miss and bypass at debug level. Default: false. */
  readonly logDecisions?: boolean;
  /**
   * The registry for the cache's metrics, or `false` to turn them off. Default: prom-client's default registry.
   * With `@prometheus-io/client`, pass its `register`.
   *
   * The label `cache` contains the name of the cache. These are the counters:
   *
   * - `cache_requests_total{result}`: requests. The result is `hit`, `negative_hit` (a cached absence), `stale_hit`,
   *   `stale_on_error`, `miss`, `collapsed` (shared a load), `pass` (no lease), `bypass`, `refused` (over
   *   `fillsInFlightMax`) or `error`.
   * - `cache_invalidations_total{source,outcome}`: invalidations. The source is `delete`, `group`, `collection`,
   *   `heartbeat` or `manual` (without a version). The outcome is `dropped` (an entry was removed), `raised` (only the
   *   oldest acceptable version was raised) or `unchanged`.
   * - `cache_flushes_total{reason}`: times that the cache was emptied. The reason is `start` (the first registration),
   *   `epoch` (a new run of the owner), `session` (a lost session or database connection), `schema` (DDL) or `cleared`
   *   (a call of `clear`).
   * - `cache_evictions_total`: entries that were evicted to make room.
   * - `cache_stale_fills_prevented_total`: loads that were not stored because they may predate an invalidation.
   * - `cache_late_joins_prevented_total`: requests that did not share a load because it predated an invalidation.
   * - `cache_overtaken_total`: loads that were invalidated while loading on every attempt.
   * - `cache_below_minimum_total`: requests that required a newer version than the cached one.
   * - `cache_session_voids_total`: sessions that the owning service no longer recognized.
   * - `cache_heartbeats_failed_total`: registrations and heartbeats without a usable response.
   * - `cache_verified_total`: hits that `verify` checked.
   * - `cache_mismatches_total`: verified hits that differed from a new load.
   * - `cache_owner_regressions_total`: loads that show that the owning service invalidated before it committed.
   *
   * These are the gauges:
   *
   * - `cache_entries`, `cache_private_entries` and `cache_negative_entries`: shared entries, entries of private routes,
   *   and cached absences.
   * - `cache_bytes`: the estimated memory of shared and private entries.
   * - `cache_fills_in_flight`: loads in flight, including those that timed out and are still running.
   * - `cache_floors`: invalidations that are remembered for individual keys.
   * - `cache_lease_state{state}`: 1 for the current state of the lease, which is `in_force`, `expired`, `asked`
   *   (registering) or `none`.
   * - `cache_lease_remaining_seconds`: the time until the lease expires.
   *
   * A cache that follows PostgreSQL adds:
   *
   * - `cache_table_invalidations_total{route,table}`: entries that were removed by writes to a table. There is a series
   *   for each table that the route depends on.
   * - `cache_uncacheable_loads_total{route,reason}`: loads that were not cached because their tables cannot be
   *   followed.
   * - `cache_database_up`: 1 if the last poll succeeded.
   * - `cache_database_polls_total`: successful polls.
   * - `cache_tables_without_trigger`: watched tables whose trigger is missing or disabled.
   *
   * A cache with `acrossInstances()` adds:
   *
   * - `cache_instance_state{state}`: 1 for the current state of this instance, which is `serving`, `tells_only` (sends
   *   invalidations but does not cache), `no_leader`, `leader_unreachable`, `awaiting_lease` or `stopped`.
   * - `cache_changes_total{outcome}`: calls of `mutate`. The outcome is `acknowledged`, `refused` or `unacknowledged`.
   */
  readonly metrics?: MetricsRegistry | false;
}

/**
 * The options of a cache for the application's own data. They add one of these modes to {@link KeepingOptions}:
 *
 * - `instances: 'one'` declares that this process makes all writes, and reports them with `mutate` or `invalidate`. A
 *   second process would serve old values until they expire.
 * - `instances: acrossInstances()`, from `@quorumkit/cache/leader`, reports such writes to all instances.
 * - `database: followPostgres(…)`, from `@quorumkit/cache/postgres`, invalidates the cache automatically after every
 *   write to the database.
 */
export type OwnDataCacheOptions = KeepingOptions &
  Partial<Readonly<Record<'subscriberId' | 'origin' | 'callbackUrl' | 'auth', undefined>>> &
  (
    | { readonly instances: 'one' | AcrossInstances; readonly database?: undefined }
    | { readonly database: DatabaseSource; readonly instances?: undefined }
  );

/**
 * The options of {@link CoherentCacheModule} for a subscriber, which is a process that caches data owned by another
 * service. All durations are in milliseconds.
 *
 * To cache the application's own data, pass {@link OwnDataCacheOptions} instead.
 */
export interface CoherentCacheOptions extends KeepingOptions {
  /**
   * The name under which this process registers with the owner of the data. It has 1 to 128 characters, and must be
   * unique among the owner's subscribers. It is also the receiver in the signature of the owner's DELETE requests.
   */
  readonly subscriberId: string;
  /**
   * The service that owns the data: its base URL, and its name as the receiver of signed calls.
   *
   * Pass a function if ownership moves between processes. The cache calls it before each call to the owner. A process
   * that takes over as the owner must open its publisher with a higher epoch.
   */
  readonly origin: ServiceAddress | (() => ServiceAddress);
  /**
   * The base URL of the listener in this process that serves `DELETE /cache/…`. Pass a function if the port is known
   * only after the listener has started.
   */
  readonly callbackUrl: string | (() => string);
  /** Authenticates the calls to and from the owner. Pass a {@link CallAuthenticator}, or `'none'`. */
  readonly auth: CallAuthentication;
  /**
   * The maximum number of invalidations that are remembered for individual keys, from 1 to 1,000,000. Beyond it, the
   * oldest ones are merged into one minimum version for all keys. Default: 1,024.
   */
  readonly floorsMax?: number;
  /**
   * The time that is subtracted from each lease to allow for clock drift, from 0 to 60,000. It must be at least the
   * drift rate multiplied by the lease duration, and less than the owner's `leaseMs`. With the default lease, the
   * default margin allows clock rates to differ by 2.5%. Default: 50.
   */
  readonly leaseMarginMs?: number;
  /**
   * The interval between heartbeats, from 10 to 60,000. A heartbeat times out after twice the interval. If the interval
   * is longer than a quarter of the lease, the owner's response shortens it. Default: 500.
   */
  readonly heartbeatMs?: number;
  /**
   * Whether to request a lease when the application starts. With false, call `start()` on {@link LeaseRenewer}
   * yourself. Default: true.
   */
  readonly autoStart?: boolean;
  /**
   * The request header in which a client sends the version of its last acknowledged write, as formatted by
   * {@link formatMinimumVersion}. The cache serves no older entry to that request. Default: `Min-Version`.
   */
  readonly minimumVersionHeader?: string;
}

/** The settings, and the sources from which `chooseMode` builds a mode. */
export interface CacheConfig extends CacheSettings {
  readonly instances?: AcrossInstances | undefined;
  readonly database?: DatabaseSource | undefined;
}
