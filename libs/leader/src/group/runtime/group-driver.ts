import type { Entry, Input, PersistBatch, RaftStatus, Snapshot, TraceEvent } from '@quorumkit/raft';
import type { AcceptedProposal, HandOver, PeerProgress, ReadAnswer, RejectedProposal } from '@quorumkit/raft/internal';

/** The inputs that a replica submits to its driver. They are the same for every engine. */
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
   * Engines with a shared log do not implement this method. Their members do not know each other, and a slow server is
   * equally slow for all of them.
   */
  handOverDue?(application: { readonly isFit: boolean }): HandOver | undefined;
  /** Restarts the period of stable contact that a higher-priority member needs before it takes over leadership. */
  postponeTakeover?(): void;
  /** True if no other member can become the leader. */
  readonly isSole: boolean;
  /** Returns the time in ms since the last contact with the leader. On the leader, it is 0 while its lease is valid. */
  leaderContactAgeMs(): number;
  /** The duration of the leader's lease in ms. Present only if a server stores the log. */
  readonly leaderLeaseMs?: number;
  /** The size in bytes of the entries that are not durable yet. */
  readonly unwrittenBytes: number;
  /** Present only if a server stores the snapshots for all members. */
  readonly snapshots?: SharedSnapshots;
  start(): void;
  submit(input: GroupInput): void;
  /** Notifies the driver that the listener's `nextDeadline` may have become earlier. */
  deadlineChanged(): void;
  /** Stops this member from seeking leadership. It continues to respond to messages. */
  quiesce(): void;
  /**
   * Keeps this member from seeking leadership while its application is not fit to lead. Only engines whose members do
   * not know each other implement this method. With the other engines, the leader looks for a fit successor.
   */
  setUnfit?(isUnfit: boolean): void;
  /** Sets whether this member lets the others try to become leader first. Only for engines with a shared log. */
  setReluctant?(isReluctant: boolean): void;
  /** Stops accepting entries while `held` is true, because this member's disk is full. */
  holdAppends(held: boolean): void;
  stop(): void;
}

/** The snapshots on a server that all members share. A snapshot that one member takes is used by all of them. */
export interface SharedSnapshots {
  /** Whether this member is currently sending a snapshot to the server. */
  readonly isSaving: boolean;
  /**
   * Checks whether another member has saved a snapshot that is newer than the last one known here. If so, it discards
   * the entries up to `applied` that the snapshot covers, and resolves to the snapshot's last index. Otherwise, it
   * resolves to undefined. Rejects if the server does not respond.
   */
  useNewest(applied: number): Promise<number | undefined>;
}

/**
 * Receives a driver's output. The methods are called in the order of the core's effects, and never during a step of the
 * core.
 */
export interface DriverListener {
  accepted(proposals: readonly AcceptedProposal[]): void;
  rejected(proposals: readonly RejectedProposal[]): void;
  reads(results: readonly ReadAnswer[]): void;
  restore(snapshot: Snapshot): void;
  committed(entries: readonly Entry[]): void;
  status(status: RaftStatus): void;
  trace(event: TraceEvent): void;
  persisted(durationMs: number, batch: PersistBatch): void;
  /** Called when a write could not be made durable or an invariant was violated. The driver has stopped. */
  fatal(kind: 'storage' | 'invariant', error: unknown): void;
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
  /** Returns the latest time at which `settled` must be called again, even if nothing happens. */
  nextDeadline(): number;
}
