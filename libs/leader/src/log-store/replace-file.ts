import { dirname } from 'node:path';
import { writeFully } from './file-ops.js';
import type { FileOps } from './file-ops.js';
import { systemCodeOf } from './storage-errors.js';

/**
 * Replaces a file atomically. At any moment, and after a crash, the path has either its previous content or the
 * complete new content. When the promise resolves, the new content survives a power failure. To achieve this, the
 * function writes a temporary file, syncs it, renames it and syncs the folder.
 */
export async function replaceFile(files: FileOps, path: string, bytes: Uint8Array, temporary: string): Promise<void> {
  const file = await files.create(temporary);
  try {
    if (bytes.byteLength > 0) await writeFully(file, bytes, 0);
    await file.syncData();
  } finally {
    await file.close();
  }
  await files.rename(temporary, path);
  await files.syncFolder(dirname(path));
}

/** Like `replaceFile`, but first removes any temporary file that a failed or killed earlier attempt left behind. */
export async function replaceFileAgain(
  files: FileOps,
  path: string,
  bytes: Uint8Array,
  temporary: string,
): Promise<void> {
  await removeIfThere(files, temporary);
  try {
    await replaceFile(files, path, bytes, temporary);
  } catch (error) {
    await removeIfThere(files, temporary);
    throw error;
  }
}

export async function removeIfThere(files: FileOps, path: string): Promise<void> {
  try {
    await files.remove(path);
  } catch (error) {
    if (systemCodeOf(error) !== 'ENOENT') throw error;
  }
}
