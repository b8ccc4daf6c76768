import type { Entry, Snapshot } from '../entry.js';
import type { LogIndex, Term } from '../ids.js';
import { invariant, InvariantViolation } from '../invariant.js';

const noTerm = 0 as Term;

/**
 * The in-memory log. It contains all accepted entries after the compacted prefix, whether or not they are durable.
 *
 * The class maintains three invariants. Indexes are contiguous. Terms never decrease. The term of the position before
 * the first entry is known: it is the term of the last compacted entry, or 0 at the start of the log.
 */
export class LogView {
  private entries: Entry[];
  private base: number;
  private baseTerm: Term;
  private held: Snapshot | undefined;

  constructor(snapshot: Snapshot | undefined, entries: readonly Entry[]) {
    this.held = snapshot;
    this.base = snapshot?.index ?? 0;
    this.baseTerm = snapshot?.term ?? noTerm;
    this.entries = [];
    this.append(entries);
  }

  /**
   * The latest snapshot, for followers whose next entry has been compacted. It may cover entries that are still in
   * memory.
   */
  get snapshot(): Snapshot | undefined {
    return this.held;
  }

  get firstIndex(): LogIndex {
    return (this.base + 1) as LogIndex;
  }

  get lastIndex(): LogIndex {
    return (this.base + this.entries.length) as LogIndex;
  }

  get lastTerm(): Term {
    return this.entries[this.entries.length - 1]?.term ?? this.baseTerm;
  }

  /** Returns the term at an index in the log or directly before its first entry, and undefined for any other index. */
  termAt(index: number): Term | undefined {
    if (index === this.base) return this.baseTerm;
    return this.entries[index - this.base - 1]?.term;
  }

  entryAt(index: number): Entry | undefined {
    return this.entries[index - this.base - 1];
  }

  /** Returns the entries in the range [from, toExclusive) that are in memory. */
  slice(from: number, toExclusive: number): readonly Entry[] {
    return this.entries.slice(Math.max(from - this.base - 1, 0), Math.max(toExclusive - this.base - 1, 0));
  }

  /**
   * Returns the entries from `from` onwards that fit within the limits. The first entry is included even if it exceeds
   * the byte limit.
   */
  batch(from: number, limits: { readonly entries: number; readonly bytes: number }): readonly Entry[] {
    const start = from - this.base - 1;
    const stop = Math.min(start + limits.entries, this.entries.length);
    let end = start;
    let bytes = 0;
    while (end < stop) {
      bytes += this.entries[end]?.data.byteLength ?? 0;
      if (bytes > limits.bytes && end > start) break;
      end += 1;
    }
    return this.entries.slice(start, end);
  }

  append(entries: readonly Entry[]): void {
    for (const entry of entries) {
      if (entry.index !== this.lastIndex + 1 || entry.term < this.lastTerm) this.fail(entry);
      this.entries.push(entry);
    }
  }

  private fail(entry: Entry): never {
    const last = `position ${this.lastIndex}, term ${this.lastTerm}`;
    throw new InvariantViolation(
      `indexes must be contiguous and terms must not decrease along a log: position ${entry.index}, term ${entry.term} cannot follow ${last}`,
    );
  }

  truncateFrom(index: number): void {
    invariant(
      index > this.base,
      () => `the compacted part of the log (through ${this.base}) is committed; it cannot be truncated at ${index}`,
    );
    this.entries.length = Math.min(index - this.base - 1, this.entries.length);
  }

  /** Returns whether the candidate's log is at least as up to date as this log (Raft §5.4.1). */
  isUpToDate(candidate: { readonly lastLogIndex: LogIndex; readonly lastLogTerm: Term }): boolean {
    if (candidate.lastLogTerm !== this.lastTerm) return candidate.lastLogTerm > this.lastTerm;
    return candidate.lastLogIndex >= this.lastIndex;
  }

  /**
   * Returns the first index whose term is at least `term`, or the index after the last entry if there is none. Binary
   * search is possible because terms never decrease.
   */
  firstIndexFromTerm(term: Term): LogIndex {
    let low = 0;
    let high = this.entries.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.entries[middle]?.term ?? noTerm) < term) low = middle + 1;
      else high = middle;
    }
    return (this.base + low + 1) as LogIndex;
  }

  /** Discards the entries up to and including `index`, which a snapshot must cover. */
  compactThrough(index: number): void {
    if (index <= this.base) return;
    const term = this.termAt(index);
    invariant(term !== undefined, () => `only existing entries can be compacted: ${index} is after ${this.lastIndex}`);
    this.entries = this.entries.slice(index - this.base);
    this.base = index;
    this.baseTerm = term;
  }

  /** Stores a snapshot that was taken of entries in this log. */
  holdSnapshot(snapshot: Snapshot): void {
    this.held = snapshot;
  }

  /**
   * Replaces the log with a snapshot from the leader. If the log contains the snapshot's last entry, the entries after
   * it are kept (Raft §7), because this replica may have acknowledged them.
   *
   * @returns Whether the entries after the snapshot were kept.
   */
  install(snapshot: Snapshot): boolean {
    const agrees = this.termAt(snapshot.index) === snapshot.term;
    if (agrees) {
      this.compactThrough(snapshot.index);
    } else {
      this.entries = [];
      this.base = snapshot.index;
      this.baseTerm = snapshot.term;
    }
    this.held = snapshot;
    return agrees;
  }
}
