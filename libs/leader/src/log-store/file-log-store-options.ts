import type { StorageFailedError } from './errors.js';
import type { FileOps } from './file-ops.js';
import { systemProcessTable } from './lock/process-table.js';
import type { ProcessTable } from './lock/process-table.js';
import { nodeFileOps } from './node-file-ops.js';
import type { StoreCondition } from './log-store.js';
import { randomStoreId } from './random-store-id.js';
import type { StoreTrace } from './store-trace.js';
import { groupNameProblems, rangeProblems, withDefaults } from '../primitives/option-checks.js';

export interface FileLogStoreOptions {
  /** The folder that contains the log. It is created if it does not exist. Only one process at a time can use it. */
  readonly dataDir: string;
  /**
   * The prefix of all file names, which lets several groups share a folder. It has 1 to 64 characters from `a-z A-Z 0-9
   * _ -`. The default is `log`.
   */
  readonly groupName?: string;
  /**
   * The maximum size of a segment file in bytes, which only a single larger group commit can exceed. The range is 4096
   * to 1 GiB, and the default is 16 MiB. Smaller segments free their space sooner after a snapshot, but each new
   * segment costs three syncs.
   */
  readonly segmentBytesMax?: number;
  /**
   * The number of bytes that the store preallocates at a time by writing zeros. With preallocation, most commits do not
   * change the file size, so they need no journal commit in the file system. The range is 0 (disabled) to
   * `segmentBytesMax`, and the default is 1 MiB.
   */
  readonly claimBytes?: number;
  /**
   * The size in bytes at which a group commit accepts no further batches. The range is 1 byte to 256 MiB, and the
   * default is 4 MiB.
   */
  readonly commitBytesMax?: number;
  /**
   * Called once, when a disk operation has failed permanently. The store accepts no more writes, so the process must
   * exit.
   */
  readonly onFailure: (error: StorageFailedError) => void;
  /**
   * Called with `full` when a write fails for lack of space, with `missing` when files of the log have disappeared, and
   * with `writable` when that has ended. In between, the store acknowledges nothing. It keeps the appended batches in
   * memory and retries them, so the caller should stop appending. The function must not throw.
   */
  readonly onCondition?: (condition: StoreCondition) => void;
  /**
   * Determines how `open` handles a damaged log. The default is `refuse`.
   *
   * - `refuse` rejects with a `StorageDamagedError`.
   * - `setAside` moves the log's files to `damaged-<group>-<time>-<id>` in the data folder, and opens an empty store
   *   with a new `storeId`. This is safe only if other members have the data.
   *
   * A log in an unknown format is always rejected.
   */
  readonly onDamage?: 'refuse' | 'setAside';
  /** Returns the names of the separately stored parts (`SnapshotParts`) that a snapshot refers to. Default: none. */
  readonly partsOf?: (data: Uint8Array) => readonly string[];
  /**
   * Generates the id of a new log that replaces a member's lost or damaged one. A member must never get the same id
   * twice. The default is a random number.
   */
  readonly newStoreId?: () => number;
  /** Returns the wall-clock time in ms, which is used in folder names. The default is `Date.now`. */
  readonly epochMs?: () => number;
  /** Receives an event for each action of the log store. It must not throw. By default, events are discarded. */
  readonly trace?: (event: StoreTrace) => void;
  /** Tests can replace `files` and `processes`. The defaults are the real disk and the real process table. */
  readonly files?: FileOps;
  readonly processes?: ProcessTable;
  /**
   * Waits between two write attempts, and between two updates of the file that records how much of the log was
   * acknowledged. The default uses a timer.
   */
  readonly pause?: (ms: number) => Promise<void>;
}

const mebibyte = 1024 * 1024;

/** Fills in the defaults and validates the options. Throws a `RangeError` that lists all problems. */
export function parseFileLogStoreOptions(options: FileLogStoreOptions): Required<FileLogStoreOptions> {
  const complete = {
    groupName: 'log',
    onCondition: () => undefined,
    trace: () => undefined,
    pause: (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms)),
    onDamage: 'refuse' as const,
    partsOf: () => [],
    newStoreId: randomStoreId,
    epochMs: Date.now,
    files: nodeFileOps,
    processes: systemProcessTable,
    ...defined(options),
  };
  const { segmentBytesMax = 16 * mebibyte } = options;
  const ranges = {
    segmentBytesMax: [4096, 1024 * mebibyte, segmentBytesMax],
    claimBytes: [0, segmentBytesMax, Math.min(mebibyte, segmentBytesMax)],
    commitBytesMax: [1, 256 * mebibyte, 4 * mebibyte],
  } as const;
  const sizes = withDefaults(ranges, options);
  const problems = [...groupNameProblems('groupName', complete.groupName), ...rangeProblems(ranges, sizes)];
  if (complete.dataDir === '') problems.push('dataDir is empty');
  if (problems.length > 0) throw new RangeError(`Invalid log store options: ${problems.join('; ')}.`);
  return Object.freeze({ ...complete, ...sizes });
}

/** Removes properties whose value is undefined, so that they do not override the defaults. */
function defined<T extends object>(options: T): T {
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as T;
}
