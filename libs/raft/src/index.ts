export type {
  Effects,
  PersistBatch,
  RaftStatus,
  AcceptedProposal,
  DeferredEnvelope,
  MembershipRejection,
  ReadAnswer,
  RejectedProposal,
  RejectionReason,
  Role,
} from './effect.js';
export type { Entry, HardState, Snapshot, StoredState } from './entry.js';
export { toLogIndex, toReplicaId, toTerm, type LogIndex, type ReplicaId, type Term } from './ids.js';
export type { Input, HandOverReason, Proposal } from './input.js';
export {
  decodeConfiguration,
  encodeConfiguration,
  type Configuration,
  type Member,
  type MemberKind,
  type MembershipChange,
} from './configuration.js';
export { InvariantViolation } from './invariant.js';
export type {
  Envelope,
  Message,
  AppendRequest,
  AppendResponse,
  HeartbeatRequest,
  HeartbeatResponse,
  PreVoteRequest,
  PreVoteResponse,
  RequestMessage,
  ResponseMessage,
  SnapshotRequest,
  SnapshotResponse,
  TimeoutNowRequest,
  TimeoutNowResponse,
  VoteRequest,
  VoteResponse,
} from './message.js';
export {
  parseRaftOptions,
  RaftOptionsError,
  type RaftOptions,
  type RaftOptionsInput,
  type VoterOptions,
} from './options.js';
export {
  createRaft,
  emptyStoredState,
  entriesOf,
  entryTerm,
  handOverDue,
  nextDeadline,
  progressOf,
  statusOf,
  step,
  type Raft,
  type PeerProgress,
} from './raft.js';
export type { TraceEvent } from './trace.js';
export type { HandOver } from './leadership/transfer-policy.js';
