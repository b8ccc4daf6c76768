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
   * Forgets where the entries up to `index` are stored. Returns the position at which reading continues after a snapshot
   * of them: the slot that contains the following entry, or the last slot if there is no such entry yet.
   */
  compact(index: number, term: number): Mark | undefined {
    const kept = this.positions.findLastIndex(({ first }) => first <= index + 1);
    const position = this.positions[kept];
    if (kept > 0) this.positions = this.positions.slice(kept);
    return position && { index, term, slot: position.slot, after: position.after };
  }

  clear(): void {
    this.positions = [];
  }
}
