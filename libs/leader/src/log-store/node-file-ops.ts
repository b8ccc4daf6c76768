import { close, constants, fdatasync, fsync, ftruncate, open, write } from 'node:fs';
import { link, mkdir, readFile, readdir, rename, unlink } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import type { FileOps, WritableFile } from './file-ops.js';
import { retrySharingViolations } from './sharing-violations.js';

/** Only the owner may read a log file, because it can contain sensitive application data, such as customers' orders. */
const fileMode = 0o600;

/**
 * Only on Linux does O_DSYNC make a write durable. Elsewhere, it is unavailable or leaves the bytes in the disk's own
 * cache, which `fdatasync` flushes.
 */
const canWriteThrough = process.platform === 'linux';

/** The file operations on the real disk. They all run in libuv's thread pool, so they do not block the event loop. */
export const nodeFileOps: FileOps = {
  makeFolder: async (path) => {
    const folder = resolve(path);
    const first = await mkdir(folder, { recursive: true, mode: 0o700 });
    if (first === undefined) return;
    // Sync the parent of each new folder. Otherwise, a power failure could lose the folder and the votes stored in it.
    for (let made = folder; made.startsWith(first); made = dirname(made)) await syncFolder(dirname(made));
  },
  list: (folder) => readdir(folder),
  read: (path) => readFile(path),
  open: (path, openOptions) => openFile(path, constants.O_RDWR, openOptions?.writesThrough === true && canWriteThrough),
  create: (path) => openFile(path, constants.O_RDWR | constants.O_CREAT | constants.O_EXCL),
  link,
  rename: (path, newPath) => retrySharingViolations(() => rename(path, newPath)),
  remove: (path) => retrySharingViolations(() => unlink(path)),
  syncFolder,
};

async function syncFolder(path: string): Promise<void> {
  // Windows can neither open nor sync a folder. Its file systems journal directory changes themselves.
  if (process.platform === 'win32') return;
  const folder = await openDescriptor(path, constants.O_RDONLY);
  try {
    await settle((done) => fsync(folder, done));
  } finally {
    await settle((done) => close(folder, done));
  }
}

async function openFile(path: string, flags: number, writesThrough = false): Promise<WritableFile> {
  return fileOf(await openDescriptor(path, writesThrough ? flags | constants.O_DSYNC : flags), writesThrough);
}

// This module uses the callback API instead of FileHandle, because it is on the hot path and because file handles
// cannot sync under Yarn Plug'n'Play.
function openDescriptor(path: string, flags: number): Promise<number> {
  return settle((done) => open(path, flags, fileMode, done));
}

function fileOf(descriptor: number, writesThrough: boolean): WritableFile {
  return {
    writesThrough,
    write: (bytes, offset) => settle((done) => write(descriptor, bytes, 0, bytes.byteLength, offset, done)),
    truncate: (bytes) => settle((done) => ftruncate(descriptor, bytes, done)),
    syncData: () => settle((done) => fdatasync(descriptor, done)),
    close: () => settle((done) => close(descriptor, done)),
  };
}

function settle<Result = void>(start: (done: (error: Error | null, result?: Result) => void) => void): Promise<Result> {
  return new Promise((fulfil, reject) => start((error, result) => (error ? reject(error) : fulfil(result as Result))));
}
