/** Injects faults into a process's disk operations. The code that owns the files implements this interface. */
export interface DiskFaults {
  /** Allows another `bytes` bytes to be written. After that, writes fail with ENOSPC. */
  fill(bytes: number): void;
  /** Makes every sync fail with EIO. */
  failSyncs(): void;
  /** Delays every sync by `ms` milliseconds. */
  slowSyncs(ms: number): void;
  /** Buffers written data in the process's memory until it is synced, so that a kill loses it. */
  loseUnsynced(): void;
  clear(): void;
  readonly counts: {
    readonly refusedWrites: number;
    readonly failedSyncs: number;
    readonly delayedSyncs: number;
    readonly unsyncedBytes: number;
  };
}
