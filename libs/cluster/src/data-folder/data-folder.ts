import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { nodeFileOps } from '@quorumkit/leader/internal';
import { withVolumeAdvice } from '@toystore/service/launch';

/** Thrown at startup if the data folder cannot be used. */
class DataFolderError extends Error {
  readonly code = 'DATA_FOLDER_UNUSABLE';
  readonly definite = true;

  constructor(
    readonly folder: string,
    options: { readonly cause: unknown },
  ) {
    const { code, message } = options.cause as NodeJS.ErrnoException;
    const [why, advice] = reasons[code ?? ''] ?? [message, 'Set DATA_DIR to another folder.'];
    const problem = withVolumeAdvice(`The data folder ${folder} cannot be used: ${why}. ${advice}`, options.cause);
    super(`${problem} Nothing was started.`, options);
    this.name = 'DataFolderError';
  }
}

const noRight = [
  'this user has no write permission',
  'Grant write permission to the user that runs this process, or set DATA_DIR to another folder.',
] as const;
const noFolder = [
  'a part of the path is a file, not a folder',
  'Move that file away, or set DATA_DIR to another folder.',
] as const;
const noSpace = ['there is no space left on its disk', 'Free some space, then start the process again.'] as const;

/** The explanation and the advice for each error code of the operating system. */
const reasons: Readonly<Record<string, readonly [why: string, advice: string] | undefined>> = {
  EACCES: noRight,
  EPERM: noRight,
  EEXIST: noFolder,
  ENOTDIR: noFolder,
  ENOSPC: noSpace,
  EDQUOT: noSpace,
  EROFS: ['its file system is read-only', 'Mount it read-write, or set DATA_DIR to another folder.'],
  // Node reports this code for a recursive `mkdir` on a read-only file system.
  ENOENT: [
    'it does not exist and cannot be created; its file system may be read-only',
    'Mount it read-write, or set DATA_DIR to another folder.',
  ],
};

/** The file operations that `openDataFolder` needs. */
export interface FolderOps {
  makeFolder(path: string): Promise<void>;
  create(path: string): Promise<{ write(bytes: Uint8Array, offset: number): Promise<number>; close(): Promise<void> }>;
  remove(path: string): Promise<void>;
}

/** The size of the test file: a whole block, because creating an empty file can succeed on a full disk. */
const probeBytes = 4096;

/**
 * Creates a service's data folder and writes a test file to it, so that a problem is reported at startup, before
 * anything depends on the folder.
 *
 * @throws `DataFolderError` if the folder cannot be created or written to.
 */
export async function openDataFolder(folder: string, files: FolderOps = nodeFileOps): Promise<void> {
  const path = join(folder, `start-${randomUUID()}.tmp`);
  try {
    await files.makeFolder(folder);
    const probe = await files.create(path);
    try {
      await probe.write(new Uint8Array(probeBytes), 0);
    } finally {
      await probe.close();
      await files.remove(path);
    }
  } catch (cause) {
    throw new DataFolderError(folder, { cause });
  }
}
