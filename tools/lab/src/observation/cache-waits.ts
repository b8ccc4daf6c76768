import { publicRoutes } from '@toystore/contracts';
import type { SupervisedService } from '../supervision/supervisor.js';
import type { ServicePeer } from './service-peers.js';

/** How long sales and restocks have waited for caches to acknowledge invalidations since the catalog started. */
export interface CacheWaits {
  /** The pid of the catalog process. The other fields start again at 0 when it changes. */
  readonly pid: number;
  readonly waits: number;
  readonly longestMs: number;
  /**
   * The longest time that a write waited for caches to acknowledge an invalidation, excluding stalls of the catalog. It
   * is at most the sum of {@link timerAllowanceMs} and the `CachePublisher` options `leaseMs` and `renewGuardMs`.
   */
  readonly longestRunningMs: number;
  /** The total time spent waiting for caches to acknowledge invalidations, excluding stalls of the catalog. */
  readonly totalRunningMs: number;
}

/**
 * The tolerated error, in ms, in the catalog's measurement of a wait for cache acknowledgements. Timers are rounded up,
 * and the catalog does not detect its own stalls of less than 25 ms.
 */
export const timerAllowanceMs = 50;

const deadlineMs = 2_000;
const series = {
  waits: 'cache_publisher_ack_wait_seconds_count',
  longest: 'cache_publisher_ack_wait_seconds_max',
  longestRunning: 'cache_publisher_ack_wait_running_seconds_max',
  totalRunning: 'cache_publisher_ack_wait_running_seconds_total',
} as const;

/**
 * Reads from the catalog's metrics how long its writes have waited for cache invalidations. Resolves to undefined if
 * the catalog is not running or does not respond in time, and rejects if the metrics are missing.
 */
export async function cacheWaitsOf(
  { pid, state }: SupervisedService,
  { transport }: ServicePeer,
): Promise<CacheWaits | undefined> {
  if (state !== 'running' || pid === null) return undefined;
  const response = await transport
    .request({ method: 'GET', path: publicRoutes.metrics, deadlineMs })
    .catch(() => undefined);
  if (response?.status !== 200) return undefined;
  const text = response.body.toString('utf8');
  return {
    pid,
    waits: valueOf(text, series.waits),
    longestMs: valueOf(text, series.longest) * 1000,
    longestRunningMs: valueOf(text, series.longestRunning) * 1000,
    totalRunningMs: valueOf(text, series.totalRunning) * 1000,
  };
}

function valueOf(text: string, name: string): number {
  const line = text.split('\n').find((each) => each.startsWith(`${name} `));
  const value = Number(line?.slice(name.length + 1));
  if (line !== undefined && Number.isFinite(value)) return value;
  throw new TypeError(
    `The catalog's metrics have no numeric value for ${name}. Check that the catalog and the lab run the same release.`,
  );
}
