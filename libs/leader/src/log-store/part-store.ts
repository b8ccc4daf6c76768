/** Immutable byte arrays that snapshots refer to instead of containing them, by name. See `SnapshotParts`. */
export type Parts = ReadonlyMap<string, Uint8Array>;

/** The storage for the immutable byte arrays (`SnapshotParts`) that a log store's snapshots refer to. */
export interface PartStore {
  /** The byte arrays that are referenced by the snapshot that was recovered when the log store was opened. */
  readonly recovered: Parts;
  /** Durably saves those of a snapshot's byte arrays that are not stored yet. Rejects if the disk fails or is full. */
  save(parts: Parts): Promise<void>;
  /** Removes all snapshot parts except the named ones. */
  retain(names: ReadonlySet<string>): Promise<void>;
}
