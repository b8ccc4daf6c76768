import { constants, type FileHandle, mkdir, open, rename, rm, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { nodeFileOps } from '@quorumkit/leader/internal';

/** The mode of a file without a predecessor. Only the owner may read it, because orders have notes. */
const newFileMode = 0o600;
const retryDelayMs = 1_000;
const rewriteDelayMsMax = 30_000;

interface Permissions {
  readonly mode: number;
  readonly gid: number;
}

/**
 * The file operations on a readable copy of a service's state, such as `orders.csv`. A file that replaces the copy gets
 * the same permissions, because an operator may have restricted or granted access.
 */
export class CsvCopy {
  /** The permissions of the archived file, for the file that succeeds it. */
  private archived: Permissions | undefined;
  /** The number of consecutive rewrites that failed, and the error of the last one. */
  private failedRewrites: { readonly count: number; readonly error: unknown } | undefined;

  constructor(readonly path: string) {}

  /** Opens the file for reading and writing at any position. A missing file is created, with its folder. */
  async open(): Promise<FileHandle> {
    await mkdir(dirname(this.path), { recursive: true });
    const exists = (await permissionsOf(this.path)) !== undefined;
    return exists ? open(this.path, 'r+') : this.create(this.path, this.archived);
  }

  /** Renames the file, because it has data that would otherwise be lost. Resolves to a message for the log. */
  async archive(cause = 'has data that the log lacks, as after a restore or a power failure'): Promise<string> {
    const archive = this.path.replace(/(\.csv)?$/, `-${new Date().toISOString().replaceAll(':', '')}.csv`);
    this.archived = await permissionsOf(this.path);
    await rename(this.path, archive);
    return `${this.path} ${cause}. It was renamed to ${archive}, and is written again.`;
  }

  /**
   * Replaces the file atomically. If that fails, the old file stays intact, and no temporary file remains.
   *
   * @param write - Writes the new content to an empty file. It resolves to `discard` to keep the old file.
   */
  async rewrite(write: (file: FileHandle) => Promise<'discard' | void>): Promise<void> {
    const temporary = `${this.path}.tmp`;
    try {
      await rm(temporary, { force: true });
      const file = await this.create(temporary, (await permissionsOf(this.path)) ?? this.archived);
      try {
        if ((await write(file)) === 'discard') return;
        await file.datasync();
      } finally {
        await file.close();
      }
      await nodeFileOps.rename(temporary, this.path);
      await nodeFileOps.syncFolder(dirname(this.path));
      this.failedRewrites = undefined;
    } catch (error) {
      this.failedRewrites = { count: (this.failedRewrites?.count ?? 0) + 1, error };
      throw error;
    } finally {
      // A failure to clean up must not hide why the rewrite failed.
      await rm(temporary, { force: true }).catch(() => undefined);
    }
  }

  /**
   * Returns how long to wait before repeating an update that failed with `error`. The delay doubles with each failed
   * rewrite, because a rewrite that does not fit briefly fills the disk that the log needs.
   */
  retryDelayMsAfter(error: unknown): number {
    const failed = this.failedRewrites;
    if (failed === undefined || failed.error !== error) return retryDelayMs;
    return Math.min(retryDelayMs * 2 ** (failed.count - 1), rewriteDelayMsMax);
  }

  private async create(path: string, permissions: Permissions | undefined): Promise<FileHandle> {
    const flags = constants.O_RDWR | constants.O_CREAT;
    if (permissions === undefined) return open(path, flags, newFileMode);
    const { mode, gid } = permissions;
    const initialMode = withoutGroupPrivileges(mode);
    const file = await open(path, flags, initialMode);
    // Restore the group, and the bits that the umask removed. If the system rejects that, the file is still written.
    const finalMode = await file.chown(-1, gid).then(
      () => mode,
      () => initialMode,
    );
    await file.chmod(finalMode).catch(() => undefined);
    return file;
  }
}

/** Returns the mode for a file that has another group than the intended one. That group gets no more than all others. */
function withoutGroupPrivileges(mode: number): number {
  return mode & (0o707 | ((mode & 0o007) << 3));
}

/** Resolves to undefined if the file does not exist. */
async function permissionsOf(path: string): Promise<Permissions | undefined> {
  try {
    const { mode, gid } = await stat(path);
    return { mode: mode & 0o777, gid };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}
