import { type LogStore, StorageFailedError, type StoreCondition } from '@quorumkit/leader';
import { MemoryLogStore } from '@quorumkit/leader/internal/testing';
import type { VirtualProcess } from '../../world/virtual-process.js';
import { timing } from './timing.js';

export type PersistBatch = Parameters<LogStore['append']>[0];

/** An injected fsync failure, which makes the simulated process exit. */
export interface SyncError {
  /** Whether the written data reached the disk despite the fsync error. The process cannot know this. */
  readonly isWritten: boolean;
  /** Called when the simulated process exits because of this fsync error. The process is restarted later. */
  readonly ended: () => void;
}

/** The disk events that one incarnation of a process receives. */
export interface DiskListener {
  readonly written?: ((batch: PersistBatch) => void) | undefined;
  readonly condition: (condition: StoreCondition) => void;
}

const spacePollMs = 20;

/**
 * A simulated disk. It outlives its process, loses unsynced writes in a crash, and can be slow, full, faulty or
 * replaced.
 */
export class Disk {
  /** The fsync failure injected since the process started, if any. With one, an exit is not reported as a crash. */
  failure: SyncError | undefined;
  private readonly log: MemoryLogStore;
  private syncMs: number = timing.fsyncMs;
  private slowUntil = 0;
  private fullUntil = 0;
  private syncError: SyncError | undefined;
  private isReplaced = false;
  private listener: DiskListener | undefined;

  constructor(private readonly process: VirtualProcess) {
    this.log = new MemoryLogStore({
      name: process.name,
      sync: () => this.sync(),
      newStoreId: () => process.random.integer(1, 2 ** 31),
    });
  }

  /**
   * The id of the member's current log store, which is 0 for the first. It is also available while the log store is
   * closed.
   */
  get storeId(): number {
    return this.isReplaced ? Number.NaN : (this.log.durableState().storeId ?? 0);
  }

  /** The Raft term on disk, with which the member would restart now. */
  get term(): number {
    return this.log.durableState().hardState.term;
  }

  get isSlow(): boolean {
    return this.slowUntil > this.process.world.now;
  }

  get isFull(): boolean {
    return this.fullUntil > this.process.world.now;
  }

  /** Creates the `LogStore` through which a newly started process uses this disk. */
  logStore(listener: DiskListener): LogStore {
    const { process, log } = this;
    const { incarnation } = process;
    this.listener = listener;
    this.failure = undefined;
    return {
      open: async () => {
        const stored = await log.open();
        if (!this.isReplaced) return stored;
        // After a disk replacement, return a new `storeId` to show that the old log is lost. A real log store does the
        // same after a damaged one was moved away.
        const storeId = await log.identify();
        this.isReplaced = false;
        return { ...stored, storeId };
      },
      identify: () => log.identify(),
      append: (batch) =>
        process.incarnation === incarnation ? this.append(batch) : new Promise<never>(() => undefined),
      close: () => log.close(),
    };
  }

  /** Discards the writes that were not synced. */
  crash(): void {
    this.log.crash();
    this.listener = undefined;
  }

  /** Adds `syncMs` to every sync for the next `forMs`. */
  slowDown({ syncMs, forMs }: { readonly syncMs: number; readonly forMs: number }): void {
    this.syncMs = syncMs;
    this.slowUntil = this.process.world.now + forMs;
  }

  fillUp(forMs: number): void {
    this.fullUntil = this.process.world.now + forMs;
  }

  failNextSync(error: SyncError): void {
    this.syncError = error;
  }

  /** Replaces the disk with an empty one. Call this only while its process is down. */
  replace(): void {
    this.log.wipe();
    this.isReplaced = true;
  }

  heal(): void {
    this.slowUntil = 0;
    this.fullUntil = 0;
    this.syncError = undefined;
  }

  private async append(batch: PersistBatch): Promise<void> {
    if (this.failure !== undefined) throw this.rejection();
    await this.log.append(batch);
    const { syncError } = this;
    if (syncError !== undefined) {
      this.fail(syncError);
      throw this.rejection();
    }
    const first = batch.entries[0]?.index ?? batch.truncateFrom;
    if (first !== undefined)
      this.process.world.recorder?.log(
        this.process.name,
        first,
        batch.entries.map(({ term }) => term),
      );
    this.listener?.written?.(batch);
  }

  private async sync(): Promise<void> {
    await this.pause(this.isSlow ? this.syncMs : timing.fsyncMs);
    if (this.isFull) {
      this.listener?.condition('full');
      while (this.isFull) await this.pause(spacePollMs);
      this.listener?.condition('writable');
    }
    const { syncError } = this;
    if (syncError === undefined || syncError.isWritten) return;
    this.fail(syncError);
    throw new Error('EIO: i/o error, fsync');
  }

  private fail(error: SyncError): void {
    this.syncError = undefined;
    this.failure = error;
  }

  private rejection(): StorageFailedError {
    return new StorageFailedError('sync', this.process.name, { cause: new Error('EIO'), duringSync: true });
  }

  private pause(ms: number): Promise<void> {
    return new Promise((resolve) => this.process.after(ms, resolve, 'disk'));
  }
}
