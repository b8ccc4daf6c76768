import type { Configuration } from './configuration.js';
import type { Entry } from './entry.js';
import type { LogIndex, ReplicaId, Term } from './ids.js';

/**
 * A request or response that replicas exchange.
 *
 * Every request has a `requestId` that is unique within the sending process, and the response repeats it. A transport
 * can therefore deliver the response as the reply to its request, and a late or duplicated response is never mistaken
 * for the response to another request (etcd#20418).
 */
export type Message = RequestMessage | ResponseMessage;

/** Any request that one replica sends to another. */
export type RequestMessage =
  PreVoteRequest | VoteRequest | AppendRequest | HeartbeatRequest | SnapshotRequest | TimeoutNowRequest;

/** Any response to a `RequestMessage`. */
export type ResponseMessage =
  PreVoteResponse | VoteResponse | AppendResponse | HeartbeatResponse | SnapshotResponse | TimeoutNowResponse;

interface Addressed {
  readonly requestId: number;
  /** The sender's current term. In a PreVote request, it is the term in which the sender would start an election. */
  readonly term: Term;
}

interface ResponseFields extends Addressed {
  /**
   * The id of the responder's log store (`StoredState.storeId`). An absent id means 0. A replica that loses its log
   * store also loses its votes and acknowledged entries, so the receiver counts a response only if its configuration
   * lists this id.
   */
  readonly storeId?: number | undefined;
}

/**
 * A PreVote request (dissertation §9.6). It checks whether the sender could win an election, without changing any
 * replica's term.
 */
export interface PreVoteRequest extends Addressed {
  readonly kind: 'preVoteRequest';
  readonly lastLogIndex: LogIndex;
  readonly lastLogTerm: Term;
}

/** The response to a `PreVoteRequest`. */
export interface PreVoteResponse extends ResponseFields {
  readonly kind: 'preVoteResponse';
  readonly granted: boolean;
}

/** A RequestVote request (Raft §5.2, §5.4.1). */
export interface VoteRequest extends Addressed {
  readonly kind: 'voteRequest';
  readonly lastLogIndex: LogIndex;
  readonly lastLogTerm: Term;
  /**
   * True if the current leader requested this election, in which case leader stickiness does not apply (dissertation
   * §4.2.3).
   */
  readonly leadershipTransfer: boolean;
}

/** The response to a `VoteRequest`. */
export interface VoteResponse extends ResponseFields {
  readonly kind: 'voteResponse';
  readonly granted: boolean;
}

/** An AppendEntries request (Raft §5.3). */
export interface AppendRequest extends Addressed {
  readonly kind: 'appendRequest';
  readonly prevLogIndex: LogIndex;
  readonly prevLogTerm: Term;
  readonly entries: readonly Entry[];
  readonly commitIndex: LogIndex;
}

/** The response to an `AppendRequest`. */
export interface AppendResponse extends ResponseFields {
  readonly kind: 'appendResponse';
  /**
   * Set if the consistency check passed. The follower's log is durable and matches the leader's log up to this index.
   */
  readonly matchIndex: LogIndex | undefined;
  /**
   * Set if the consistency check failed. It indicates where the leader should probe next (Raft §5.3, last paragraph).
   */
  readonly conflict: { readonly index: LogIndex; readonly term: Term | undefined } | undefined;
}

/**
 * A heartbeat, which maintains leadership without using the log or the disk, so that a follower's slow disk is never
 * mistaken for a dead leader. `commitIndex` never exceeds the leader's `matchIndex` for this follower.
 */
export interface HeartbeatRequest extends Addressed {
  readonly kind: 'heartbeatRequest';
  readonly commitIndex: LogIndex;
  /**
   * The id of the follower's log store that is known to match the leader's log up to `commitIndex`. A follower that has
   * since lost that store, and so has another id, ignores `commitIndex`.
   */
  readonly storeId?: number | undefined;
}

/** The response to a `HeartbeatRequest`. */
export interface HeartbeatResponse extends ResponseFields {
  readonly kind: 'heartbeatResponse';
}

/**
 * An InstallSnapshot request (Raft §7). It carries one chunk of a snapshot to a follower whose next entry has been
 * compacted.
 */
export interface SnapshotRequest extends Addressed {
  readonly kind: 'snapshotRequest';
  readonly snapshotIndex: LogIndex;
  readonly snapshotTerm: Term;
  readonly offset: number;
  readonly totalBytes: number;
  /** Checksum (CRC-32) of the complete snapshot. */
  readonly checksum: number;
  readonly chunk: Uint8Array;
  /** The group's configuration as of `snapshotIndex`, if the log ever changed it. */
  readonly configuration?: Configuration | undefined;
}

/** The response to a `SnapshotRequest`. */
export interface SnapshotResponse extends ResponseFields {
  readonly kind: 'snapshotResponse';
  /**
   * The offset of the first byte that the follower still needs. It equals `totalBytes` when the snapshot is installed
   * and durable.
   */
  readonly nextOffset: number;
}

/** A TimeoutNow request (dissertation §3.10). The receiver starts an election immediately, without a pre-vote. */
export interface TimeoutNowRequest extends Addressed {
  readonly kind: 'timeoutNowRequest';
}

/** The response to a `TimeoutNowRequest`. */
export interface TimeoutNowResponse extends ResponseFields {
  readonly kind: 'timeoutNowResponse';
}

/**
 * A message together with its sender and recipient. The driver delivers it by passing the input `{ kind: 'message',
 * from, message }` to the replica `to`.
 */
export interface Envelope<M extends Message = Message> {
  readonly from: ReplicaId;
  readonly to: ReplicaId;
  readonly message: M;
}
