import type { MembershipChange } from './configuration.js';
import type { LogIndex, ReplicaId, Term } from './ids.js';
import type { Message } from './message.js';

/**
 * An event that the driver reports to a replica. {@link step} takes one input and returns the resulting effects.
 *
 * The driver chooses the `id` of each proposal, membership change and read. The core returns that `id` with the result,
 * in the `accepted`, `rejected` or `reads` effect.
 *
 * `peerGone`, `forgetLeader` and `nominate` are hints, which let an election start before the election timeout expires.
 * A hint never decides a vote. An incorrect hint can cause an unnecessary election, but cannot violate safety.
 */
export type Input =
  /**
   * Reports that time has passed. Pass a tick when the time from `nextDeadline(raft)` is reached. Extra ticks are
   * harmless.
   */
  | { readonly kind: 'tick' }
  /** Delivers a message from a peer, which the driver must have authenticated. */
  | { readonly kind: 'message'; readonly from: ReplicaId; readonly message: Message }
  /**
   * Reports that the batch with this `sequence` is durable, which implies that all earlier batches are durable. The
   * commit rule counts only entries that are on disk.
   */
  | { readonly kind: 'persisted'; readonly sequence: number }
  /**
   * Proposes commands, which the leader appends in order. The driver chooses each `id`, and must not reuse it in the
   * same process.
   */
  | { readonly kind: 'propose'; readonly proposals: readonly Proposal[] }
  /**
   * Reports that the process of `peer` has exited, which the driver knows because its port refuses connections. If that
   * peer is the leader, this hint avoids the wait for the election timeout. An incorrect hint can cause an unnecessary
   * election, but never violates safety.
   */
  | { readonly kind: 'peerGone'; readonly peer: ReplicaId }
  /**
   * Reports that an external failure detector considers the leader of `observedTerm` dead (like etcd's ForgetLeader).
   * The replica ignores the hint if it has received a message from a leader within two heartbeat intervals, or if it is
   * in a later term.
   */
  | { readonly kind: 'forgetLeader'; readonly observedTerm: Term }
  /**
   * A hint that the leader of `observedTerm` is dead, like `forgetLeader`, that also makes this replica start an
   * ordinary pre-vote and election immediately. Nominations are rate-limited, and never override a vote.
   */
  | { readonly kind: 'nominate'; readonly observedTerm: Term }
  /**
   * Starts a leadership transfer (dissertation §3.10). Without a `target`, the leader chooses a voter that has caught
   * up, preferring a fast disk first and then a high priority.
   *
   * If `handOverDue` named the target, pass on its `reason`. When a transfer with the reason `priority` fails, the
   * target must wait longer before the next one.
   */
  | {
      readonly kind: 'transferLeadership';
      readonly target: ReplicaId | undefined;
      readonly reason?: HandOverReason | undefined;
    }
  /**
   * On a leader, restarts the wait (`priorityTakeoverStableMs`) before a higher-priority follower may take over. A
   * driver passes this input to decline a leadership transfer that `handOverDue` reported.
   */
  | { readonly kind: 'postponeTakeover' }
  /**
   * Makes the leader give up leadership without waiting for a successor, for example because its disk is full or the
   * user's code failed to start its leader-only work. The voter with the longest log receives TimeoutNow.
   */
  | { readonly kind: 'stepDown'; readonly reason: string }
  /**
   * Requests a linearizable read (dissertation §6.4). The leader confirms its leadership with a quorum, and then
   * returns in `reads` the index up to which the driver must apply entries before it reads.
   */
  | { readonly kind: 'readIndex'; readonly id: number }
  /**
   * Requests a change of one member of the group (dissertation §4). As for a proposal, the result is returned in
   * `accepted` or `rejected`. An accepted change takes effect immediately, and is final when the entry at the returned
   * index is committed. The `id` must not collide with the ids of proposals.
   */
  | { readonly kind: 'changeMembership'; readonly id: number; readonly change: MembershipChange }
  /**
   * Provides the contents of the state machine after it has applied all entries up to and including `index`. The index
   * must not exceed that of the last entry returned in `committed`. The step's `persist` batch passes the snapshot to
   * the log store, which then discards the log up to and including `index`.
   *
   * If `data` refers to files that are stored elsewhere, a follower's driver must fetch them before it passes the
   * leader's snapshot to `step`.
   */
  | { readonly kind: 'snapshotTaken'; readonly index: LogIndex; readonly data: Uint8Array };

/**
 * Why a leader transfers leadership: its disk is slow, its driver cannot do a leader's work, or a voter with a higher
 * priority is ready to take over.
 */
export type HandOverReason = 'slowDisk' | 'unfit' | 'priority';

/** Data to append to the log. The effects refer to the proposal by its `id`. */
export interface Proposal {
  readonly id: number;
  readonly data: Uint8Array;
  /**
   * The kind of entry to append. A `noop` carries data for the driver's own use, which the state machine does not see.
   * The default is `command`.
   */
  readonly kind?: 'command' | 'noop';
}
