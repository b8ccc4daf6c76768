export interface InboxRow {
  /** A row that is inserted after the commit of another one has a higher position. */
  readonly position: number;
  readonly record: Uint8Array;
}

export interface InboxPage {
  /** The first committed rows, by position. */
  readonly rows: readonly InboxRow[];
  /** The highest position of all committed rows. */
  readonly end: number;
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
 * A table alongside a log on an SQL server, into which applications insert records in their own transactions. An insert
 * takes no lock of the log, so an open transaction delays no other writer.
 */
export interface Inbox {
  /**
   * Creates the table, unless it exists. It usually needs no round trip.
   *
   * @throws InboxUnavailableError
   */
  prepare(): Promise<void>;
  /** Returns a statement that fails in any other database, even in a copy of this one. Await `prepare` first. */
  insertionOf(record: Uint8Array): InboxInsertion;
  /**
   * Returns false only if there is no committed row. The server runs this query before any read of the log that begins
   * later, so a row that it does not find is either in that read or not committed yet.
   */
  mayHaveRows(): Promise<boolean>;
  read(): Promise<InboxPage>;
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
