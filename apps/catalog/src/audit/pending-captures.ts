import { ProblemError } from '@toystore/service';

/** No capture is added while the stored ones have this size in total. */
const storedBytesMax = 64 * 1024 * 1024;
/** An export requests its capture immediately, so one that remains this long belongs to an export that was killed. */
const retentionMs = 30_000;

/** Stores each captured state until its download starts. */
export class PendingCaptures {
  private readonly captures = new Map<string, Uint8Array>();

  add(id: string, capture: () => Uint8Array): void {
    const storedBytes = this.captures.values().reduce((sum, { length }) => sum + length, 0);
    if (storedBytes >= storedBytesMax)
      throw new ProblemError('conflict', 'Too many exports are running. Retry when one has finished.');
    this.captures.set(id, capture());
    setTimeout(() => this.captures.delete(id), retentionMs).unref();
  }

  take(id: string): Uint8Array {
    const capture = this.captures.get(id);
    if (capture === undefined)
      throw new ProblemError('conflict', 'The captured state has expired, or the catalog has restarted. Export again.');
    this.captures.delete(id);
    return capture;
  }
}
