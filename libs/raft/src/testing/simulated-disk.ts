import type { PersistBatch } from '../effect.js';
import type { Entry, HardState, Snapshot, StoredState } from '../entry.js';
import type { Term } from '../ids.js';
import { invariant } from '../invariant.js';
import type { Prng } from '../prng.js';
import type { VirtualClock } from './virtual-clock.js';

/** The behaviour of a simulated disk. */
export interface DiskConditions {
  /** The minimum duration of an fsync, in ms. Each fsync takes a random time between this and `syncMaxMs`. */
  readonly syncMinMs: number;
  readonly syncMaxMs: number;
}

export const fastDisk: DiskConditions = { syncMinMs: 0.1, syncMaxMs: 0.6 };

/**
 * A simulated log store. Batches stay in a volatile buffer until an fsync makes all of them durable (group commit). A
 * crash loses the buffer, except for a random prefix that had already reached the disk. The batch after that prefix may
 * be torn.
 */
export class SimulatedDisk {
  conditions: DiskConditions = fastDisk;
  /** The id of the current log store. It changes when the disk loses its data. See `StoredState.storeId`. */
  storeId = 0;
  private volatile: PersistBatch[] = [];
  private syncing = 0;
  private generation = 0;
  private failNext = false;
  private durable = new DurableLog();
  /** The contents of the log stores that were wiped or discarded as corrupt, by store id. */
  private readonly lost = new Map<number, DurableLog>();

  constructor(
    private readonly clock: VirtualClock,
    private readonly prng: Prng,
    /** Called after an fsync with the sequence number of the last batch that became durable. */
    private readonly onDurable: (sequence: number) => void,
    /**
     * Called when an fsync fails. The state of all writes since the previous fsync is then unknown, and the process
     * must exit.
     */
    private readonly onFailure: () => void = () => undefined,
  ) {}

  /** Makes the next fsync fail. */
  failNextSync(): void {
    this.failNext = true;
  }

  append(batch: PersistBatch): void {
    this.volatile.push(batch);
    if (this.syncing === 0) this.startSync();
  }

  /**
   * Returns the stored state for a starting process. If the log is corrupt, all stored state is discarded, and the
   * process starts with an empty log and a new `storeId`.
   */
  open(): StoredState {
    if (this.durable.isDamaged) this.replaceStore();
    return { ...this.durable.toStoredState(), storeId: this.storeId };
  }

  /**
   * Flips a bit in the durable data. The running process does not notice, because it has the data in memory. The next
   * process that opens the store detects a checksum mismatch.
   *
   * @param place The position of the bit, from 0 (the oldest stored data) to 1 (the newest).
   */
  flipBit(place: number): void {
    this.durable.damageAt(place);
  }

  /** True if the durable data is corrupt, so that the next `open` will discard it. */
  get isDamaged(): boolean {
    return this.durable.isDamaged;
  }

  get term(): Term {
    return this.durable.term;
  }

  get hardState(): HardState {
    return this.durable.hardState;
  }

  /** The last index of the durable log. */
  get lastIndex(): number {
    return this.durable.lastIndex;
  }

  get storesLost(): number {
    return this.lost.size;
  }

  /**
   * Returns whether the entry is durable in the log with the id `storeId`. If that log has since been wiped or
   * discarded as corrupt, returns whether the entry was durable at that moment.
   */
  hasDurable(entry: { readonly index: number; readonly term: Term }, storeId = this.storeId): boolean {
    return (this.lost.get(storeId) ?? this.durable).has(entry);
  }

  crash(): void {
    this.generation += 1;
    const survivors = this.prng.integer(0, this.volatile.length);
    for (const batch of this.volatile.slice(0, survivors)) this.durable.apply(batch);
    const torn = this.volatile[survivors];
    if (torn !== undefined && this.prng.chance(0.5)) this.durable.apply(this.tear(torn));
    this.volatile = [];
    this.syncing = 0;
    this.failNext = false;
  }

