/**
 * The file operations that the durable store uses. They are behind an interface so that tests can count, delay, tear or
 * fail each write, sync and rename.
 *
 * Every method rejects with the operating system's error, whose `code` is, for example, ENOSPC, EIO or EEXIST.
 */
export interface FileOps {
  /** Creates a folder and its parents, unless it exists. The folder is durable when the promise resolves. */
  makeFolder(path: string): Promise<void>;
  /** Returns the names of the files in a folder, in no particular order. */
  list(folder: string): Promise<string[]>;
  /** Reads the whole content of a file. */
  read(path: string): Promise<Buffer>;
  /**
   * Opens an existing file for writing. The returned file's `writesThrough` shows whether the requested mode was
   * granted.
   */
  open(path: string, openOptions?: OpenFileOptions): Promise<WritableFile>;
  /** Creates an empty file. Rejects with EEXIST if the file exists. */
  create(path: string): Promise<WritableFile>;
  /** Creates a hard link atomically. Rejects with EEXIST if `newPath` exists. */
  link(path: string, newPath: string): Promise<void>;
  /** Renames a file atomically, replacing any file at `newPath`. The rename is durable after `syncFolder`. */
  rename(path: string, newPath: string): Promise<void>;
  remove(path: string): Promise<void>;
  /** Makes all earlier creations, renames and removals of files in this folder durable. */
  syncFolder(path: string): Promise<void>;
}

/** The options of `FileOps.open`. */
export interface OpenFileOptions {
  /** Requests write-through mode, in which a durable write needs one disk operation instead of a write and a sync. */
  readonly writesThrough?: boolean;
}

/** A file that `FileOps` has opened for writing. */
export interface WritableFile {
  /**
   * If true, the bytes of a `write` are durable when its promise resolves. Other changes still need `syncData`. A write
   * that failed for lack of space can be retried whether it failed while writing or while syncing, because the retry
   * writes and syncs all of its bytes again.
   */
  readonly writesThrough?: boolean;
  /**
   * Returns the number of bytes written, which may be fewer than requested. A disk that is filling up causes such a
   * short write before it reports an error.
   */
  write(bytes: Uint8Array, offset: number): Promise<number>;
  truncate(bytes: number): Promise<void>;
  /** Makes the file's content and size durable (fdatasync). */
  syncData(): Promise<void>;
  close(): Promise<void>;
}

/**
 * Writes all bytes, or rejects. A short write is not yet a failure, because a disk that is filling up writes what fits
 * and reports the error only on the next write. This function therefore continues as long as it makes progress.
 */
export async function writeFully(file: WritableFile, bytes: Uint8Array, offset: number): Promise<void> {
  let done = await file.write(bytes, offset);
  while (done < bytes.byteLength) {
    const more = await file.write(bytes.subarray(done), offset + done);
    if (more === 0) throw new Error(`only ${done} of ${bytes.byteLength} bytes could be written`);
    done += more;
  }
}
