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