  /**
   * Returns the part of a torn batch that survives. Records are written in order, so a prefix of them is intact. A
   * snapshot is a separate file, and is lost entirely.
   */
  private tear(batch: PersistBatch): PersistBatch {
    if (batch.snapshot !== undefined) {
      return { ...batch, truncateFrom: undefined, entries: [], snapshot: undefined };
    }
    return { ...batch, entries: batch.entries.slice(0, this.prng.integer(0, batch.entries.length)) };
  }

  /**
   * Discards all data, as if the disk were replaced. The next process starts with an empty log and a new `storeId`. A
   * group cannot survive this on a majority of its voters.
   */
  wipe(): void {
    this.crash();
    this.replaceStore();
  }

  private replaceStore(): void {
    this.lost.set(this.storeId, this.durable);
    this.durable = new DurableLog();
    this.storeId = idOfStore(this.lost.size);
  }

  private startSync(): void {
    const { generation } = this;
    this.syncing = this.volatile.length;
    this.clock.after(this.prng.between(this.conditions.syncMinMs, this.conditions.syncMaxMs), () => {
      if (generation === this.generation) this.finishSync();
    });
  }

  private finishSync(): void {
    if (this.failNext) {
      this.failNext = false;
      this.onFailure();
      return;
    }
    const batches = this.volatile.splice(0, this.syncing);
    for (const batch of batches) this.durable.apply(batch);
    this.syncing = 0;
    if (this.volatile.length > 0) this.startSync();
    const last = batches[batches.length - 1];
    if (last !== undefined) this.onDurable(last.sequence);
  }
}

/** The durable contents of a log store. This is the reference implementation of how to apply a `PersistBatch`. */
class DurableLog {
  hardState: HardState = { term: 0 as Term, votedFor: undefined };
  private snapshot: Snapshot | undefined;
  private entries: Entry[] = [];
  /** The log index of the corrupt entry, if any. If it equals the snapshot's last index, the snapshot is corrupt. */
  private damagedIndex: number | undefined;

  get isDamaged(): boolean {
    return this.damagedIndex !== undefined;
  }

  damageAt(place: number): void {
    this.damagedIndex ??= this.base + Math.round(place * this.entries.length);
  }

  get term(): Term {
    return this.hardState.term;
  }

  apply(batch: PersistBatch): void {
    if (batch.hardState !== undefined) this.hardState = batch.hardState;
    if (batch.truncateFrom !== undefined) this.entries.length = this.offsetOf(batch.truncateFrom);
    if (batch.snapshot !== undefined) {
      this.entries = this.entries.slice(this.offsetOf(batch.snapshot.index + 1));
      this.snapshot = batch.snapshot;
      // The files that the snapshot covers are deleted, so any corruption in them disappears.
      if (this.damagedIndex !== undefined && this.damagedIndex <= batch.snapshot.index) this.damagedIndex = undefined;
    }
    for (const entry of batch.entries) {
      invariant(
        entry.index === this.base + this.entries.length + 1,
        () => `a batch continues the stored log: ${entry.index} after ${this.base + this.entries.length}`,
      );
      this.entries.push(entry);
    }
  }

  has({ index, term }: { readonly index: number; readonly term: Term }): boolean {
    return index === 0 || index <= this.base || this.entries[index - this.base - 1]?.term === term;
  }

  toStoredState(): StoredState {
    return { hardState: this.hardState, snapshot: this.snapshot, entries: [...this.entries] };
  }

  get lastIndex(): number {
    return this.base + this.entries.length;
  }

  private get base(): number {
    return this.snapshot?.index ?? 0;
  }

  private offsetOf(index: number): number {
    return Math.min(Math.max(index - this.base - 1, 0), this.entries.length);
  }
}

/**
 * Returns the `storeId` of a disk's n-th log; each data loss starts a new log. The ids alternately fall and rise, to
 * expose code that depends on their order. The offset of 1000 keeps them from being negative.
 */
function idOfStore(count: number): number {
  return count % 2 === 1 ? 1000 - count : 1000 + count;
}
