export interface InboxRow {
  /** A row that is inserted after the commit of another one has a higher position. */
  readonly position: number;
  readonly record: Uint8Array;
}

/** Describes which transactions a read has seen. */
export interface InboxCursor {
  /** Identifies the server. After a failover, another row may have the same position. */
  readonly server: string;
  /** The transaction ids that the read has not seen: all from `from` on, and those in `open`. */
  readonly from: string;
  readonly open: readonly string[];
}

/** Selects committed rows. Without a field, it selects all. */
export interface InboxFilter {
  /** The result may omit the rows that this read has seen. */
  readonly after?: InboxCursor | undefined;
  /** Selects the rows whose record contains one of these texts. */
  readonly texts?: readonly string[] | undefined;
  readonly positions?: readonly number[];
}

export interface InboxPage {
  /** The positions of all selected rows, in ascending order. */
  readonly positions: readonly number[];
  /** The first of these rows. There is at least one if there is a position. */
  readonly rows: readonly InboxRow[];
  readonly cursor: InboxCursor;
}

/** Rows of the inbox that a log entry applies. */
export interface TakenRows extends Pick<InboxCursor, 'server'> {
  readonly positions: readonly number[];
}

/** A statement that an application runs in its own transaction. */
export interface InboxInsertion {
  readonly text: string;
  readonly values: string[];
  /** Returns what to correct, if the statement has failed with this error because it ran on the wrong connection. */
  problemOf(error: unknown): string | undefined;
}

/** The inbox does not exist, or this process may not use it. The message contains the SQL that corrects that. */
export class InboxUnavailableError extends Error {
  constructor(
    message: string,
    /** Whether other processes may be using the inbox. */
    readonly exists: boolean,
  ) {
    super(message);
  }
}

/**
 * A table alongside a log on an SQL server, into which applications insert records, also in their own transactions. An
 * insert takes no lock of the log, so an open transaction delays no other writer.
 */
export interface Inbox {
  /** Whether the table existed at the last check, and this process may use it. Otherwise it counts as empty. */
  readonly isUsable: boolean;
  /** False if the connection is closed. The server may then have been replaced, which only `prepare` finds out. */
  readonly isConnected: boolean;
  /** Behind a pooler, the leader receives no announcements, and `prepare` may wait for the application's transactions. */
  readonly isPooled: boolean;
  /**
   * Creates or upgrades the table if needed. It usually needs no round trip. Resolves to advice for the operator, if any.
   *
   * @throws InboxUnavailableError
   */
  prepare(): Promise<string | undefined>;
  /**
   * Returns a statement that fails in any other database, even in a copy of this one. Await `prepare` first.
   *
   * @param condition - An SQL expression that the statement evaluates first.
   */
  insertionOf(record: Uint8Array, condition?: string): InboxInsertion;
  /**
   * Inserts the records durably and in order, unless an earlier call with this number has done so. Each new batch needs
   * a higher number. A rejection other than `WriteRefusedError` means that the outcome is unknown.
   */
  insert(batch: number, records: readonly Uint8Array[]): Promise<void>;
  /** Wakes the reader of the log, if it is another process. Behind a pooler, this process polls more often for a while. */
  announce(): void;
  /** Counts the committed rows. Call it regularly, because it also lets later reads skip the rows that were deleted. */
  count(): Promise<number>;
  /**
   * The server runs this query before any read of the log that begins later, unless the result is from another server
   * than `filter.after`.
   */
  read(filter: InboxFilter): Promise<InboxPage>;
  /**
   * Calls `SharedLog.appendAtEnd`, and deletes these rows in the same transaction. The append is refused if one of them
   * is gone.
   */
  moveToLog(
    positions: readonly number[],
    after: { readonly slot: number; readonly id: string },
    id: string,
    record: Uint8Array,
  ): Promise<number | 'refused'>;
}
