import type { HeldParts } from './held-parts.js';
import type { Parts, PartStore } from '../../log-store/part-store.js';

/** Stores on disk the immutable byte arrays (`SnapshotParts`) that one replica's snapshots refer to. */
export class PartPersistence {
  constructor(
    private readonly held: HeldParts,
    private readonly store: () => PartStore | undefined,
  ) {}

  /** Whether this replica can store `SnapshotParts`, the immutable byte arrays that snapshots refer to. */
  get isPossible(): boolean {
    return this.store() !== undefined;
  }

  /** Writes the byte arrays that a snapshot refers to. They must be durable before that snapshot is stored. */
  async save(parts: Parts): Promise<void> {
    await this.store()?.save(parts);
  }

  /** Deletes the `SnapshotParts` files that no snapshot in memory uses. The newest snapshot must be durable first. */
  async tidy(): Promise<void> {
    await this.store()?.retain(new Set(this.held.all().keys()));
  }
}
