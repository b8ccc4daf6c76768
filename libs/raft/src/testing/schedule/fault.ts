import type { MembershipChange } from '../../configuration.js';
import type { DiskConditions } from '../simulated-disk.js';
import type { NetworkConditions } from '../simulated-network.js';

/**
 * The target of a fault: either the name of a replica, or `leader` for the replica that leads when the fault is
 * injected. If there is no leader, `leader` means the first replica.
 */
export type Victim = string;

/** Which messages of an isolated replica are lost: those that it sends (`out`), those sent to it (`in`), or both. */
export type Direction = 'both' | 'in' | 'out';

/**
 * One fully specified fault. No parameter is chosen at random when it is injected. Times are in virtual milliseconds.
 */
export type Fault =
  | { readonly kind: 'kill'; readonly victim: Victim; readonly downMs: number }
  /**
   * A power failure, which kills all replicas simultaneously. Each restarts after its own time in `downMs`. The list is
   * repeated if there are more replicas than times.
   */
  | { readonly kind: 'killAll'; readonly downMs: readonly number[] }
  | { readonly kind: 'pause'; readonly victim: Victim; readonly forMs: number }
  | { readonly kind: 'isolate'; readonly victim: Victim; readonly direction: Direction; readonly forMs: number }
  | {
      readonly kind: 'cut';
      readonly from: Victim;
      readonly to: Victim;
      readonly oneWay: boolean;
      readonly forMs: number;
    }
  /** Partitions the replicas in `side` from all the others. */
  | { readonly kind: 'split'; readonly side: readonly Victim[]; readonly forMs: number }
  /** Every replica can reach a majority, but no two replicas reach the same one (Jepsen's majorities ring). */
  | { readonly kind: 'ring'; readonly forMs: number }
  | { readonly kind: 'heal' }
  | { readonly kind: 'badNetwork'; readonly conditions: NetworkConditions; readonly forMs: number }
  | {
      readonly kind: 'badLink';
      readonly from: Victim;
      readonly to: Victim;
      readonly conditions: NetworkConditions;
      readonly forMs: number;
    }
  | { readonly kind: 'slowDisk'; readonly victim: Victim; readonly conditions: DiskConditions; readonly forMs: number }
  /** The next fsync fails, which makes the process exit. It restarts after `downMs`. */
  | { readonly kind: 'failDisk'; readonly victim: Victim; readonly downMs: number }
  | { readonly kind: 'jumpClock'; readonly victim: Victim; readonly byMs: number }
  | { readonly kind: 'driftClock'; readonly victim: Victim; readonly speed: number; readonly forMs: number }
  /** The victim is notified that the process of `peer` has exited (`peerGone`), although it may still be alive. */
  | { readonly kind: 'wrongGone'; readonly victim: Victim; readonly peer: Victim }
  /**
   * Asks the victim to start an election immediately. The request's `observedTerm` is `termOffset` plus the leader's
   * term, or plus the victim's own term if there is no leader.
   */
  | { readonly kind: 'nominate'; readonly victim: Victim; readonly termOffset: number }
  | { readonly kind: 'forgetLeader'; readonly victims: readonly Victim[]; readonly termOffset: number }
  | { readonly kind: 'transfer'; readonly target: Victim | undefined }
  | { readonly kind: 'stepDown' }
  /**
   * Replaces the victim's disk with an empty one. The fault is skipped if the group could not survive the loss of one
   * more replica's data.
   */
  | { readonly kind: 'loseStore'; readonly victim: Victim; readonly downMs: number }
  /**
   * Flips a bit in the victim's stored data, which is detected at its next start. The fault is skipped if the group
   * could not survive the loss of that replica's data.
   */
  | { readonly kind: 'flipBit'; readonly victim: Victim; readonly place: number }
  | { readonly kind: 'changeMembership'; readonly change: MembershipChange['kind']; readonly member: Victim };

/** The kinds of fault that a plan can contain. */
export type FaultKind = Fault['kind'];

/** A fault, and the virtual time in ms at which it is injected. */
export interface TimedFault {
  readonly atMs: number;
  readonly fault: Fault;
}

/** Formats a fault as one human-readable line. */
export function describeFault({ atMs, fault }: TimedFault): string {
  const { kind, ...about } = fault;
  const details = Object.entries(about).map(([name, value]) => `${name} ${JSON.stringify(value)}`);
  return `${atMs.toFixed(1).padStart(9)} ms  ${kind} ${details.join(', ')}`.trimEnd();
}
