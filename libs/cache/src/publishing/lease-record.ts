/**
 * Durable storage for one number: the longest lease duration that a run of the owner may have granted.
 * `CachePublisher.openRecorded` uses that number as its grace period after a restart.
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

/** How long a restarted owner must wait for the leases that it granted before, and what it must record. */
export interface LeasePlan {
  /** The time for which leases that the data owner granted before it restarted may still be valid. */
  readonly graceMs: number;
  /** The lease duration that the `LeaseRecord` must contain before this process grants its first lease. */
  readonly longestMs: number;
  /** Whether `longestMs` exceeds the current lease duration, so that the record can be lowered after `graceMs`. */
  readonly shrinks: boolean;
}

/**
 * Computes the grace period of a new run, and the value to record.
 *
 * @param leaseMs - The lease duration of this run.
 * @param past - `recordedMs` is the value in the record. `unrecordedMs` applies if the record is empty: it is the
 * longest lease duration of earlier runs that kept no record, or 0 if there was no earlier run.
 */
export function planLeases(
  leaseMs: number,
  past: { readonly recordedMs: number | undefined; readonly unrecordedMs: number },
): LeasePlan {
  const graceMs = past.recordedMs ?? past.unrecordedMs;
  // If this process crashes within `graceMs`, both its own leases and those from before its start may be valid. The
  // record therefore keeps the longer duration until `graceMs` has passed.
  const longestMs = Math.max(graceMs, leaseMs);
  return { graceMs, longestMs, shrinks: longestMs > leaseMs };
}
