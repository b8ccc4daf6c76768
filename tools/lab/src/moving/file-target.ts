import {
  type BigIntStats,
  createReadStream,
  existsSync,
  fstatSync,
  fsync,
  lstatSync,
  readlinkSync,
  realpathSync,
  statSync,
  write,
} from 'node:fs';
import { open } from 'node:fs/promises';
import { devNull } from 'node:os';
import { dirname, isAbsolute, sep } from 'node:path';
import type { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';

/** The file name that stands for standard output or standard input. */
export const standardStream = '-';

type Chunks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/** Whether `path` is `-` or another name of this process's standard output, such as /dev/stdout. */
export function isStandardOutput(path: string): boolean {
  return namesDescriptor(path, 1);
}

/** Whether `path` is `-` or another name of this process's standard input, such as /dev/stdin. */
export function isStandardInput(path: string): boolean {
  return namesDescriptor(path, 0);
}

/**
 * Follows symbolic links to a regular file, which need not exist yet. Returns undefined for a stream, which cannot be
 * replaced or read twice: `-`, a pipe, a device or an open file descriptor.
 */
export function regularFileAt(path: string): string | undefined {
  if (isStandardOutput(path)) return undefined;
  // This call also throws for a cycle of links.
  const found = statSync(path, { throwIfNoEntry: false });
  if (found?.isDirectory()) throw new Error('it is a folder');
  if (found?.isFile() === false) return undefined;
  const folder = realpathSync.native(dirname(path));
  if (/^\/(dev|proc\/.+)\/fd$/.test(folder)) return undefined;
  if (!lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink()) return path;
  const target = readlinkSync(path);
  return regularFileAt(isAbsolute(target) ? target : `${folder}${sep}${target}`);
}

/** Like {@link regularFileAt}, but leaves it to the read or write to report an unusable path. */
export function isStream(path: string): boolean {
  try {
    return regularFileAt(path) === undefined;
  } catch {
    return false;
  }
}

export function readFrom(path: string): Readable {
  return isStandardInput(path) ? process.stdin : createReadStream(path);
}

/** Writes to a file or stream in place. Rejects unless every byte was accepted. `mode` applies to a new file. */
export async function writeThrough(path: string, chunks: Chunks, mode?: number): Promise<void> {
  const file = isStandardOutput(path) ? undefined : await open(path, 'w', mode);
  // process.stdout is not used, because it ignores a partial write to a file on a full disk.
  const descriptor = file?.fd ?? 1;
  try {
    for await (const chunk of chunks) await writeAll(descriptor, chunk);
    const target = statOf(descriptor);
    if (target?.isFile() || target?.isBlockDevice()) await promisify(fsync)(descriptor);
  } finally {
    await file?.close();
  }
}

async function writeAll(descriptor: number, bytes: Uint8Array): Promise<void> {
  for (let offset = 0; offset < bytes.length;) {
    try {
      offset += (await promisify(write)(descriptor, bytes, offset)).bytesWritten;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN') throw error;
      // The pipe is non-blocking and full.
      await sleep(1);
    }
  }
}

function namesDescriptor(path: string, descriptor: number): boolean {
  if (path === standardStream) return true;
  if (path === devNull || !existsSync(path)) return false;
  const [named, opened] = [statSync(path, { bigint: true }), statOf(descriptor)];
  return named.ino !== 0n && named.ino === opened?.ino && named.dev === opened.dev;
}

/** Returns undefined for a standard stream that cannot be examined, as can happen on Windows. It is not a file. */
function statOf(descriptor: number): BigIntStats | undefined {
  try {
    return fstatSync(descriptor, { bigint: true });
  } catch (error) {
    if (descriptor > 1) throw error;
    return undefined;
  }
}
