import type { PersistBatch, StoredState } from '@quorumkit/raft';
import type { PartStore } from './part-store.js';

/**
 * Whether a store can currently write. The condition is `full` while the store waits for disk space, and `missing`
 * while files of its log are deleted, moved or replaced.
 */
export type StoreCondition = 'writable' | 'full' | 'missing';

/**
 * The durable storage for a member's term, vote and log entries. The default implementation uses files in the data
 * folder. To use your own, pass it as the `logStore` option, and test it with `describeLogStore` from
 * `@quorumkit/leader/testing`.
 *
 * An implementation must give these guarantees:
 *
 * - When the promise of `append` resolves, that batch and all earlier ones survive a crash of the process or of the
 *   machine.
 * - Batches become durable in the order of the calls.
 * - A batch whose promise has not resolved survives a crash either completely or not at all.
 */
export interface LogStore {
  /**
   * Opens the store and returns the persisted state. It is called once, before any other method. It rejects if the
   * storage is in use or damaged.
   */
  open(): Promise<StoredState>;
  /**
   * Queues a batch and resolves when the batch is durable. The caller does not have to wait for earlier calls. All
   * batches that are queued while one fsync runs form the next group commit.
   *
   * After a rejection, the store accepts no more batches, and the process must exit. A failed fsync is never retried,
   * because the kernel may have dropped the dirty pages. If the disk is merely full, the store may wait for space
   * instead of rejecting, and the promise then settles later.
   */
  append(batch: PersistBatch): Promise<void>;
  /**
   * Assigns a new, unique id to an empty store, which distinguishes it from the stores that the member had before.
   * Nothing may have been appended to the store yet. The id is durable when the promise resolves, and `open` returns it
   * as `storeId` from then on.
   *
   * @returns The new id.
   */
  identify(): Promise<number>;
  /**
   * The storage for snapshot parts, which are stored separately from the snapshots that refer to them. It is undefined
   * before `open`, and in a store whose snapshots must contain all of their data.
   */
  readonly parts?: PartStore | undefined;
  /** Waits for the queued batches, and then releases the storage so that another store can open it. */
  close(): Promise<void>;
}
