import type { Mark, SlotId } from '../../log-store/shared-log.js';

interface Place {
  /** The index of the first entry in this slot or, if it has none, in a later slot. */
  readonly first: number;
  readonly slot: number;
  readonly after: SlotId;
}

/**
 * Maps the entries since the last snapshot to their slots in the shared log, to determine where reading continues after
 * a snapshot.
 */
export class LogPlaces {
  private places: Place[] = [];

  note(place: Place): void {
    // If the previous slot had no entries, this one replaces it, so the list does not grow in an idle group.
    if (this.places.at(-1)?.first === place.first) this.places.pop();
    this.places.push(place);
  }

  /**
   * Returns the position (`Mark`) at which reading continues after a snapshot at `index`: the log slot that contains
   * the following entry, or the last slot if there is no such entry yet.
   */
  markOf(index: number, term: number): Mark | undefined {
    const place = this.places.findLast(({ first }) => first <= index + 1);
    return place && { index, term, slot: place.slot, after: place.after };
  }

  /** Discards the slot positions that are only needed for entries up to and including `index`. */
  forget(index: number): void {
    const kept = this.places.findLastIndex(({ first }) => first <= index + 1);
    if (kept > 0) this.places = this.places.slice(kept);
  }

  clear(): void {
    this.places = [];
  }
}
