import type { EntryId } from '../core/job-record.js';

/** The moment at which the leader began to read the stored requests. */
export interface ReadMark {
  /** The leader's wall clock time. */
  readonly at: number;
  /** The number of the last entry of this term that was committed by then. */
  readonly sequence: number;
}

const never: ReadMark = { at: -Infinity, sequence: 0 };

/**
 * Tracks up to which moment the stored requests have been applied, and asks for a read when the scheduler must know
 * more: before it records a due time, and between committing a start and calling its method. An idle scheduler asks for
 * none.
 */
export class RequestBarrier {
  /** Every request that was stored before this mark has been applied. */
  lastPassed = never;
  private lastBegun = never;
  /** The last read that began before `renew`. It permits no call. */
  private outdated = never;

  constructor(private readonly read: () => void) {}

  began(mark: ReadMark): void {
    this.lastBegun = mark;
  }

  passed(mark: ReadMark): void {
    this.lastPassed = mark;
  }

  /** Asks for a read, unless one has begun at or after this time. */
  awaitTime(at: number): void {
    if (this.lastBegun.at < at) this.read();
  }

  /** Returns whether all requests that were stored before this entry are applied, and asks for a read if needed. */
  covers({ sequence }: EntryId): boolean {
    if (this.lastBegun.sequence < sequence) this.read();
    return this.lastPassed !== this.outdated && this.lastPassed.sequence >= sequence;
  }

  /** Makes every entry wait for another read. */
  renew(): void {
    this.lastPassed = { ...this.lastPassed, sequence: 0 };
    this.outdated = this.lastBegun;
    this.read();
  }
}
