import type { SnapshotParts } from '../replicated-log/state-machine.js';
import { partNameOf } from '../../log-store/part-name.js';
import type { PartStore, Parts } from '../../log-store/part-store.js';

const partBytesMax = 64 * 1024 * 1024;
const none: Parts = new Map();

/**
 * Keeps snapshot parts (immutable byte arrays that are stored separately from a snapshot) in memory. A part stays while
 * the log or a transfer to a follower references a snapshot that uses it. Most parts are the state machine's own byte
 * arrays, not copies. If the engine has a `PartStore`, the files there follow the parts in memory.
 */
export class HeldParts {
  private readonly partsOf = new WeakMap<Uint8Array, Parts>();
  private readonly names = new WeakMap<Uint8Array, string>();
  private snapshots: WeakRef<Uint8Array>[] = [];
  private offered = none;

  constructor(private readonly engine: { readonly partStore?: PartStore | undefined } = {}) {}

  get canSave(): boolean {
    return this.engine.partStore !== undefined;
  }

  /** The parts must be durable before a snapshot that refers to them is stored. */
  async save(parts: Parts): Promise<void> {
    await this.engine.partStore?.save(parts);
  }

  /** Deletes the files that no snapshot in memory uses. The newest snapshot must be durable first. */
  async tidy(): Promise<void> {
    await this.engine.partStore?.retain(new Set(this.all().keys()));
  }

  /** Returns the object that collects the separately stored byte arrays (parts) while a snapshot is written. */
  collect(): SnapshotParts & { readonly parts: Parts } {
    const parts = new Map<string, Uint8Array>();
    const keep = (bytes: Uint8Array): string => {
      if (bytes.length > partBytesMax)
        throw new RangeError(
          `A snapshot part is limited to ${partBytesMax} bytes, but this one has ${bytes.length}: split it.`,
        );
      const name = this.names.getOrInsertComputed(bytes, partNameOf);
      parts.set(name, bytes);
      return name;
    };
    return { parts, keep, read: (name) => partIn(parts, name) };
  }

  /** Keeps the parts of a snapshot (see `SnapshotParts`) in memory until that snapshot is restored. */
  offer(parts: Parts): void {
    this.offered = parts;
  }

  /**
   * Returns the named parts (byte arrays stored separately from a snapshot), for restoring that snapshot.
   *
   * @throws RangeError if one of them is not in memory.
   */
  reader(names: readonly string[]): SnapshotParts & { readonly parts: Parts } {
    const found = new Map(names.map((name) => [name, partIn(this.all(), name)]));
    for (const [name, bytes] of found) this.names.set(bytes, name);
    this.offered = none;
    return { ...this.collect(), parts: found, read: (name) => partIn(found, name) };
  }

  /** Keeps the byte arrays that a snapshot refers to in memory for as long as the snapshot's `data` is referenced. */
  hold(data: Uint8Array, parts: Parts): void {
    if (parts.size === 0) return;
    this.partsOf.set(data, parts);
    this.snapshots.push(new WeakRef(data));
  }

  of(data: Uint8Array): Parts {
    return this.partsOf.get(data) ?? none;
  }

  find(name: string): Uint8Array | undefined {
    return this.all().get(name);
  }

  /** Returns all `SnapshotParts` byte arrays in memory: those of snapshots in use, and those awaiting a restore. */
  all(): Parts {
    const all = new Map(this.offered);
    this.snapshots = this.snapshots.filter((snapshot) => {
      const data = snapshot.deref();
      if (data !== undefined) for (const [name, bytes] of this.of(data)) all.set(name, bytes);
      return data !== undefined;
    });
    return all;
  }
}

function partIn(parts: Parts, name: string): Uint8Array {
  const bytes = parts.get(name);
  if (bytes === undefined) throw new RangeError(`No snapshot on this member refers to part ${name}.`);
  return bytes;
}
