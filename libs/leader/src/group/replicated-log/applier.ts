import type { Entry, Snapshot } from '@quorumkit/raft';
import type { Clock } from '../../primitives/clock.js';
import type { Applied, AppliedState } from './applied-state.js';

export interface ApplierListener {
  /** Called after each entry has been applied, in log order. */
  applied(entry: Entry, applied: Applied): void;
  /** Called after each batch of entries and after a restore, when `appliedIndex` has advanced. */
  progressed(): void;
  /** Called when an entry cannot be applied. The replica must stop. */
  failed(error: unknown): void;
}

// The time slice is checked only once per this many tiny entries, since reading the clock can cost more than one entry.
const entriesPerClockReading = 32;
const tinyEntryBytesMax = 1024;

/**
 * Applies committed entries to the state in order. It works in time slices and yields to the event loop between them.
 */
export class Applier {
  private queue: Entry[] = [];
  private next = 0;
  private queuedBytes = 0;
  private continuing = false;
  private isPaused = false;

  constructor(
    private readonly state: AppliedState,
    private readonly clock: Clock,
    private readonly sliceMs: number,
    private readonly listener: ApplierListener,
  ) {}

  /** The number of committed entries waiting to be applied. */
  get backlog(): number {
    return this.queue.length - this.next;
  }

  /** The total size in bytes of the entries waiting to be applied. */
  get backlogBytes(): number {
    return this.queuedBytes;
  }

  enqueue(entries: readonly Entry[]): void {
    if (entries.length === 0) return;
    for (const { data } of entries) this.queuedBytes += data.length;
    if (this.backlog === 0) {
      this.queue = entries.slice();
      this.next = 0;
    } else {
      for (const entry of entries) this.queue.push(entry);
    }
    if (!this.continuing && !this.isPaused) this.runSlice();
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    if (!this.continuing && this.backlog > 0) this.runSlice();
  }

  /** Replaces the state with a snapshot from the leader, and discards the queued entries that the snapshot covers. */
  restore(snapshot: Snapshot): void {
    this.queue = this.queue.slice(this.next).filter((entry) => entry.index > snapshot.index);
    this.next = 0;
    this.queuedBytes = this.queue.reduce((bytes, { data }) => bytes + data.length, 0);
    this.state.restore(snapshot);
    this.listener.progressed();
  }

  private runSlice(): void {
    this.continuing = false;
    if (this.isPaused) return;
    const started = this.clock.now();
    try {
      while (this.next < this.queue.length) {
        const entry = this.queue[this.next++] as Entry;
        this.queuedBytes -= entry.data.length;
        this.listener.applied(entry, this.state.apply(entry));
        const readsClock = entry.data.length > tinyEntryBytesMax || this.next % entriesPerClockReading === 0;
        if (readsClock && this.clock.now() - started >= this.sliceMs) break;
      }
    } catch (error) {
      this.listener.failed(error);
      return;
    }
    if (this.backlog > 0) {
      this.continuing = true;
      this.clock.defer(() => this.runSlice());
    }
    this.listener.progressed();
  }
}
