// `@quorumkit/raft/internal`: names for the other projects of this repository. Any release may change them.

export type { Member, MembershipChange } from './configuration.js';
export type { AcceptedProposal, DeferredEnvelope, ReadAnswer, RejectedProposal, Role } from './effect.js';
export type { HandOverReason, Proposal } from './input.js';
export { invariant, unreachable } from './invariant.js';
export type { HandOver } from './leadership/transfer-policy.js';
export type { AppendRequest, RequestMessage, SnapshotRequest } from './message.js';
export type { PeerProgress } from './raft.js';
