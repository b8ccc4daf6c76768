import { writeFully } from '../file-ops.js';
import type { FileOps, WritableFile } from '../file-ops.js';

type HeldChange =
  | { readonly kind: 'write'; readonly offset: number; readonly bytes: Uint8Array }
  | { readonly kind: 'truncate'; readonly size: number };

/** Options to observe `loseUnsynced`, and to switch it on and off while files are open. */
export interface UnsyncedOptions {
  /**
   * Called before a write to decide whether to buffer it. After it starts to return false, the writes that are already
   * buffered are flushed by the next sync. By default, all writes are buffered.
   */
  readonly holds?: () => boolean;
  /** Called with the number of bytes that are currently buffered for a file. */
  readonly onHeld?: (path: string, bytes: number) => void;
}

/**
 * Wraps file operations so that each write is buffered in this process until the file is synced, which makes `kill -9`
 * lose unsynced writes. Without this wrapper, a killed process loses nothing, because its writes are in the kernel's
 * page cache. Creating, renaming and removing a file take effect immediately.
 */
export function loseUnsynced(inner: FileOps, options: UnsyncedOptions = {}): FileOps {
  const { holds = () => true, onHeld = () => undefined } = options;
  const holding = (path: string, file: WritableFile): WritableFile => {
    let held: HeldChange[] = [];
    const report = (): void =>
      onHeld(
        path,
        held.reduce((sum, change) => sum + bytesOf(change), 0),
      );
    return {
      write: async (bytes, offset) => {
        if (held.length === 0 && !holds()) return file.write(bytes, offset);
        const last = held.at(-1);
        // Replace the previous write to the same range, so that a file that is overwritten in place and never synced
        // does not exhaust memory.
        if (last?.kind === 'write' && last.offset === offset && last.bytes.byteLength === bytes.byteLength) held.pop();
        held.push({ kind: 'write', offset, bytes: Uint8Array.from(bytes) });
        report();
        return bytes.byteLength;
      },
      truncate: async (size) => {
        if (held.length === 0 && !holds()) return file.truncate(size);
        held.push({ kind: 'truncate', size });
      },
      syncData: async () => {
        const due = held;
        held = [];
        report();
        for (const change of due) {
          if (change.kind === 'truncate') await file.truncate(change.size);
          else await writeFully(file, change.bytes, change.offset);
        }
        await file.syncData();
      },
      close: () => file.close(),
    };
  };
  return {
    makeFolder: (path) => inner.makeFolder(path),
    list: (folder) => inner.list(folder),
    read: (path) => inner.read(path),
    open: async (path) => holding(path, await inner.open(path)),
    create: async (path) => holding(path, await inner.create(path)),
    link: (path, newPath) => inner.link(path, newPath),
    rename: (path, newPath) => inner.rename(path, newPath),
    remove: (path) => inner.remove(path),
    syncFolder: (path) => inner.syncFolder(path),
  };
}

function bytesOf(change: HeldChange): number {
  return change.kind === 'write' ? change.bytes.byteLength : 0;
}
