import type { Member } from './configuration.js';
import type { Entry, HardState, Snapshot } from './entry.js';
import type { LogIndex, ReplicaId, Term } from './ids.js';
import type { Envelope } from './message.js';
import type { TraceEvent } from './trace.js';

/**
 * The work that the driver must do after a step. The order matters:
 *
 * 1. Pass `persist` to the log store. Batches must become durable in the order of their `sequence`. Report each durable
 *    batch with the input `persisted`. The driver can continue without waiting for the write.
 * 2. Send the messages in `send` immediately, even before `persist` is durable. The leader's disk then writes in
 *    parallel with the followers' disks (dissertation §10.2.1).
 * 3. Send each message in `sendAfterPersist` only when the batch named by its `after` is durable. These messages
 *    include votes and AppendEntries responses, which a replica must not forget in a restart once it has sent them.
 * 4. Apply the entries in `committed`, in order. A committed entry stays committed forever, but it may not be durable
 *    on this replica yet.
 */
export interface Effects {
  /** The batch to write to storage, if this step changed the term, the vote or the log. */
  readonly persist: PersistBatch | undefined;
  /** The messages to send immediately. */
  readonly send: readonly Envelope[];
  /** The messages to send once the batch with the number `after` is durable. */
  readonly sendAfterPersist: readonly DeferredEnvelope[];
  /** The newly committed entries. Each entry is returned only once in the lifetime of the replica. */
  readonly committed: readonly Entry[];
  /**
   * A snapshot from the leader. The driver replaces the state machine's contents with it before applying `committed`.
   */
  readonly restore: Snapshot | undefined;
  /** Proposals that were appended. One has succeeded when `committed` has an entry with its `index` and `term`. */
  readonly accepted: readonly AcceptedProposal[];
  /** Proposals that this replica definitely did not append. It is safe to propose them to another replica. */
  readonly rejected: readonly RejectedProposal[];
  /** The results of `readIndex` inputs. */
  readonly reads: readonly ReadAnswer[];
  /**
   * The new status. It is set only if the role, term, leader, `committedInTerm`, `transferringTo`, `members` or
   * `pendingChange` changed in this step.
   */
  readonly status: RaftStatus | undefined;
  /** The events of this step, for logs, metrics, tests and golden scenarios. */
  readonly trace: readonly TraceEvent[];
}

/**
 * The changes to the term, the vote and the log that one step produced. The driver stores `hardState` if it is present,
 * and applies `truncateFrom`, `snapshot` and `entries` to the stored log in that order. When the batch is durable, the
 * driver passes the input `persisted` to {@link step}.
 */
export interface PersistBatch {
  /** The number of the batch. It increases by one with each batch, and starts again when the process restarts. */
  readonly sequence: number;
  readonly hardState: HardState | undefined;
  /** If set, the log store deletes the entries from this index onwards before it appends `entries`. */
  readonly truncateFrom: LogIndex | undefined;
  readonly entries: readonly Entry[];
  /** If set, this snapshot replaces the log up to and including the snapshot's index. */
  readonly snapshot: Snapshot | undefined;
}

/** A message that may be sent only when the batch with the number `after` is durable. */
export interface DeferredEnvelope extends Envelope {
  readonly after: number;
}

/** A proposal that the leader has appended to its log. It is not necessarily committed yet. */
export interface AcceptedProposal {
  readonly id: number;
  readonly index: LogIndex;
  readonly term: Term;
}

/**
 * The reason why a proposal was not appended to the log. A retry cannot duplicate a rejected proposal.
 *
 * - `notLeader`: this replica is not the leader. Retry on the replica that `leader` names, or later if it names none.
 * - `transferring`: a leadership transfer is in progress. Retry after the transfer.
 * - `backpressure`: the leader has reached `maxUncommittedBytes`. Retry later.
 *
 * The reasons of {@link MembershipRejection} apply only to membership changes.
 */
export type RejectionReason = 'notLeader' | 'transferring' | 'backpressure' | MembershipRejection;

/**
 * The reasons for which a leader rejects a membership change.
 *
 * - `changePending`: another membership change is not committed yet. Retry after it has been committed.
 * - `notCommittedInTerm`: the leader has not committed an entry of its own term yet. Retry soon.
 * - `notCaughtUp`: the learner lags too far behind to become a voter, or does not respond. Retry later.
 * - `noQuorum`: the leader is not in contact with a majority of the voters that the group would have after the change.
 *   Retry later, or make a different change.
 * - `impossible`: the change is invalid, for example because the member does not exist or no voter would be left. The
 *   `why` field gives the details.
 */
export type MembershipRejection = 'changePending' | 'notCommittedInTerm' | 'notCaughtUp' | 'noQuorum' | 'impossible';

/** A proposal that was not appended to the log. */
export interface RejectedProposal {
  readonly id: number;
  readonly reason: RejectionReason;
  readonly leader: ReplicaId | undefined;
  readonly term: Term;
  /** A human-readable explanation. It is present only for a rejected membership change. */
  readonly why?: string;
}

/**
 * The result of a `readIndex` input. If `index` is undefined, leadership could not be confirmed, and the driver should
 * send the read to the current leader.
 */
export interface ReadAnswer {
  readonly id: number;
  readonly index: LogIndex | undefined;
  readonly term: Term;
}

/**
 * The role of a replica. A replica is a `learner` if the current configuration does not list it as a voter, or lists it
 * with a different `storeId`, which means that the replica has lost its data.
 */
export type Role = 'follower' | 'preCandidate' | 'candidate' | 'leader' | 'learner';

/**
 * The state of a replica at one moment: its role, its term, the leader that it knows, the extent of its log and the
 * members of its group. {@link statusOf} returns the current status, and `Effects.status` reports changes.
 */
export interface RaftStatus {
  readonly id: ReplicaId;
  readonly role: Role;
  readonly term: Term;
  readonly leader: ReplicaId | undefined;
  readonly votedFor: ReplicaId | undefined;
  readonly firstLogIndex: LogIndex;
  readonly lastLogIndex: LogIndex;
  readonly lastLogTerm: Term;
  readonly commitIndex: LogIndex;
  /** True on a leader that has committed an entry of its own term, which means that its state is current (Raft §8). */
  readonly committedInTerm: boolean;
  /**
   * On a leader, the time until which its contact with a quorum prevents another leader from being elected after an
   * election timeout. The time is in ms on the driver's clock. The value is 0 on other replicas, and `Infinity` in a
   * group with one voter.
   *
   * The lease is only advisory. A leadership transfer, an incorrect `peerGone` hint or nomination, or a restarted voter
   * can produce a new leader earlier. Use the input `readIndex` to confirm leadership.
   */
  readonly leaseUntil: number;
  /** On a leader, the target of the leadership transfer that is in progress. */
  readonly transferringTo: ReplicaId | undefined;
  /**
   * The members of this replica's current configuration, ordered by id. The current configuration is the latest one in
   * the log, whether or not it is committed.
   */
  readonly members: readonly Member[];
  readonly voters: readonly ReplicaId[];
  /** The members that are not voters, including former voters that have lost their data (`returning`). */
  readonly learners: readonly ReplicaId[];
  /** The index of the current configuration's entry, if that entry is not committed yet. */
  readonly pendingChange: LogIndex | undefined;
  /**
   * True if this replica has lost its store and has not become a voter again yet. It neither votes nor starts
   * elections.
   */
  readonly recovering: boolean;
}
