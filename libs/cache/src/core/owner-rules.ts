import { supersedes, type Session } from './session.js';

/**
 * The coherence rules of the service that owns the data, as one function per rule. The model checks disable them one at
 * a time, to show that each is needed.
 */
export interface OwnerRules {
  /** Whether a cache gets a lease on registering, before the data owner knows that its responses reach that cache. */
  registrationGetsLease(): boolean;
  /** Whether the number in a heartbeat (`echoed`) proves receipt of the registration response with `granted`. */
  recognises(granted: number, echoed: number): boolean;
  /** Whether a heartbeat was meant for the current run (`epoch`) of the data owner, not one before a restart. */
  isOfThisLife(epoch: number, echoed: number): boolean;
  /** Whether a lease may be renewed while the subscriber's oldest unacknowledged invalidation has this age. */
  mayRenew(oldestOutstandingMs: number | undefined, renewGuardMs: number): boolean;
  /** Whether a lease may be renewed after a subscriber's unacknowledged keys have exceeded `pendingKeysMax`. */
  mayRenewCondemned(): boolean;
  /** Whether leases that the data owner granted before it restarted may still be valid. */
  graceHolds(graceEndsAt: number, now: number): boolean;
  /** Whether a mutation must wait for a subscriber whose lease expires at `leaseEndsAt`. */
  mustWaitFor(leaseEndsAt: number, now: number): boolean;
  /**
   * Whether a subscriber that misses a write must start a new session, given that its lease expires at `leaseEndsAt`.
   */
  forgetsWhoMissed(leaseEndsAt: number, now: number): boolean;
  /** Whether the registration of the session `later` proves that the session `earlier` no longer serves anything. */
  registrationEnds(later: Session, earlier: Session): boolean;
  /** Whether the cache session `addressee` has ended, given that `responder` responded to its invalidation. */
  answerEnds(responder: Session, addressee: Session): boolean;
  /** Whether acknowledging the sequence `acknowledged` also acknowledges the sequence `announced`. */
  covers(acknowledged: number, announced: number): boolean;
}

export const ownerRules: OwnerRules = Object.freeze<OwnerRules>({
  // A subscriber that receives no responses registers repeatedly. If each registration obtained a lease, mutations
  // would wait for leases that are never used.
  registrationGetsLease: () => false,

  // Each accepted registration gets a new number, which heartbeats must echo. A late duplicate of an ended session's
  // registration therefore cannot make a cache that has missed an invalidation pass for an empty one.
  recognises: (granted, echoed) => granted === echoed,

  isOfThisLife: (epoch, echoed) => epoch === echoed,

  // Stop renewing once an invalidation is unacknowledged for over `renewGuardMs`. Otherwise a subscriber could block
  // mutations forever if its heartbeats arrive but its invalidations or acknowledgements are lost.
  mayRenew: (oldestOutstandingMs, renewGuardMs) =>
    oldestOutstandingMs === undefined || oldestOutstandingMs <= renewGuardMs,

  mayRenewCondemned: () => false,

  graceHolds: (graceEndsAt, now) => now < graceEndsAt,

  mustWaitFor: (leaseEndsAt, now) => now < leaseEndsAt,

  forgetsWhoMissed: (leaseEndsAt, now) => now >= leaseEndsAt,

  registrationEnds: supersedes,

  // Only a response from a later session of the same process ends a session. A response from a different process proves
  // nothing about the lease holder, so the data owner keeps waiting for the holder.
  answerEnds: supersedes,

  covers: (acknowledged, announced) => announced <= acknowledged,
});
