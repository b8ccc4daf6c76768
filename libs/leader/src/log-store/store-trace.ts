import type { StorageFailedError } from './errors.js';

/** An event of the on-disk log store, for logging and metrics. Correctness never depends on these events. */
export type StoreTrace =
  | {
      readonly kind: 'opened';
      readonly folder: string;
      readonly entries: number;
      readonly snapshotIndex: number;
      readonly lastIndex: number;
      readonly segments: number;
      readonly durationMs: number;
    }
  /** The log store took over the data folder's lock from a dead process. */
  | { readonly kind: 'lockTakenOver'; readonly pid: number; readonly since: string }
  /** The store truncated a write that a crash had interrupted. That write was never acknowledged. */
  | { readonly kind: 'tornTailCut'; readonly path: string; readonly offset: number; readonly bytes: number }
  /** The log store moved a damaged log to `folder`, and continues with an empty log and a new id. */
  | { readonly kind: 'setAside'; readonly folder: string; readonly storeId: number; readonly why: string }
  | { readonly kind: 'segmentStarted'; readonly path: string }
  /** The store removed segments and snapshots that a newer snapshot replaced, or files that a crash left behind. */
  | { readonly kind: 'filesRemoved'; readonly paths: readonly string[] }
  /** The store completed a group commit, which is one write and one fdatasync. */
  | { readonly kind: 'committed'; readonly batches: number; readonly bytes: number; readonly durationMs: number }
  /** The disk is full. The store retries the pending batches, and acknowledges nothing until there is space. */
  | { readonly kind: 'spaceExhausted'; readonly error: StorageFailedError }
  | { readonly kind: 'spaceReturned'; readonly waitedMs: number }
  | { readonly kind: 'failed'; readonly error: StorageFailedError };
