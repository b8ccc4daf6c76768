import { supersedes, type Session } from './session.js';

/**
 * The cache coherence rules of the service that owns the data, as one function per rule. The model-checking tests
 * disable the rules one at a time, to show that each is needed.
 */
export interface OwnerRules {
  /** Whether a cache gets a lease as soon as it subscribes, before a heartbeat proves that it receives responses. */
  registrationGetsLease(): boolean;
  /** Whether the number in a cache's heartbeat (`echoed`) matches the one it was given on subscribing (`granted`). */
  recognises(granted: number, echoed: number): boolean;
  /** Whether a cache's heartbeat is meant for the data owner's current run (`epoch`), not one before a restart. */
  isCurrentEpoch(epoch: number, echoed: number): boolean;
  /** Whether a lease may be renewed while the subscriber's oldest unacknowledged invalidation has this age. */
  mayRenew(oldestOutstandingMs: number | undefined, renewGuardMs: number): boolean;
  /** Whether a lease may be renewed after a subscriber's unacknowledged keys have exceeded `pendingKeysMax`. */
  mayRenewAfterOverflow(): boolean;
  /** Whether leases that the data owner granted before it restarted may still be valid. */
  graceHolds(graceEndsAt: number, now: number): boolean;
  /** Whether a mutation must wait for a subscriber whose lease expires at `leaseEndsAt`. */
  mustWaitFor(leaseEndsAt: number, now: number): boolean;
  /** Whether a cache whose lease expires at `leaseEndsAt` is unsubscribed instead of being notified of a write. */
  forgetsWhoMissed(leaseEndsAt: number, now: number): boolean;
  /** Whether a new subscription (`later`) proves that nothing is served under the subscription `earlier` any more. */
  registrationEnds(later: Session, earlier: Session): boolean;
  /** Whether the subscription `addressee` has ended, given that `responder` replied to an invalidation sent to it. */
  answerEnds(responder: Session, addressee: Session): boolean;
  /** Whether a cache's acknowledgement of write number `acknowledged` also covers write number `announced`. */
  covers(acknowledged: number, announced: number): boolean;
}

export const ownerRules: OwnerRules = Object.freeze<OwnerRules>({
  // A cache that receives no responses subscribes again and again. If each attempt obtained a lease, writes would wait
  // for leases that are never used.
  registrationGetsLease: () => false,

  // Each time a cache subscribes, it gets a new number that its heartbeats must echo. Without this check, a delayed
  // duplicate of its request could revive an ended subscription, although the cache has missed an invalidation.
  recognises: (granted, echoed) => granted === echoed,

  isCurrentEpoch: (epoch, echoed) => epoch === echoed,

  // Stop renewing once an invalidation is unacknowledged for over `renewGuardMs`. Otherwise a subscriber could block
  // mutations forever if its heartbeats arrive but its invalidations or acknowledgements are lost.
  mayRenew: (oldestOutstandingMs, renewGuardMs) =>
    oldestOutstandingMs === undefined || oldestOutstandingMs <= renewGuardMs,

  mayRenewAfterOverflow: () => false,

  graceHolds: (graceEndsAt, now) => now < graceEndsAt,

  mustWaitFor: (leaseEndsAt, now) => now < leaseEndsAt,

  forgetsWhoMissed: (leaseEndsAt, now) => now >= leaseEndsAt,

  registrationEnds: supersedes,

  // A response to an invalidation ends the addressed subscription only if it names a newer one of the same process. A
  // response from another process proves nothing about the addressed cache, so the write keeps waiting for it.
  answerEnds: supersedes,

  covers: (acknowledged, announced) => announced <= acknowledged,
});
