import { publicRoutes } from '@toystore/contracts';
import { closeSync, fstatSync, ftruncateSync, mkdirSync, openSync, readSync, writeSync } from 'node:fs';
import { join } from 'node:path';

const tailBytesMax = 64 * 1024;
/** A log beyond this size is rotated to `service.log.1`, which replaces the previous one. */
const logBytesMax = 10 * 1024 * 1024;
const pieceBytes = 1024 * 1024;

export function serviceLogPath(dataDir: string): string {
  return join(dataDir, 'service.log');
}

/**
 * Opens the log for appending, and returns the offset at which the new process's output starts. The caller closes the
 * descriptor.
 */
export function openServiceLog(dataDir: string): { fd: number; offset: number } {
  mkdirSync(dataDir, { recursive: true });
  const fd = openSync(serviceLogPath(dataDir), 'a');
  return { fd, offset: fstatSync(fd).size };
}

/**
 * Rotates a log that is too long. The file is copied and truncated instead of renamed, because its process keeps
 * writing to it. Truncating is safe because the file was opened for appending.
 */
export function rotateServiceLog(dataDir: string, bytesMax = logBytesMax): void {
  const log = openSync(serviceLogPath(dataDir), 'r+');
  try {
    if (fstatSync(log).size <= bytesMax) return;
    const aside = openSync(`${serviceLogPath(dataDir)}.1`, 'w');
    try {
      const piece = Buffer.alloc(pieceBytes);
      // Copy up to the current end of the file, to include what is written during the copy.
      for (let at = 0, read: number; (read = readSync(log, piece, 0, piece.length, at)) > 0; at += read)
        writeSync(aside, piece, 0, read);
      ftruncateSync(log, 0);
    } finally {
      closeSync(aside);
    }
  } finally {
    closeSync(log);
  }
}

/**
 * Returns the last lines written at or after `offset`, except those about the lab's readiness probes. At most 64 KiB
 * are read.
 */
export function lastLogLines(dataDir: string, offset: number, linesMax: number): readonly string[] {
  const fd = openSync(serviceLogPath(dataDir), 'r');
  try {
    const { size } = fstatSync(fd);
    const from = Math.max(offset > size ? 0 : offset, size - tailBytesMax);
    const bytes = Buffer.alloc(Math.max(0, size - from));
    const read = readSync(fd, bytes, 0, bytes.length, from);
    return bytes
      .toString('utf8', 0, read)
      .split('\n')
      .filter((line) => line.trim() !== '' && !line.includes(publicRoutes.ready))
      .slice(-linesMax)
      .map(plainLine);
  } finally {
    closeSync(fd);
  }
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
