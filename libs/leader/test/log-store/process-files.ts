import type { FileOps, WritableFile } from '../../src/log-store/file-ops.js';
import { diskError } from '../../src/log-store/testing/faulty-file-ops.js';

/**
 * File operations for a store whose crash is simulated within the test's process. `closeAll` closes the open files, as
 * the operating system does when a process dies. Windows cannot replace an open file or remove its folder.
 */
export function processFiles(inner: FileOps): { readonly files: FileOps; closeAll(): Promise<void> } {
  const openFiles = new Set<WritableFile>();
  const track = (file: WritableFile): WritableFile => {
    let inFlight: Promise<unknown> = Promise.resolve();
    // Reject operations on a closed file, whose descriptor may already belong to another file.
    const whileOpen = <T>(operation: () => Promise<T>): Promise<T> => {
      if (!openFiles.has(tracked)) return Promise.reject(diskError('EBADF', 'a file that was closed'));
      const result = operation();
      inFlight = Promise.allSettled([inFlight, result]);
      return result;
    };
    const tracked: WritableFile = {
      ...file,
      write: (bytes, offset) => whileOpen(() => file.write(bytes, offset)),
      truncate: (size) => whileOpen(() => file.truncate(size)),
      syncData: () => whileOpen(() => file.syncData()),
      close: async () => {
        if (openFiles.delete(tracked)) await inFlight.then(() => file.close());
      },
    };
    openFiles.add(tracked);
    return tracked;
  };
  return {
    files: {
      ...inner,
      open: (path, openOptions) => inner.open(path, openOptions).then(track),
      create: (path) => inner.create(path).then(track),
    },
    closeAll: async () => void (await Promise.all([...openFiles].map((file) => file.close()))),
  };
}
