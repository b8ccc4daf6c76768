import type { HeldParts } from './held-parts.js';
import type { Parts, PartStore } from '../../log-store/part-store.js';

/** Stores on disk the immutable byte arrays (`SnapshotParts`) that one replica's snapshots refer to. */
export class PartPersistence {
  constructor(
    private readonly held: HeldParts,
    private readonly store: () => PartStore | undefined,
  ) {}

  /** Whether this replica can store parts of a snapshot separately. See `SnapshotParts`. */
  get isPossible(): boolean {
    return this.store() !== undefined;
  }

  /** Resolves when all the parts are durable. Only then may a stored snapshot refer to them. */
  async save(parts: Parts): Promise<void> {
    await this.store()?.save(parts);
  }

  /** Deletes from disk the parts that no snapshot in memory refers to. Call it when the newest snapshot is durable. */
  async tidy(): Promise<void> {
    await this.store()?.retain(new Set(this.held.all().keys()));
  }
}
