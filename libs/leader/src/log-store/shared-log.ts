import type { Inbox, TakenRows } from './inbox.js';

/**
 * The unique id of one write. A retry uses the same id, and every other write uses a different one. An id has 16 to 40
 * characters from `a-z0-9-`.
 */
export type SlotId = string;

/** One position in the log, which holds a batch of entries. */
export interface Slot {
  readonly slot: number;
  readonly id: SlotId;
  readonly record: Uint8Array;
}

export type SlotPosition = Pick<Slot, 'slot' | 'id'>;

/** The first record of every log. `SharedLog.open` creates it, and everything that members append follows it. */
export const genesis = { slot: 0, id: 'genesis' } as const;

/** The last log entry that a snapshot covers, and the stored record (`Slot`) at which reading continues after it. */
export interface Mark {
  /** The index of the last entry that the snapshot's state includes. */
  readonly index: number;
  readonly term: number;
  /** The number of the first log record (`Slot`) to read after the snapshot. `after` is the previous record's id. */
  readonly slot: number;
  readonly after: SlotId;
}

export interface StoredSnapshot {
  readonly mark: Mark;
  readonly state: Uint8Array;
}

/** Identifies a database session that ends with the process that opened it, and so shows if that process is alive. */
export type Presence = string;

/**
 * The result of `SharedLog.pollPresence`, which checks for new log records and whether another member's database
 * session is still open.
 *
 * - `slots`: the log has reached the requested position. The session was not checked.
 * - `held`: the session is open.
 * - `ended`: the session was closed while the database server kept running.
 * - `unknown`: the session was on another database server, or predates a restart. Its member may not have noticed.
 */
export type PresencePoll = 'slots' | 'held' | 'ended' | 'unknown';

/** @internal How a log on an SQL server appends a record of job changes. */
export interface AppendOptions {
  /** The append deletes these rows of the requests' inbox, and writes nothing unless all of them are still there. */
  readonly taken?: TakenRows | undefined;
  /** Called if nothing was written for that reason. No repeat of the append can succeed. */
  readonly onGone?: () => void;
  /** Set if no caller awaits the record, so that its notification may wait for later ones. */
  readonly isQuiet?: boolean;
}

export interface ServerFindings {
  /**
   * Whether a failover of the server could lose acknowledged writes, and the application has not accepted that risk.
   */
  readonly risksLoss: boolean;
  /** Recommendations for the server's operator, one sentence each. */
  readonly warnings: readonly string[];
}

/**
 * A log on a server that several members share. Groups that run on a database access it through this interface.
 *
 * The server performs the compare-and-set for each write, so no guarantee of a group depends on state that a member
 * remembers. Every call settles within seconds, even if the network fails. Snapshot operations consist of several such
 * calls, so they may take longer.
 */
