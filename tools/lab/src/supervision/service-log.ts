import { publicRoutes } from '@toystore/contracts';
import {
  appendFileSync,
  closeSync,
  copyFileSync,
  fstatSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readSync,
  rmSync,
  statfsSync,
  statSync,
  truncateSync,
} from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../lab-error.js';

const tailBytesMax = 64 * 1024;
/** A log beyond this size is rotated to `service.log.1`, which replaces the previous one. */
const logBytesMax = 10 * 1024 * 1024;
/** The free space that a rotation leaves for the write-ahead logs while it copies. */
const reservedBytes = 64 * 1024 * 1024;
/**
 * How much output may remain in a deleted file after it was forwarded. The file is not truncated every time, because a
 * line that is written between the read and the truncation is lost.
 */
const forwardedBytesMax = 64 * 1024;

export function serviceLogPath(dataDir: string): string {
  return join(dataDir, 'service.log');
}

/**
 * The log of one run of a process. The process writes directly to the file, so that its logging never depends on the
 * lab, and it cannot reopen that file.
 */
export class ServiceLog {
  private readonly path: string;
  /** The lab's descriptor of the file that the process writes to. It stays valid when the file is deleted or moved. */
  private readonly fd: number;
  /** The offset in `service.log` at which the output of this run starts. */
  private runOffset: number;
  /** The offset in the process's file up to which the output has reached `service.log`. */
  private seenOffset: number;
  /** The size that the process's file had when it was found under another name. That part is never truncated. */
  private movedBytes: number | undefined;

  constructor(private readonly dataDir: string) {
    this.path = serviceLogPath(dataDir);
    closeSync(this.openForAppending());
    this.fd = openSync(this.path, 'r+');
    this.runOffset = this.seenOffset = fstatSync(this.fd).size;
  }

  /** Opens `service.log` for appending, and creates it if necessary. The caller closes the descriptor. */
  openForAppending(): number {
    mkdirSync(this.dataDir, { recursive: true });
    return openSync(this.path, 'a');
  }

  /**
   * If the process's file was deleted or moved, appends the process's new output to a new `service.log`, and frees the
   * space of a deleted file.
   */
  forward(): void {
    const own = fstatSync(this.fd, { bigint: true });
    const named = statSync(this.path, { bigint: true, throwIfNoEntry: false });
    const size = Number(own.size);
    const from = Math.max(this.seenOffset > size ? 0 : this.seenOffset, size - logBytesMax);
    this.seenOffset = size;
    // The devices are not compared, because `stat` and `fstat` may report different ones on Windows.
    if (named?.ino === own.ino) {
      this.movedBytes = undefined;
      return;
    }
    if (this.movedBytes === undefined) this.runOffset = 0;
    this.movedBytes ??= size;
    const output = readRange(this.fd, { from, to: size });
    // The space is freed first, because the disk may be too full for the new file.
    const retainedBytes = own.nlink === 0n ? 0 : this.movedBytes;
    if (size - retainedBytes > forwardedBytesMax) {
      ftruncateSync(this.fd, retainedBytes);
      this.seenOffset = retainedBytes;
    }
    mkdirSync(this.dataDir, { recursive: true });
    appendFileSync(this.path, output);
  }

  /**
   * Rotates a log that is too long. The file is copied and truncated instead of renamed, because its process keeps
   * writing to it. Truncating is safe because the file was opened for appending.
   *
   * @throws If no copy could be made. The log is truncated nevertheless, and no partial copy remains.
   */
  rotate(): void {
    const size = statSync(this.path, { throwIfNoEntry: false })?.size ?? 0;
    if (size <= logBytesMax) return;
    try {
      this.copyAside(size);
    } finally {
      truncateSync(this.path);
      this.runOffset = 0;
      if (this.movedBytes === undefined) this.seenOffset = 0;
    }
  }

  /**
   * Returns the last lines of this run, except those about the lab's readiness probes. At most 64 KiB are read. It may
   * be called after `close`.
   */
  lastLines(linesMax: number): readonly string[] {
    const fd = openSync(this.path, 'r');
    try {
      const { size } = fstatSync(fd);
      const from = Math.max(this.runOffset > size ? 0 : this.runOffset, size - tailBytesMax);
      return readRange(fd, { from, to: size })
        .toString('utf8')
        .split('\n')
        .filter((line) => line.trim() !== '' && !line.includes(publicRoutes.ready))
        .slice(-linesMax)
        .map(plainLine);
    } finally {
      closeSync(fd);
    }
  }

  close(): void {
    closeSync(this.fd);
  }

  private copyAside(size: number): void {
    const aside = `${this.path}.1`;
    try {
      rmSync(aside, { force: true });
      const { bavail, bsize } = statfsSync(this.dataDir);
      if (bavail * bsize < size + reservedBytes) throw new Error('the disk is nearly full');
      // If the copy fails, copyFileSync removes its target.
      copyFileSync(this.path, aside);
    } catch (cause) {
      throw new Error(`${messageOf(cause)}, so the old lines are discarded`, { cause });
    }
  }
}

function readRange(fd: number, { from, to }: { readonly from: number; readonly to: number }): Buffer {
  const bytes = Buffer.alloc(to - from);
  return bytes.subarray(0, readSync(fd, bytes, 0, bytes.length, from));
}

/** Reduces a JSON log line to its message and the first line of its error. Other lines are returned unchanged. */
export function plainLine(line: string): string {
  const { message, failure } = fieldsOf(line);
  if (typeof message !== 'string') return line;
  return [message, ...(typeof failure === 'string' ? [failure.split('\n', 1)[0]] : [])].join(': ');
}

/** The fields of a JSON log line. Any other line has none. */
export function fieldsOf(line: string): Readonly<Record<string, unknown>> {
  try {
    return (JSON.parse(line) ?? {}) as Readonly<Record<string, unknown>>;
  } catch (error) {
    if (error instanceof SyntaxError) return {};
    throw error;
  }
}
