import type { Entry, LogIndex, RaftStatus, Snapshot, Term } from '@quorumkit/raft';
import { SlotPositions } from './slot-positions.js';
import type { LogRecord } from './log-record.js';
import type { LogCall, LogInput } from './member-effects.js';
import { genesis, type Mark, type SlotId, type StoredSnapshot } from '../../log-store/shared-log.js';

/** The minimum number of log records (`Slot`) between two snapshots, however small the state is. */
const retainedSlotsMin = 1024;
/**
 * The approximate size of a stored log record (`Slot`) without entries. A snapshot is worthwhile once the records that
 * it replaces are together as large as the snapshot itself.
 */
const idleSlotBytes = 256;

type SnapshotEvent = Extract<LogInput, { readonly kind: 'snapshotSaved' | 'snapshotNotSaved' | 'snapshotFound' }>;

/** A member's in-memory view of the log: how far it has read, and the entries that no snapshot covers. */
export class LogMemory {
  tail: { readonly slot: number; readonly id: SlotId } = genesis;
  lastIndex = 0;
  lastTerm = 0;
  private entries: readonly Entry[] = [];
  private readonly positions = new SlotPositions();
  private retainedSlot = 0;
  private retainedBytes = 0;

  get firstIndex(): number {
    return this.lastIndex - this.entries.length + 1;
  }

  /**
   * The log's index range in Raft's terms. `commitIndex` is the last index, because every entry in a shared log is
   * committed.
   */
  get extent(): Pick<RaftStatus, 'firstLogIndex' | 'lastLogIndex' | 'lastLogTerm' | 'commitIndex'> {
    const lastLogIndex = this.lastIndex as LogIndex;
    const firstLogIndex = this.firstIndex as LogIndex;
    return { firstLogIndex, lastLogIndex, lastLogTerm: this.lastTerm as Term, commitIndex: lastLogIndex };
  }

  /** Creates the next batch of log entries, with consecutive indexes, without adding them to the log. */
  nextEntries(term: Term, contents: readonly { readonly data: Uint8Array; readonly kind?: Entry['kind'] }[]): Entry[] {
    return contents.map(({ data, kind = 'command' }, offset) => {
      return { index: (this.lastIndex + 1 + offset) as LogIndex, term, kind, data };
    });
  }

  /** The error message for a gap or fork in the log, which shows that the database has lost acknowledged writes. */
  describeLoss({ slot, id }: { readonly slot: number; readonly id: SlotId }): string {
    return (
      `The server has lost acknowledged writes: slot ${slot} (${id}) does not follow slot ${this.tail.slot} (${this.tail.id}), which this member has read. ` +
      'Probably a lagging standby was promoted, or the log was emptied or restored from a backup. A member that restarts continues from the data that the server has.'
    );
  }

  /** Returns the entries with indexes in [from, to). */
  entriesOf(from: number, to: number): readonly Entry[] {
    const { firstIndex } = this;
    return this.entries.slice(Math.max(0, from - firstIndex), Math.max(0, to - firstIndex));
  }

  /**
   * Adds the next stored batch of entries (`Slot`) to the in-memory log, regardless of which member wrote it. Returns
   * the entries that this member did not have yet.
   */
  append(
    { first, after, term, entries }: LogRecord,
    tail: { readonly slot: number; readonly id: SlotId },
  ): readonly Entry[] {
    this.tail = tail;
    this.positions.note({ first, slot: tail.slot, after });
    const unseen = entries.filter(({ index }) => index > this.lastIndex);
    if (unseen.length === 0) return unseen;
    (this.entries as Entry[]).push(...unseen);
    this.lastIndex = first + entries.length - 1;
    this.lastTerm = term;
    return unseen;
  }

  /** Continues the log from a snapshot. Returns the snapshot if it covers entries that this member does not have. */
  restore({ mark, state }: StoredSnapshot): Snapshot | undefined {
    this.tail = { slot: mark.slot - 1, id: mark.after };
    this.saved(mark, state.length);
    if (mark.index <= this.lastIndex) return undefined;
    this.entries = [];
    this.positions.clear();
    this.lastIndex = mark.index;
    this.lastTerm = mark.term;
    return { index: mark.index as LogIndex, term: mark.term as Term, data: state };
  }

  /**
   * Discards the entries up to `index`, which a snapshot covers. Returns the position at which reading continues after
   * that snapshot.
   */
  private compact(index: number): Mark | undefined {
    const term = this.entriesOf(index, index + 1)[0]?.term ?? this.lastTerm;
    this.entries = this.entriesOf(index + 1, this.lastIndex + 1);
    return this.positions.compact(index, term);
  }

  /**
   * Compacts the log after this member has taken a snapshot. One snapshot serves the whole group, so this method
   * returns the call that uploads it to the server.
   */
  snapshotTaken(index: number, state: Uint8Array): readonly LogCall[] {
    const mark = this.compact(index);
    return mark === undefined ? [] : [{ kind: 'saveSnapshot', mark, state }];
  }

  /**
   * Records the latest snapshot in the database, or a failed snapshot upload, so that this member does not upload a
   * state that the database already has.
   */
  receiveSnapshotEvent(unseen: SnapshotEvent): void {
    switch (unseen.kind) {
      case 'snapshotSaved':
        return this.saved(unseen.mark, unseen.bytes);
      case 'snapshotFound':
        this.compact(unseen.through);
        return this.saved(unseen.mark, this.retainedBytes);
      case 'snapshotNotSaved':
        // The upload failed, but the next snapshot will be just as large, so record its size. The larger the size, the
        // longer `isSnapshotDue` waits before it requests another snapshot.
        this.retainedBytes = Math.max(this.retainedBytes, unseen.bytes);
    }
  }

  /**
   * Whether the log has grown enough to justify the cost of a snapshot. After it returns true, growth is measured from
   * the current end of the log.
   *
   * @param factor - Multiplies the required growth.
   */
  isSnapshotDue(factor: number): boolean {
    const allowed = factor * Math.max(retainedSlotsMin, this.retainedBytes / idleSlotBytes);
    if (this.tail.slot - this.retainedSlot < allowed) return false;
    this.retainedSlot = this.tail.slot;
    return true;
  }

  private saved(mark: Mark, bytes: number): void {
    this.retainedSlot = Math.max(this.retainedSlot, mark.slot);
    this.retainedBytes = bytes;
  }
}