export interface SharedLog {
  /**
   * Creates the resources that the log needs on the server, unless they exist.
   *
   * @throws `SharedLogRefusedError` if the server's configuration could lose acknowledged writes. Any other error means
   * that the server is currently unreachable.
   */
  open(): Promise<void>;
  /**
   * Recommendations for the server's operator that do not prevent the log from working, one sentence each. They are
   * available after `open`.
   */
  readonly advice?: readonly string[];
  /** @internal Describes what `open` has created on the server, if anything. */
  readonly created?: string | undefined;
  /** @internal Only a log on an SQL server has it. */
  readonly inbox?: Inbox;
  /** Rechecks the database server for risks such as losing writes in a failover. Members call it periodically. */
  inspect?(): Promise<ServerFindings>;
  /**
   * Writes `record` to `slot`, provided that the slot is free and the previous slot has the id `after`.
   *
   * - `appended` means that the previous slot has the id `after` and this slot has the id `id`. This slot and all
   *   earlier ones survive the failures that the server is configured to survive.
   * - `refused` means that the write is not in the log and never will be.
   * - A rejection means that the outcome is *unknown*, and the caller should repeat the same call.
   *
   * The call also rejects if the slot has since been trimmed, because the outcome can then no longer be determined.
   */
  append(slot: number, after: SlotId, id: SlotId, record: Uint8Array): Promise<'appended' | 'refused'>;
  /** @internal Like `append`. The result is `gone` if one of the taken rows is, which leaves the slot free. */
  appendWith?(
    options: AppendOptions,
    ...write: Parameters<SharedLog['append']>
  ): Promise<'appended' | 'refused' | 'gone'>;
  /**
   * Writes `record` after whichever slot is the last one, provided that the log still contains `after`. Concurrent
   * writers take turns, so that a slow one cannot starve. Without this method, writers compete with `append`.
   *
   * - A number is the slot that has the id `id`, with the guarantee of `appended`. Repeating a call writes no second slot.
   * - `refused` means that this call wrote nothing. An earlier call with an unknown outcome may still have written.
   * - A rejection means that the outcome is *unknown*, and the caller should repeat the same call.
   */
  appendAtEnd?(after: Pick<Slot, 'slot' | 'id'>, id: SlotId, record: Uint8Array): Promise<number | 'refused'>;
  /** Returns the last slot, which need not be durable yet. Without this method, callers search for it with `read`. */
  last?(): Promise<Slot | undefined>;
  /**
   * Reads up to `slotsMax` slots starting at `from`, in order and without gaps. If the first returned slot is after
   * `from`, the earlier slots have been trimmed.
   *
   * The returned slots must be as durable as acknowledged writes, because a member could not undo a write that it has
   * read if a failover of the server later rolled that write back.
   */
  read(from: number, slotsMax: number): Promise<readonly Slot[]>;
  /** @internal A `read` that returns fewer bytes than this, and fewer slots than it may, has reached the log's end. */
  readonly fullReadBytes?: number;
  /**
   * @internal Makes an empty read, so that the caller can time it. It calls `sent` when the read no longer waits for
   * this process's commits. Without this method, callers use `read`.
   */
  probeRead?(sent: () => void): Promise<unknown>;
  /**
   * Calls `wake` soon after any member appends. The notification is only a hint and may be lost. Returns a function
   * that unsubscribes.
   */
  follow(wake: () => void): () => void;
  /** How often a reader should poll in ms, in case a notification was lost. It is set if that rarely happens. */
  readonly pollMs?: number;
  /**
   * Set after `open` if `holdPresence` has no effect, as through a connection pooler. It gives the lease that then
   * replaces the long one of `SharedLogEngine.holdsPresence`, and the interval at which followers poll, both in ms.
   */
  readonly withoutPresence?: { readonly leaseMs: number; readonly pollMs: number } | undefined;
  /**
   * Opens a database session from which other members can tell that this process is alive, and passes its id to
   * `changed`. Calls `changed` with undefined as soon as the session's connection closes.
   */
  holdPresence?(changed: (presence: Presence | undefined) => void): Promise<void>;
  /** Checks in one call whether the log has reached `from`, and if not, whether a member's database session is open. */
  pollPresence?(presence: Presence, from: number): Promise<PresencePoll>;
  /**
   * Replaces the stored snapshot, unless the stored one has the same or a higher slot. Saving does not block appends,
   * however large the state is.
   *
   * @throws `SnapshotTooLargeError` if the state is too large. Nothing is written in that case.
   */
  saveSnapshot(mark: Mark, state: Uint8Array): Promise<void>;
  loadSnapshot(): Promise<StoredSnapshot | undefined>;
  /**
   * Returns the log position that the newest snapshot covers. An implementation omits this method if it cannot read
   * that position without loading the snapshot.
   */
  newestSnapshot?(): Promise<Mark | undefined>;
  /** Removes the slots whose number is lower than `before`, but never the last slot. */
  trim(before: number): Promise<void>;
  /** Closes the log. Calls that are in flight and later calls reject. */
  close(): Promise<void>;
}

/** The server's configuration could lose acknowledged writes, so the log was not opened. Nothing was written. */
export class SharedLogRefusedError extends Error {
  override readonly name = 'SharedLogRefusedError';
  readonly code = 'SHARED_LOG_REFUSED';
  readonly definite = true;

  constructor(
    readonly server: string,
    /** The problems with the server's configuration, one sentence each. */
    readonly problems: readonly string[],
  ) {
    super(`${server} cannot store a group's log: ${problems.join('; ')}. Nothing was written.`);
  }
}

/** The server's certificate was rejected. Unlike other refusals, this also fails the start of a group that only runs jobs. */
export class UntrustedServerError extends SharedLogRefusedError {}

/** An engine that stores a group's log on an existing server. `postgres()` and `etcd()` create one. */
export interface SharedLogEngine {
  readonly kind: 'sharedLog';
  /** Describes the server in log and error messages, without secrets, as in `PostgreSQL at db:5432/shop`. */
  readonly server: string;
  /**
   * The duration of the leader's lease, in ms. A leader that cannot reach the server steps down after this time, and
   * another member can then take over. A shorter lease shortens the time without a leader, but causes more elections if
   * the server is slow.
   */
  readonly leaseMs: number;
  /** @internal The schema of the application's own tables. Members that differ in it are probably unrelated. */
  readonly applicationSchema?: string;
  /** @internal Whether the application has chosen the schema of the engine's tables. */
  readonly isSchemaSet?: boolean;
  /** @internal The limit up to which the lease grows while the server is slow. Without it, the lease is fixed. */
  readonly leaseMsMax?: number;
  /**
   * Whether members keep a session open on the server (`SharedLog.holdPresence`), so that followers need not wait for
   * the lease of a leader that was killed.
   *
   * @internal
   */
  readonly holdsPresence?: boolean;
  /**
   * A variant of this engine for a process that uses the group only for jobs. It may have a longer lease, and accept
   * a server that could lose acknowledged writes.
   *
   * @internal
   */
  readonly forJobs?: SharedLogEngine;
  open(group: string): SharedLog;
  /** @internal Returns where the group's tables are. Only an engine for an SQL database has this method. */
  tablesOf?(group: string): TableLocation;
}

export interface TableLocation {
  /** The database name. It is undefined if the connection settings name none, so that the driver's default applies. */
  readonly database: string | undefined;
  readonly schema: string;
}
