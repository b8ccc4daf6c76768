export interface StaleReadsOptions {
  /** Sends a request, and returns the revision number in the response. Each write sets a higher revision. */
  readonly read: () => Promise<number>;
  /** Writes the given revision number to the database, and resolves when the write is committed. */
  readonly write: (revision: number) => Promise<unknown>;
  /** The revision numbers to write, in increasing order. They must exceed every revision that was written before. */
  readonly revisions: readonly number[];
}

/**
 * Reads immediately after each write, and counts the responses that predate it. A second client reads continuously,
 * so that writes also overlap with cache fills.
 */
export async function countStaleReads({ read, write, revisions }: StaleReadsOptions): Promise<number> {
  let stale = 0;
  let isWriting = true;
  const writeAndRead = async (): Promise<void> => {
    for (const revision of revisions) {
      await write(revision);
      if ((await read()) < revision) stale += 1;
    }
  };
  const readContinuously = async (): Promise<void> => {
    while (isWriting) await read();
  };
  await read();
  await Promise.all([writeAndRead().finally(() => (isWriting = false)), readContinuously()]);
  return stale;
}
