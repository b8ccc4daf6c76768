// Names that a release exported from `@quorumkit/raft` and that are not supported. They must keep working.

export type {
  /** @deprecated Internal, and not part of the supported API. */
  AcceptedProposal,
  /** @deprecated Internal, and not part of the supported API. */
  DeferredEnvelope,
  /** @deprecated Internal, and not part of the supported API. */
  MembershipRejection,
  /** @deprecated Internal, and not part of the supported API. */
  ReadAnswer,
  /** @deprecated Internal, and not part of the supported API. */
  RejectedProposal,
  /** @deprecated Internal, and not part of the supported API. */
  RejectionReason,
  /** @deprecated Internal, and not part of the supported API. */
  Role,
} from './effect.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  HandOver,
} from './leadership/transfer-policy.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  TakeoverPatience,
} from './state/takeover-patience.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  HandOverReason,
  /** @deprecated Use `Input`, which includes it. */
  Proposal,
} from './input.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  Member,
  /** @deprecated Internal, and not part of the supported API. */
  MemberKind,
  /** @deprecated Internal, and not part of the supported API. */
  MembershipChange,
} from './configuration.js';
export {
  /** @deprecated Internal, and not part of the supported API. */
  invariant,
  /** @deprecated Internal, and not part of the supported API. */
  unreachable,
} from './invariant.js';
export type {
  /** @deprecated Use `Message`, and narrow it by its `kind`. */
  AppendRequest,
  /** @deprecated Use `Message`, and narrow it by its `kind`. */
  AppendResponse,
  /** @deprecated Use `Message`, and narrow it by its `kind`. */
  HeartbeatRequest,
  /** @deprecated Use `Message`, and narrow it by its `kind`. */
  HeartbeatResponse,
  /** @deprecated Use `Message`, and narrow it by its `kind`. */
  PreVoteRequest,
  /** @deprecated Use `Message`, and narrow it by its `kind`. */
  PreVoteResponse,
  /** @deprecated Use `Message`, and narrow it by its `kind`. */
  RequestMessage,
  /** @deprecated Use `Message`, and narrow it by its `kind`. */
  ResponseMessage,
  /** @deprecated Use `Message`, and narrow it by its `kind`. */
  SnapshotRequest,
  /** @deprecated Use `Message`, and narrow it by its `kind`. */
  SnapshotResponse,
  /** @deprecated Use `Message`, and narrow it by its `kind`. */
  TimeoutNowRequest,
  /** @deprecated Use `Message`, and narrow it by its `kind`. */
  TimeoutNowResponse,
  /** @deprecated Use `Message`, and narrow it by its `kind`. */
  VoteRequest,
  /** @deprecated Use `Message`, and narrow it by its `kind`. */
  VoteResponse,
} from './message.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  VoterOptions,
} from './options.js';
export type {
  /** @deprecated Internal, and not part of the supported API. */
  PeerProgress,
} from './raft.js';
