import type { PersistBatch, RaftStatus, TraceEvent } from '@quorumkit/raft';
import type { StoreCondition } from '../../log-store/log-store.js';
import type { OtherGroup } from '../../wire/group-id/peer-identities.js';
import type { ProposalEnd } from '../replicated-log/flights.js';
import type { MemberRejection } from '../../wire/transport/member-rejections.js';
import type { SecondProcess } from '../../wire/transport/peer-processes.js';
import type { StepDownReason } from './step-down-reason.js';

/** Receives a replica's events. Metrics and logging are both built on it. Correctness never depends on it. */
export interface ReplicaObserver {
  trace?(event: TraceEvent): void;
  status?(status: RaftStatus): void;
  persisted?(durationMs: number, batch: PersistBatch): void;
  /** A snapshot of the state was encoded. With embedded Raft, nothing else ran during that time. */
  snapshotTaken?(durationMs: number, bytes: number): void;
  /** The log store has run out of disk space, or has space again. */
  storage?(condition: StoreCondition): void;
  /** The application is not fit to lead, for the given reason. Undefined means that it is fit again. */
  fitness?(unfitReason: string | undefined): void;
  /** @internal The leader hands over, because other members are better placed. */
  poorlyPlaced?(reason: string): void;
  /** @internal The leader does not hand over, although other members are better placed. */
  staysPoorlyPlaced?(reason: string): void;
  /** @internal This member is no longer the leader. */
  steppedDown?(reason: StepDownReason): void;
  /** This member's log is empty, and it cannot determine whether the group is new until the listed members respond. */
  waitingForMembers?(silent: readonly string[]): void;
  /** This member has lost its stored log. The member does not vote until it has caught up. */
  storeLost?(why: string): void;
  /** Messages with one member's id are arriving alternately from two processes. */
  secondProcess?(found: SecondProcess): void;
  /**
   * A process of another group claims to be a member of this one, or responds at a member's address. Its messages are
   * ignored.
   */
  otherGroup?(found: OtherGroup): void;
  /** A server responds at a member's URL, but it is not a functioning member. */
  memberRejects?(rejection: MemberRejection): void;
  /**
   * The server that stores the log (PostgreSQL or etcd) does not respond or rejects writes, for the given reason.
   * Undefined means that it works again.
   */
  serverHealth?(problem: string | undefined): void;
  /**
   * The server that stores the log (PostgreSQL or etcd) works, but its operator should change something. Each piece of
   * advice is reported once.
   */
  serverAdvice?(message: string): void;
  /** @internal This member has created tables on the server that stores the log. */
  tablesCreated?(message: string): void;
  /** The group has received its permanent id. */
  groupFounded?(groupId: string): void;
  /** A caller's proposal has been settled. */
  proposalEnded?(end: ProposalEnd, durationMs: number): void;
  messageDropped?(event: { readonly peer: string; readonly messageKind: string; readonly why: string }): void;
  /** @internal The application's developer or operator should change something. */
  warning?(message: string): void;
  /** Reports an error that no caller can receive, such as a failed hook or an exception in other application code. */
  problem?(what: string, error: unknown): void;
}
