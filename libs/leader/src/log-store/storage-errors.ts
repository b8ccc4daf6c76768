import { errorCodeOf } from './error-code.js';
import { StorageFailedError } from './errors.js';
import type { FileOps, WritableFile } from './file-ops.js';

/**
 * Wraps file operations so that each operating system error becomes a `StorageFailedError` that names the failed
 * operation.
 */
export function withStorageErrors(inner: FileOps): FileOps {
  return {
    makeFolder: (path) => explain('create the folder', path, inner.makeFolder(path)),
    list: (folder) => explain('list the folder', folder, inner.list(folder)),
    read: (path) => explain('read', path, inner.read(path)),
    open: async (path, openOptions) => explainFile(path, await explain('open', path, inner.open(path, openOptions))),
    create: async (path) => explainFile(path, await explain('create', path, inner.create(path))),
    link: (path, newPath) => explain(`link ${path}`, newPath, inner.link(path, newPath)),
    rename: (path, newPath) => explain(`rename ${path}`, newPath, inner.rename(path, newPath)),
    remove: (path) => explain('remove', path, inner.remove(path)),
    syncFolder: (path) => explain('sync the folder', path, inner.syncFolder(path), { duringSync: true }),
  };
}

/** Returns the operating system's error code, whether or not the error is wrapped in a `StorageFailedError`. */
export function systemCodeOf(error: unknown): string | undefined {
  return errorCodeOf(error instanceof StorageFailedError ? error.cause : error);
}

function explainFile(path: string, file: WritableFile): WritableFile {
  return {
    writesThrough: file.writesThrough === true,
    write: (bytes, offset) =>
      explain(`write ${bytes.byteLength} bytes at offset ${offset}`, path, file.write(bytes, offset)),
    truncate: (bytes) => explain(`truncate to ${bytes} bytes`, path, file.truncate(bytes)),
    syncData: () => explain('sync', path, file.syncData(), { duringSync: true }),
    close: () => explain('close', path, file.close()),
  };
}

async function explain<T>(
  operation: string,
  path: string,
  done: Promise<T>,
  kind: { readonly duringSync?: boolean } = {},
): Promise<T> {
  try {
    return await done;
  } catch (cause) {
    throw cause instanceof StorageFailedError ? cause : new StorageFailedError(operation, path, { cause, ...kind });
  }
}
