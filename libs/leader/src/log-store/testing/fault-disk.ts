import type { FileOps } from '../file-ops.js';
import { type Fault, type FileCall, FaultyFileOps } from './faulty-file-ops.js';
import { loseUnsynced } from './unsynced-writes.js';

export interface FaultDiskOptions {
  /**
   * Called before each sync of a file, with the number of its bytes that would be lost if the process were killed now.
   */
  readonly beforeSync?: (path: string, unsyncedBytes: number) => void;
}

/** The number of faults injected so far, and the amount of data that exists only in memory. */
export interface FaultDiskCounts {
  readonly refusedWrites: number;
  readonly failedSyncs: number;
  readonly delayedSyncs: number;
  /**
   * The buffered bytes of the files that have been synced at least once. Files that are never synced are excluded,
   * because their content may be lost at any time.
   */
  readonly unsyncedBytes: number;
}

/**
 * Injects disk faults into a running process. Faults can be switched on and off while files are open. Without an active
 * fault, all operations pass through unchanged.
 *
 * A full disk rejects every write, even into space that the file has already allocated, as copy-on-write file systems
 * such as btrfs and ZFS do. Files can still be created, renamed and removed.
 */
export class FaultDisk {
  readonly #beforeSync: (path: string, unsyncedBytes: number) => void;
  readonly #heldOf = new Map<string, number>();
  readonly #syncedPaths = new Set<string>();
  #bytesFree: number | undefined;
  #failsSyncs = false;
  #syncDelayMs = 0;
  #holds = false;
  readonly #injected = { refusedWrites: 0, failedSyncs: 0, delayedSyncs: 0 };

  constructor({ beforeSync = () => undefined }: FaultDiskOptions = {}) {
    this.#beforeSync = beforeSync;
  }

  get counts(): FaultDiskCounts {
    const unsyncedBytes = [...this.#syncedPaths].reduce((sum, path) => sum + (this.#heldOf.get(path) ?? 0), 0);
    return { ...this.#injected, unsyncedBytes };
  }

  /** Wraps file operations so that they are subject to this disk's faults. */
  wrap(real: FileOps): FileOps {
    const holding = loseUnsynced(real, {
      holds: () => this.#holds,
      onHeld: (path, bytes) => {
        if (bytes === 0) this.#heldOf.delete(path);
        else this.#heldOf.set(path, bytes);
      },
    });
    return new FaultyFileOps(holding, (call) => this.#faultOf(call));
  }

  /**
   * Leaves room for `bytes` more bytes. The write that exceeds this room is a short write, and later writes fail with
   * ENOSPC.
   */
  fill(bytes: number): void {
    this.#bytesFree = bytes;
  }

  /** Makes every sync fail with EIO, without persisting the data that it should have written. */
  failSyncs(): void {
    this.#failsSyncs = true;
  }

  /** Delays every sync by `ms` milliseconds. */
  slowSyncs(ms: number): void {
    this.#syncDelayMs = ms;
  }

  /** Buffers writes in the memory of this process until they are synced, so that a kill loses them. */
  loseUnsynced(): void {
    this.#holds = true;
  }

  /** Switches off all faults. Buffered writes are flushed by the next sync of their file. */
  clear(): void {
    this.#bytesFree = undefined;
    this.#failsSyncs = false;
    this.#syncDelayMs = 0;
    this.#holds = false;
  }

  #faultOf({ operation, path, bytes }: FileCall): Fault | undefined {
    switch (operation) {
      case 'write':
        return this.#writeFault(bytes);
      case 'syncData':
        this.#syncedPaths.add(path);
        this.#beforeSync(path, this.#heldOf.get(path) ?? 0);
        return this.#syncFault();
      case 'syncFolder':
        return this.#syncFault();
      default:
        return undefined;
    }
  }

  #writeFault(bytes: number): Fault | undefined {
    const free = this.#bytesFree;
    if (free === undefined) return undefined;
    this.#bytesFree = Math.max(0, free - bytes);
    if (bytes <= free) return undefined;
    if (free > 0) return { kind: 'short', bytes: free };
    this.#injected.refusedWrites += 1;
    return { kind: 'fail', code: 'ENOSPC' };
  }

  #syncFault(): Fault | undefined {
    if (this.#failsSyncs) {
      this.#injected.failedSyncs += 1;
      return { kind: 'fail', code: 'EIO' };
    }
    if (this.#syncDelayMs === 0) return undefined;
    this.#injected.delayedSyncs += 1;
    return { kind: 'delay', until: new Promise((resolve) => setTimeout(resolve, this.#syncDelayMs)) };
  }
}
