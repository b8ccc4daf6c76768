import type { Mark, SlotId } from '../../log-store/shared-log.js';

interface SlotPosition {
  /** The log index of the first entry in this slot (a batch of entries), or of the next entry if the slot is empty. */
  readonly first: number;
  readonly slot: number;
  readonly after: SlotId;
}

/**
 * Remembers which slot (a batch of entries stored on PostgreSQL or etcd) holds each entry since the last snapshot, to
 * determine where reading continues after a snapshot.
 */
export class SlotPositions {
  private positions: SlotPosition[] = [];

  note(position: SlotPosition): void {
    // Drop the previous log slot (batch of entries) if it was empty, so that the list does not grow in an idle group.
    if (this.positions.at(-1)?.first === position.first) this.positions.pop();
    this.positions.push(position);
  }

  /**
   * Returns the position (`Mark`) at which reading continues after a snapshot at `index`: the log slot that contains
   * the following entry, or the last slot if there is no such entry yet.
   */
  markOf(index: number, term: number): Mark | undefined {
    const position = this.positions.findLast(({ first }) => first <= index + 1);
    return position && { index, term, slot: position.slot, after: position.after };
  }

  /** Forgets where the log entries up to and including `index` are stored. */
  forget(index: number): void {
    const kept = this.positions.findLastIndex(({ first }) => first <= index + 1);
    if (kept > 0) this.positions = this.positions.slice(kept);
  }

  clear(): void {
    this.positions = [];
  }
}
