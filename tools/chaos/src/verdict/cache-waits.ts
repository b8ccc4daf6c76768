import { type CacheWaits, timerAllowanceMs } from '@toystore/lab';
import type { LeaseTimes } from './sale-delay.js';

/** How long the catalog processes of one run waited for caches to acknowledge invalidations. Times are in ms. */
export interface CacheWaitVerdict {
  readonly waits: number;
  readonly longestMs: number;
  /**
   * The longest time that a write waited for caches to acknowledge an invalidation, excluding time in which the catalog
   * process was paused, blocked or not scheduled. This value must not exceed `boundMs`.
   */
  readonly longestRunningMs: number;
  readonly boundMs: number;
  readonly violations: readonly string[];
}

/**
 * Checks that no sale or restock waited for cache invalidations longer than an unresponsive cache can keep its lease.
 * Only the last metrics sample of each catalog process is used, because the reported values never decrease.
 */
export function judgeCacheWaits(
  readings: readonly CacheWaits[],
  { leaseMs, renewGuardMs }: LeaseTimes,
): CacheWaitVerdict {
  const incarnations = [...new Map(readings.map((reading) => [reading.pid, reading])).values()];
  const boundMs = leaseMs + renewGuardMs + timerAllowanceMs;
  return {
    waits: incarnations.reduce((sum, { waits }) => sum + waits, 0),
    longestMs: Math.round(Math.max(0, ...incarnations.map((incarnation) => incarnation.longestMs))),
    longestRunningMs: Math.round(Math.max(0, ...incarnations.map((incarnation) => incarnation.longestRunningMs))),
    boundMs,
    violations: [
      ...(incarnations.length === 0 ? ['The catalog never reported how long sales waited for caches.'] : []),
      ...incarnations
        .filter((incarnation) => incarnation.longestRunningMs > boundMs)
        .map(
          (incarnation) =>
            `A sale waited ${Math.round(incarnation.longestRunningMs)} ms for caches in the catalog of pid ${incarnation.pid}, excluding ` +
            `stalls of the catalog (${Math.round(incarnation.longestMs)} ms with them); at most ${boundMs} ms are guaranteed.`,
        ),
    ],
  };
}
