import { partNameOf } from './part-name.js';
import type { Parts, PartStore } from './part-store.js';
import { StorageDamagedError, StorageFailedError } from './errors.js';
import type { FileOps } from './file-ops.js';
import { LogFiles } from './log-files.js';
import { removeIfThere, replaceFileAgain } from './replace-file.js';

/**
 * Stores each snapshot part in its own file next to the log. A part is written before the first snapshot that refers to
 * it, and never changes.
 */
export class PartFiles implements PartStore {
  private readonly saved: Set<string>;
  private last: Promise<void> = Promise.resolve();

  constructor(
    private readonly files: FileOps,
    private readonly names: LogFiles,
    readonly recovered: Parts,
    /** Runs an operation. The log store uses it to delay operations while files of the log are missing. */
    private readonly run: (operation: () => Promise<void>) => Promise<void>,
  ) {
    this.saved = new Set(recovered.keys());
  }

  paths(): readonly string[] {
    return [...this.saved].map((name) => this.names.part(name));
  }

  save(parts: Parts): Promise<void> {
    return this.next(async () => {
      for (const [name, bytes] of parts) if (!this.saved.has(name)) await this.write(name, bytes);
    });
  }

  retain(names: ReadonlySet<string>): Promise<void> {
    return this.next(async () => {
      for (const name of [...this.saved].filter((each) => !names.has(each))) {
        this.saved.delete(name);
        await removeIfThere(this.files, this.names.part(name));
      }
    });
  }

  /**
   * Waits for pending operations and rejects later ones, because another process may own the folder after the store is
   * closed.
   */
  async close(): Promise<void> {
    const { last } = this;
    this.last = Promise.reject(new Error(`${this.names.folder} is closed. Nothing was written.`));
    this.last.catch(() => undefined);
    await last.catch(() => undefined);
  }

  private async write(name: string, bytes: Uint8Array): Promise<void> {
    const path = this.names.part(name);
    await replaceFileAgain(this.files, path, bytes, LogFiles.temporary(path));
    this.saved.add(name);
  }

  /** Runs file operations in sequence, because one may write the same snapshot part that the previous one removes. */
  private next(step: () => Promise<void>): Promise<void> {
    const done = this.last.then(() => this.run(step));
    this.last = done.catch((error: unknown) => {
      if (error instanceof StorageFailedError) return;
      throw error;
    });
    this.last.catch(() => undefined);
    return done;
  }
}

/**
 * Reads and verifies the files that hold the named parts of a snapshot.
 *
 * @throws `StorageDamagedError` if a part is missing or corrupted.
 */
export async function readParts(files: FileOps, names: LogFiles, wanted: readonly string[]): Promise<Parts> {
  const listed = new Set((await files.list(names.folder)).map((name) => names.path(name)));
  const parts = new Map<string, Uint8Array>();
  for (const name of wanted) {
    const path = names.part(name);
    if (!listed.has(path))
      throw new StorageDamagedError('missing', path, 0, 'the snapshot requires this part, which is missing');
    const bytes = await files.read(path);
    if (partNameOf(bytes) !== name)
      throw new StorageDamagedError('checksum', path, 0, `these ${bytes.length} bytes differ from what was written`);
    parts.set(name, bytes);
  }
  return parts;
}
