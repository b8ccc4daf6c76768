/**
 * A time-limited permission to serve cached values, granted by the service that owns the data. Times are in
 * milliseconds on the cache's own monotonic clock, which is never compared with the owner's clock.
 *
 * Source: C. Gray, D. Cheriton, "Leases: An Efficient Fault-Tolerant Mechanism for Distributed File Cache Consistency",
 * 1989.
 */
export type Lease =
  | { readonly kind: 'none' }
  /**
   * The cache is registering with the data owner. It has been emptied, and may not serve or store anything until a
   * heartbeat obtains a lease.
   */
  | { readonly kind: 'asked'; readonly session: string; readonly grant: Grant | undefined }
  | {
      readonly kind: 'held';
      readonly session: string;
      readonly grant: Grant;
      readonly until: number;
      readonly epoch: number;
    };

/** The data owner's response when a cache registers as a subscriber. The cache echoes it in every heartbeat. */
export interface Grant {
  readonly epoch: number;
  readonly number: number;
}

export const noLease: Lease = Object.freeze({ kind: 'none' });

/**
 * Whether the lease is valid now. The cache checks this before it serves a hit or lets a request share a load in
 * flight. An expired lease can become valid again through a renewal.
 */
export function leaseInForce(lease: Lease, now: number): boolean {
  return lease.kind === 'held' && now < lease.until;
}

export function sessionOf(lease: Lease): string | undefined {
  return lease.kind === 'none' ? undefined : lease.session;
}

export function remainingMs(lease: Lease, now: number): number {
  return lease.kind === 'held' ? Math.max(0, lease.until - now) : 0;
}
