import { errorCodeOf } from './error-code.js';

/** The cause of a storage failure: `diskFull` if space or quota is exhausted, and `io` for any other cause. */
export type StorageFailureReason = 'diskFull' | 'io';

/**
 * A write, a sync or another file operation of the log store failed.
 *
 * If a write failed only because the disk is full, the store can retry it. After any other failure, the store accepts
 * no more writes, and the process must be restarted. After a failed fsync, it is not known which pages reached the
 * disk, and a second fsync would report success even for pages that the kernel has dropped.
 *
 * `definite` is false, because the outcome is unknown. The batch is on the disk either completely or not at all, and
 * its entries may already have been sent to other members.
 */
export class StorageFailedError extends Error {
  override readonly name = 'StorageFailedError';
  readonly code = 'STORAGE_FAILED';
  readonly definite = false;
  /** `diskFull` if space or quota is exhausted, and `io` for any other cause. */
  readonly reason: StorageFailureReason;
  /**
   * Whether the failed operation was a sync of a file or a folder. If so, it is not known whether the preceding writes
   * are durable.
   */
  readonly duringSync: boolean;

  constructor(
    /** The operation that failed, for example `write 4096 bytes at offset 8192`. */
    readonly operation: string,
    readonly path: string,
    {
      cause,
      duringSync = false,
      advice: given,
    }: { readonly cause: unknown; readonly duringSync?: boolean; readonly advice?: string },
  ) {
    const options = { cause };
    const reason = fullDiskCodes.has(errorCodeOf(options.cause)) ? 'diskFull' : 'io';
    const rejection = rejections.get(errorCodeOf(options.cause));
    const done = rejection === undefined ? 'None of the affected data was acknowledged.' : 'Nothing was changed.';
    const advice =
      given ??
      rejection ??
      (reason === 'diskFull'
        ? 'The disk is full: free some space, then start this process again.'
        : 'Restart this process. If the error occurs again, replace the disk.');
    super(`Could not ${operation} in ${path}: ${messageOf(options.cause)}. ${done} ${advice}`, options);
    this.reason = reason;
    this.duringSync = duringSync;
  }
}

/**
 * Whether an operation failed only for lack of space, so that nothing was acknowledged and the write can be retried
 * once space is available. This is never true for a separate sync call, whatever its error code, because retrying a
 * sync does not write the data again.
 */
export function isOutOfSpace(error: unknown): error is StorageFailedError {
  return error instanceof StorageFailedError && error.reason === 'diskFull' && !error.duringSync;
}

/** The kind of damage that a `StorageDamagedError` reports. */
export type DamageReason =
  /** A checksum does not match, in a place where a crash cannot explain the mismatch. */
  | 'checksum'
  /** A required file, or the end of one, is missing. */
  | 'missing'
  /** The checksums match, but the records contradict each other. */
  | 'contradiction'
  /** The data was written by a version of this package whose format this version cannot read. */
  | 'unknownFormat';

/**
 * The data folder does not contain the data that was acknowledged, for example because a file is corrupted, missing or
 * from another log. Nothing was changed.
 *
 * A member must not vote or serve from a damaged folder. Do not delete or repair single files either, because the
 * member could forget the votes that it has cast. The error message describes how to recover.
 */
export class StorageDamagedError extends Error {
  override readonly name = 'StorageDamagedError';
  readonly code = 'STORAGE_DAMAGED';
  readonly definite = true;

  constructor(
    readonly reason: DamageReason,
    readonly path: string,
    /** The zero-based byte offset in the file at which the damage begins. */
    readonly offset: number,
    private readonly detail: string,
    options?: { readonly cause?: unknown },
    /** The recovery advice that ends the message. The default is the advice for a member's log. */
    advice = 'Move the folder away and keep it. If the other members are running, start this member with an empty ' +
      'folder, so that it fetches all data from them. Never give it an old copy of its folder: it would forget its votes.',
  ) {
    super(`${path} is damaged at offset ${offset}: ${detail}. Nothing was changed. ${advice}`, options);
  }

  /**
   * Returns a copy of this error with different recovery advice, for callers that can give more specific advice.
   *
   * @internal
   */
  withAdvice(advice: string): StorageDamagedError {
    return new StorageDamagedError(this.reason, this.path, this.offset, this.detail, { cause: this }, advice);
  }
}

/** The process that holds a data folder, as recorded in the lock file. */
export interface LockHolder {
  readonly pid: number;
  readonly host: string;
  /** The time at which the lock was acquired, in ISO 8601 format, for display. */
  readonly since: string;
}

/**
 * The data folder is locked by another log store, in this process or in another one. Nothing was changed.
 *
 * Stop the other process, or give each member its own folder. In tests, use `LeaderTestingModule`, which needs no
 * folder.
 *
 * On a shared network folder, or in a container without `flock`, a process may be unable to verify that the previous
 * holder has ended. The message then names the lock file. Delete it after you have made sure that the holder is gone.
 */
export class StoreInUseError extends Error {
  override readonly name = 'StoreInUseError';
  readonly code = 'STORE_IN_USE';
  readonly definite = true;

  constructor(
    /** The data folder, or the name of the store if it has no files. */
    readonly folder: string,
    readonly holder: LockHolder | undefined,
    detail: string,
  ) {
    super(
      `${folder} is in use: ${detail}. Two stores in one folder would destroy each other's log. Nothing was changed.`,
    );
  }
}

/**
 * The data folder belongs to another member of the group. Either the folder was copied from that member, or `nodeId` or
 * the folder's path is misconfigured. Nothing was changed.
 *
 * Start the member with its own folder, or with an empty one so that it fetches all data from the group.
 */
export class FolderOfOtherMemberError extends Error {
  override readonly name = 'FolderOfOtherMemberError';
  readonly code = 'FOLDER_OF_OTHER_MEMBER';
  readonly definite = true;

  constructor(
    readonly folder: string,
    readonly group: string,
    /** The id of the member to which the folder belongs. */
    readonly owner: string,
    /** The id of the member that was started with the folder. */
    readonly member: string,
  ) {
    super(
      `${folder} belongs to member ${owner} of group ${group}, but this process is ${member}. Nothing was ` +
        `changed. A copied folder contains the votes of ${owner}, which could cause two leaders to be elected. ` +
        `Start ${member} with its own folder, or with an empty one so that it fetches all data from the group.`,
    );
  }
}

const noHardLinks =
  'This file system does not support the operation: use one that supports hard links, such as ext4, XFS, APFS or NFS.';

/**
 * Advice for the error codes that indicate a problem with the folder and not with the disk. The operating system
 * rejects such calls before it changes anything.
 */
const rejections: ReadonlyMap<string | undefined, string> = new Map([
  [
    'EACCES',
    "The folder belongs to another user: start this process as that user, or change the folder's owner (chown -R).",
  ],
  ['EROFS', 'The file system is read-only: mount it read-write (dmesg may show the cause), or use another folder.'],
  // Node's `mkdir` also reports this code on a read-only file system.
  ['ENOENT', 'The path does not exist or cannot be created: check that its disk is mounted read-write.'],
  ['ENOTDIR', 'A file exists where a folder is required: use another folder.'],
  ['EPERM', noHardLinks],
  ['ENOTSUP', noHardLinks],
]);

const fullDiskCodes: ReadonlySet<string | undefined> = new Set(['ENOSPC', 'EDQUOT', 'EFBIG']);

export function messageOf(cause: unknown): string {
  return typeof cause === 'object' && cause !== null && 'message' in cause ? String(cause.message) : String(cause);
}
