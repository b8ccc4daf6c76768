import { invariant } from '../invariant.js';
import type { LogIndex } from '../ids.js';

interface PendingBatch {
  readonly sequence: number;
  readonly issuedAt: number;
  /** The index up to which the log is durable once this batch is. A later truncation lowers it. */
  through: number;
}

/**
 * Tracks the persist batches that are not durable yet, and derives from them which entries, term and vote are on disk.
 */
export class Durability {
  private lastSequence = 0;
  private durable = 0;
  private readonly pending: PendingBatch[] = [];
  private index: number;
  private hardState = 0;

  constructor(durableIndex: number) {
    this.index = durableIndex;
  }

  /** The sequence number for the batch of disk writes from the current Raft `step` call, if it produces one. */
  get nextSequence(): number {
    return this.lastSequence + 1;
  }

  /** The index up to which the log is on disk and matches the log in memory. */
  get durableIndex(): LogIndex {
    return this.index as LogIndex;
  }

  /** The sequence number of the batch that contains the current term and vote. */
  get hardStateSequence(): number {
    return this.hardState;
  }

  /** When the oldest batch that is not yet on disk was issued, or undefined if there is none. */
  get waitingSince(): number | undefined {
    return this.pending[0]?.issuedAt;
  }

  isDurable(sequence: number): boolean {
    return sequence <= this.durable;
  }

  hardStateChanged(): void {
    this.hardState = this.nextSequence;
  }

  /**
   * Records a truncation. Pending batches may contain entries that are no longer in the log, and the entries that
   * replace them are not durable yet.
   */
  truncatedFrom(index: number): void {
    this.index = Math.min(this.index, index - 1);
    for (const batch of this.pending) batch.through = Math.min(batch.through, index - 1);
  }

  /**
   * Registers the batch of disk writes from the current Raft `step` call, and returns its sequence number. The batch
   * makes the log durable up to the index `through`.
   */
  issue(through: number, issuedAt: number): number {
    this.lastSequence += 1;
    this.pending.push({ sequence: this.lastSequence, issuedAt, through });
    return this.lastSequence;
  }

  /**
   * Marks all batches up to `sequence` as durable.
   *
   * @returns Whether any of them was not durable before.
   */
  persisted(sequence: number): boolean {
    invariant(
      sequence <= this.lastSequence,
      () => `batch ${sequence} was reported durable, but only ${this.lastSequence} were issued`,
    );
    if (sequence <= this.durable) return false;
    this.durable = sequence;
    let done = 0;
    for (const batch of this.pending) {
      if (batch.sequence > sequence) break;
      this.index = Math.max(this.index, batch.through);
      done += 1;
    }
    this.pending.splice(0, done);
    return true;
  }

  /**
   * Returns the sequence number of the batch that makes the log durable up to `index`, or 0 if it is already durable.
   */
  sequenceFor(index: number): number {
    if (index <= this.index) return 0;
    for (const batch of this.pending) {
      if (batch.through >= index) return batch.sequence;
    }
    return this.nextSequence;
  }
}
