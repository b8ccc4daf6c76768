import type { MetricsRegistry } from '../integrations/metrics-registry.js';
import type { CallAuthentication } from '../calls/call-authenticator.js';
import type { HttpCaller } from '../calls/http-caller.js';

/**
 * Determines when a mutation resolves. With `strict`, it resolves when no subscriber can serve the old value any more.
 * With `background`, it resolves immediately after the commit, and subscribers may serve stale data for up to one
 * lease.
 */
export type AcknowledgementMode = 'strict' | 'background';

/**
 * The options of {@link CachePublisherModule}, which runs in the service that owns the data. All durations are in
 * milliseconds.
 */
export interface CachePublisherOptions {
  /** Authenticates calls to and from subscribers. Use `'none'` only for processes on one machine. */
  readonly auth: CallAuthentication;
  /**
   * The time for which a subscriber may serve cached entries without contact with this service. It also bounds how long
   * a mutation waits for an unreachable subscriber, which is at most `leaseMs + renewGuardMs`. The range is 100 to
   * 600,000, and the default is 2,000.
   *
   * A subscriber without a lease serves no hits. During a partition, writes wait only once for the unreachable
   * subscriber's lease, which takes at most 2.25 s by default.
   */
  readonly leaseMs?: number;
  /**
   * The interval at which subscribers are asked to send heartbeats. The range is 10 to a quarter of `leaseMs`. The
   * default is 500, or a quarter of `leaseMs` if that is less.
   */
  readonly heartbeatMs?: number;
  /**
   * The publisher does not renew the lease of a subscriber that has left an invalidation unacknowledged for longer than
   * this. A subscriber that sends heartbeats but receives nothing therefore cannot block mutations indefinitely. The
   * value must be less than `leaseMs`. The default is 250, or a quarter of `leaseMs` if that is less.
   */
  readonly renewGuardMs?: number;
  /**
   * Determines when `mutate` resolves. With `'strict'`, the default, it resolves when no subscriber can serve the old
   * value any more. With `'background'`, it resolves immediately after the commit, and subscribers may serve stale data
   * for up to one lease.
   */
  readonly mode?: AcknowledgementMode;
  /** The maximum number of caches subscribed at one time. The range is 1 to 10,000, and the default is 64. */
  readonly subscribersMax?: number;
  /**
   * The maximum number of keys with an unacknowledged invalidation, for each subscriber. A subscriber that exceeds it
   * loses its lease. The range is 1 to 1,000,000, and the default is 4,096.
   */
  readonly pendingKeysMax?: number;
  /**
   * The maximum number of mutations that are committing or waiting for acknowledgements. Beyond it, `mutate` rejects
   * before it commits. The range is 1 to 10,000,000, and the default is 10,000.
   */
  readonly mutationsWaitingMax?: number;
  /**
   * The number of connections to each subscriber. The range is 1 to 256, and the default is 8.
   *
   * These connections carry only DELETE requests, so a write never shares a pool with the request that it waits for.
   */
  readonly connectionsPerSubscriber?: number;
  /**
   * The timeout of one invalidation (a DELETE request to a subscriber). The publisher retries the request until the
   * subscriber's lease expires. For a slow subscriber, the timeout grows to four times this value.
   * The range is 10 to 60,000, and the default is 400.
   */
  readonly deliveryTimeoutMs?: number;
  /**
   * The hosts that a subscriber's `callbackUrl` may name: `'loopback'`, `'any'`, or a list of host names. The default
   * is `'any'`, or `'loopback'` with `auth: 'none'`.
   */
  readonly callbackHosts?: 'loopback' | 'any' | readonly string[];
  /**
   * Creates a transport to a subscriber that replaces HTTP. The function also receives the default HTTP client, which
   * the transport can use as a fallback and must close. The transport must authenticate the sender as strongly as
   * `auth` does.
   */
  readonly openCaller?: (
    subscriber: { readonly id: string; readonly callbackUrl: string },
    http: HttpCaller,
  ) => HttpCaller;
  /**
   * The registry for the publisher's metrics. The default is prom-client's default registry. `false` disables the
   * metrics.
   * With `@prometheus-io/client`, pass its `register`.
   *
   * - `cache_publisher_ack_wait_seconds`: a histogram of the times that writes waited for acknowledgements.
   * - `cache_publisher_ack_wait_seconds_max`: the longest wait since startup.
   * - `cache_publisher_ack_wait_running_seconds_max`: the longest wait, excluding stalls of this process.
   * - `cache_publisher_ack_wait_running_seconds_total`: the sum of all waits, excluding stalls of this process.
   * - `cache_publisher_acknowledged_total`: invalidations that subscribers acknowledged.
   * - `cache_publisher_retries_total`: invalidations that were sent again.
   * - `cache_publisher_sessions_voided_total`: heartbeats from unknown or ended sessions.
   * - `cache_publisher_renewals_refused_total`: lease renewals that were denied because of an outstanding invalidation.
   * - `cache_publisher_subscribers`: current subscriber sessions.
   * - `cache_publisher_mutations_waiting`: writes that are waiting for acknowledgements.
   *
   * A stall is a period in which the process was stopped, blocked or not given a processor. Excluding stalls, a wait
   * takes at most `leaseMs + renewGuardMs`, plus 50 ms for timers.
   */
  readonly metrics?: MetricsRegistry | false;
}

/** The publisher's options after validation, with all defaults applied. The object is frozen. */
export interface PublisherConfig extends Required<Omit<CachePublisherOptions, 'openCaller' | 'metrics'>> {
  readonly openCaller: CachePublisherOptions['openCaller'];
  readonly metrics: MetricsRegistry | false | undefined;
}
