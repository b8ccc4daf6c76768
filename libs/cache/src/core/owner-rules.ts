import { supersedes, type Session } from './session.js';

/**
 * The coherence rules of the service that owns the data, as one function per rule. The model checks disable them one at
 * a time, to show that each is needed.
 */
export interface OwnerRules {
  /** Whether a registration obtains a lease before the owner knows that its response reaches the subscriber. */
  registrationGetsLease(): boolean;
  /** Whether a heartbeat that echoes the grant `echoed` proves that the subscriber received the grant `granted`. */
  recognises(granted: number, echoed: number): boolean;
  /** Whether a heartbeat was meant for the current run of the owner. */
  isOfThisLife(epoch: number, echoed: number): boolean;
  /** Whether a lease may be renewed while the subscriber's oldest unacknowledged invalidation has this age. */
  mayRenew(oldestOutstandingMs: number | undefined, renewGuardMs: number): boolean;
  /** Whether a lease may be renewed after the session has exceeded `pendingKeysMax`. */
  mayRenewCondemned(): boolean;
  /** Whether leases from an earlier run of the owner may still be valid. */
  graceHolds(graceEndsAt: number, now: number): boolean;
  /** Whether a mutation must wait for a subscriber whose lease expires at `leaseEndsAt`. */
  mustWaitFor(leaseEndsAt: number, now: number): boolean;
  /**
   * Whether a subscriber that misses a write must start a new session, given that its lease expires at `leaseEndsAt`.
   */
  forgetsWhoMissed(leaseEndsAt: number, now: number): boolean;
  /** Whether the registration of the session `later` proves that the session `earlier` no longer serves anything. */
  registrationEnds(later: Session, earlier: Session): boolean;
  /**
   * Whether the session `addressee` has ended, given that `responder` responded to a DELETE that was sent to it.
   */
  answerEnds(responder: Session, addressee: Session): boolean;
  /** Whether acknowledging the sequence `acknowledged` also acknowledges the sequence `announced`. */
  covers(acknowledged: number, announced: number): boolean;
}

export const ownerRules: OwnerRules = Object.freeze<OwnerRules>({
  // A subscriber that receives no responses registers repeatedly. If each registration obtained a lease, mutations
  // would wait for leases that are never used.
  registrationGetsLease: () => false,

  // A duplicate of a registration may arrive after its session has ended with unacknowledged invalidations. The
  // duplicate receives a different grant, so a cache that has missed an invalidation is not mistaken for an empty one.
  recognises: (granted, echoed) => granted === echoed,

  isOfThisLife: (epoch, echoed) => epoch === echoed,

  // Without this limit, a subscriber could block mutations forever if its heartbeats arrive but the DELETEs to it, or
  // its responses, are lost.
  mayRenew: (oldestOutstandingMs, renewGuardMs) =>
    oldestOutstandingMs === undefined || oldestOutstandingMs <= renewGuardMs,

  mayRenewCondemned: () => false,

  graceHolds: (graceEndsAt, now) => now < graceEndsAt,

  mustWaitFor: (leaseEndsAt, now) => now < leaseEndsAt,

  forgetsWhoMissed: (leaseEndsAt, now) => now >= leaseEndsAt,

  registrationEnds: supersedes,

  // A response from a different process proves nothing about the process that holds the lease, so the owner keeps
  // waiting for it.
  answerEnds: supersedes,

  covers: (acknowledged, announced) => announced <= acknowledged,
});
