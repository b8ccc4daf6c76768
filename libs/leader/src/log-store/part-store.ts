/** The parts of snapshots by name; see `SnapshotParts`. */
export type Parts = ReadonlyMap<string, Uint8Array>;

/** The storage for the immutable byte arrays (`SnapshotParts`) that a log store's snapshots refer to. */
export interface PartStore {
  /** The parts of the snapshot that was recovered when the store was opened. */
  readonly recovered: Parts;
  /**
   * Saves the parts that are not stored yet, and resolves when they are durable. Rejects if the disk fails or is full.
   */
  save(parts: Parts): Promise<void>;
  /** Removes all snapshot parts except the named ones. */
  retain(names: ReadonlySet<string>): Promise<void>;
}
