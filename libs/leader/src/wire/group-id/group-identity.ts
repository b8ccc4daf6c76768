import type { Entry, PersistBatch } from '@quorumkit/raft';
import { foundingIn } from './founding-entry.js';

/**
 * Tracks the id of this member's group, which the log determines. Two members may each generate an id when a group
 * first starts, and the first one to be committed wins. An id that is in the log but not known to be committed is
 * already returned by `id`, so that a member that could be elected never appears to have none. `isSettled` is false
 * until the id is committed.
 */
export class GroupIdentity {
  private inLog: { readonly index: number; readonly groupId: string } | undefined;
  private stored: string | undefined;

  /**
   * @param stored - The id that is stored in the member's data directory.
   * @param settled - Called once when the id becomes final, unless the data directory already has it.
   * @param origin - Identifies the export from which this member's log was created, if any. See `originOfExport`.
   */
  constructor(
    stored: string | undefined,
    private readonly settled: (groupId: string) => void = () => undefined,
    readonly origin?: string,
  ) {
    this.stored = stored;
  }

  get id(): string | undefined {
    return this.stored ?? this.inLog?.groupId ?? this.origin;
  }

  get isSettled(): boolean {
    return this.stored !== undefined;
  }

  /** Called when a batch has been written to this member's log. */
  logged({ truncateFrom, entries }: Pick<PersistBatch, 'truncateFrom' | 'entries'>): void {
    if (this.isSettled) return;
    if (this.inLog !== undefined && truncateFrom !== undefined && truncateFrom <= this.inLog.index)
      this.inLog = undefined;
    for (const entry of entries) {
      if (this.inLog !== undefined) return;
      const groupId = foundingIn(entry);
      if (groupId !== undefined) this.inLog = { index: entry.index, groupId };
    }
  }

  /** Called for each committed entry. The first one that contains a group id makes that id final. */
  applied(entry: Entry): void {
    if (this.isSettled) return;
    const groupId = foundingIn(entry);
    if (groupId !== undefined) this.settle(groupId);
  }

  /** Makes the group id final. A member that missed the log entry with the id also calls this with its leader's id. */
  settle(groupId: string): void {
    if (this.isSettled) return;
    this.stored = groupId;
    this.settled(groupId);
  }
}
