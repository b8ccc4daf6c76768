/**
 * Durable storage for one number: the longest cache lease duration that the service that owns the data may have
 * granted. After a restart, `CachePublisher.openRecorded` allows that long for earlier leases to expire.
 *
 * The record must survive every failure that the data survives. Test your implementation with `describeLeaseRecord`
 * from `@quorumkit/cache/testing`.
 */
export interface LeaseRecord {
  /**
   * Returns the last value that was written, in ms, or `undefined` if none was ever written. The publisher calls this
   * method once for each start.
   */
  read(): number | undefined | Promise<number | undefined>;
  /**
   * Stores a lease duration in ms. The value must be durable when the promise resolves. If the promise rejects, later
   * reads may return either the old or the new value.
   */
  write(longestLeaseMs: number): Promise<void>;
}

/** How long a restarted data owner must wait for its earlier cache leases to expire, and what duration to persist. */
export interface LeasePlan {
  /** The time for which leases that the data owner granted before it restarted may still be valid. */
  readonly graceMs: number;
  /** The lease duration that the `LeaseRecord` must contain before this process grants its first lease. */
  readonly longestMs: number;
  /** Whether earlier leases were longer than the new ones, so the stored duration can be lowered after `graceMs`. */
  readonly shrinks: boolean;
}

/**
 * Computes how long a restarted data owner waits for its earlier cache leases to expire, and the duration to persist.
 *
 * @param leaseMs - The duration of the leases that this process grants.
 * @param past - `recordedMs` is the value in the `LeaseRecord`. `unrecordedMs` applies if that is empty: it is the
 * longest lease duration granted before the record was introduced, or 0 at the very first start.
 */
export function planLeases(
  leaseMs: number,
  past: { readonly recordedMs: number | undefined; readonly unrecordedMs: number },
): LeasePlan {
  const graceMs = past.recordedMs ?? past.unrecordedMs;
  // If this process crashes within `graceMs`, both its own leases and those from before its start may be valid. The
  // `LeaseRecord` therefore stores the longer of the two lease durations until `graceMs` has passed.
  const longestMs = Math.max(graceMs, leaseMs);
  return { graceMs, longestMs, shrinks: longestMs > leaseMs };
}
