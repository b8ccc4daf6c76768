import type { InContext } from '../../primitives/in-context.js';
import type { Entry, Input, PersistBatch, RaftStatus, Snapshot, TraceEvent } from '@quorumkit/raft';
import type {
  AcceptedProposal,
  HandOver,
  PeerProgress,
  Proposal,
  ReadAnswer,
  RejectedProposal,
} from '@quorumkit/raft/internal';
import type { AppendOptions } from '../../log-store/shared-log.js';

export interface GroupProposal extends Proposal {
  /** Returns true once its callers have been told that it was not appended. It must then stay out of the log. */
  readonly isWithdrawn?: () => boolean;
  /** Only a log on an SQL server uses them. */
  readonly options?: AppendOptions;
}

/** The Raft inputs that every `GroupDriver` accepts, whether its log is on local disks or on a database server. */
export type GroupInput = Exclude<Input, { readonly kind: 'message' | 'persisted' | 'postponeTakeover' }>;

/**
 * Maintains a group's log and decides which member leads, either with Raft among the members or with a shared log on a
 * server. The layers above this interface do not know which engine is in use.
 */
export interface GroupDriver {
  status(): RaftStatus;
  /** Returns the entries in the index range [from, to), except those that a snapshot has replaced. */
  entriesOf(from: number, to: number): readonly Entry[];
  /** On a leader, returns each follower's replication progress. The list is empty if the engine does not track it. */
  progress(): readonly PeerProgress[];
  /**
   * On a leader, returns the reason and the possible successors if it should transfer leadership.
   *
   * Drivers whose log is on a database server do not implement this method. Their members need not know each other.
   */
  handOverDue?(application: { readonly isFit: boolean }): HandOver | undefined;
  /** Restarts the period for which a higher-priority member must stay reachable before leadership moves to it. */
  postponeTakeover?(): void;
  /** True if no other member can become the leader. */
  readonly isSole: boolean;
  /** Returns the time in ms since the last contact with the leader. On the leader, it is 0 while its lease is valid. */
  leaderContactAgeMs(): number;
  /** The duration of the leader's lease in ms. Present only if a database server stores the log. */
  readonly leaderLeaseMs?: number;
  /** The size in bytes of the entries that are not durable yet. */
  readonly unwrittenBytes: number;
  /** How long the oldest unfinished write has waited for this member's disk, in ms. */
  readonly diskWaitMs?: number;
  /** Present only if a database server stores the snapshots for all members. */
  readonly snapshots?: SharedSnapshots;
  /** Called once, by the engine. */
  start(): void;
  submit(input: GroupInput): void;
  /** Makes the driver recompute its timer, because its listener's next timeout (`nextDeadline`) may now be earlier. */
  deadlineChanged(): void;
  /** Stops this member from seeking leadership. It continues to respond to messages. */
  quiesce(): void;
  /**
   * Keeps this member from seeking leadership while its application is not fit to lead. Only engines whose members do
   * not know each other implement this method. With the other engines, the leader looks for a fit successor.
   */
  setUnfit?(isUnfit: boolean): void;
  /** Sets whether this member lets the others try to become leader first. Only for a log on a database server. */
  setReluctant?(isReluctant: boolean): void;
  /** Stops accepting entries while `held` is true, because this member cannot write its log. */
  holdAppends(held: boolean): void;
  stop(): void;
}

/** The snapshots in the database that all members share. A snapshot that one member takes is used by all of them. */
export interface SharedSnapshots {
  /** Whether this member is currently uploading a snapshot to the database server. */
  readonly isSaving: boolean;
  /**
   * Checks whether another member has saved a snapshot that is newer than the last one known here. If so, it discards
   * the entries up to `applied` that the snapshot covers, and resolves to the snapshot's last index. Otherwise, it
   * resolves to undefined. Rejects if the server does not respond.
   */
  useNewest(applied: number): Promise<number | undefined>;
}

/**
 * Receives the output of a `GroupDriver`. The methods are called in the order in which the consensus algorithm produced
 * the output, and never while it is processing an input.
 */
export interface DriverListener {
  /** Enters the async context of the driver's loop. By default, the loop only leaves its caller's trace. */
  readonly inContext?: InContext | undefined;
  accepted(proposals: readonly AcceptedProposal[]): void;
  rejected(proposals: readonly RejectedProposal[]): void;
  reads(results: readonly ReadAnswer[]): void;
  restore(snapshot: Snapshot): void;
  committed(entries: readonly Entry[]): void;
  status(status: RaftStatus): void;
  trace(event: TraceEvent): void;
  persisted(durationMs: number, batch: PersistBatch): void;
  /** Called when a write could not be made durable or an invariant was violated. The driver has stopped. */
  fatal(error: unknown): void;
  /** Called after every run of the driver's loop, so that the listener can react to what has changed. */
  settled(): void;
  /**
   * Returns the reason why no more entries from the leader can be accepted at present, or undefined if there is room.
   */
  overload(): string | undefined;
  /** Called when the engine's log has grown long, and a snapshot would allow it to be trimmed. */
  crowded?(): void;
  /** Reports the failure of an operation that no caller is waiting for. The member keeps running. */
  problem?(what: string, error: unknown): void;
  /** Returns the time by which the driver must call this listener's `settled` again, even if it has no input. */
  nextDeadline(): number;
}
