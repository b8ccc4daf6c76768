import { createHash, type Hash, randomBytes } from 'node:crypto';
import { open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { LabError, messageOf } from '../lab-error.js';
import { type ExportedSettings, validSettings } from './exported-settings.js';
import { isStream, readFrom, regularFileAt, writeThrough } from './file-target.js';

/** The replication groups whose states together are the complete state of a store. */
export const movedGroups = ['orders', 'catalog'] as const;
export type MovedGroup = (typeof movedGroups)[number];

/** A summary of the exported store, with which the imported store is compared. */
export interface StoreFigures {
  readonly orders: number;
  /** The order replicas' hash of all orders and retained idempotency keys. */
  readonly hash: string;
}

export interface StoreFileHead extends StoreFigures, ExportedSettings {
  readonly format: 'toystore-export';
  readonly version: 1;
  readonly exportedAt: string;
}

export interface StoreFile extends StoreFigures {
  readonly states: Readonly<Record<MovedGroup, Uint8Array>>;
}

export interface ImportedFile extends StoreFile {
  readonly settings: ExportedSettings;
}

type States = AsyncIterable<readonly [MovedGroup, Uint8Array]> | Iterable<readonly [MovedGroup, Uint8Array]>;

const lineBytesMax = 4096;
const lineFeed = 10;
/** What `npm run` prints on standard output before the output of `export -`. */
const npmBanner = /^\n(> [^\n]*\n)+\n/;

/**
 * Writes an export file. It starts with a header line in JSON. For each group follow a line with its name and length,
 * the bytes of its state and a line feed. The last line has the SHA-256 of everything before it. The file is written
 * under a temporary name and renamed once it is synced and has been read back, so an existing file is replaced only
 * then. Symbolic links are followed. A pipe, a device or `-` (standard output) is written directly.
 *
 * @param states consumed in sequence, so that only one state has to be in memory at a time
 */
export async function writeStoreFile(path: string, head: StoreFileHead, states: States): Promise<void> {
  const file = regularFileAt(path);
  if (file === undefined) return writeThrough(path, encode(head, states));
  // Concurrent exports may have the same target.
  const unfinished = `${file}.${randomBytes(4).toString('hex')}.unfinished`;
  try {
    await writeThrough(unfinished, encode(head, states), 0o600);
    await readWith(unfinished, readStates);
    await rename(unfinished, file);
  } catch (error) {
    await rm(unfinished, { force: true });
    throw error;
  }
  await syncFolder(dirname(file));
}

async function syncFolder(path: string): Promise<void> {
  try {
    const folder = await open(path, 'r');
    await folder.sync().finally(() => folder.close());
  } catch (error) {
    // A backup folder may be write-only. Windows and some network file systems cannot sync folders.
    if (!['EACCES', 'EPERM', 'EISDIR', 'EINVAL', 'ENOTSUP'].includes((error as NodeJS.ErrnoException).code ?? ''))
      throw error;
  }
}

async function* encode(head: StoreFileHead, states: States): AsyncGenerator<Uint8Array> {
  const line = (content: object): Buffer => Buffer.from(`${JSON.stringify(content)}\n`);
  const hash = createHash('sha256').update(line(head));
  yield line(head);
  for await (const [group, bytes] of states)
    for (const chunk of [line({ group, bytes: bytes.length }), bytes, Buffer.of(lineFeed)]) {
      hash.update(chunk);
      yield chunk;
    }
  yield line({ sha256: hash.digest('hex') });
}

/**
 * Reads a file that `writeStoreFile` wrote.
 *
 * @throws LabError if the file is not an export file, or is incomplete or damaged
 */
export async function readStoreFile(path: string): Promise<ImportedFile> {
  try {
    return await readWith(path, readStates);
  } catch (cause) {
    throw new LabError('invalid-command', `${path} cannot be imported: ${messageOf(cause)}. Nothing was changed.`, {
      cause,
    });
  }
}

/** Reads only the first line of an export. Resolves to undefined unless `path` is a regular file with such a line. */
export async function findExport(path: string): Promise<Omit<ImportedFile, 'states'> | undefined> {
  return isStream(path) ? undefined : readWith(path, readHead).catch(() => undefined);
}

async function readWith<T>(path: string, read: (source: Source) => Promise<T>): Promise<T> {
  const stream = readFrom(path);
  try {
    return await read(new Source(stream[Symbol.asyncIterator]()));
  } finally {
    stream.destroy();
  }
}

async function readHead(source: Source): Promise<Omit<ImportedFile, 'states'>> {
  await source.skip(npmBanner);
  if (/^\{"format":"toystore-export"[^\n]*\r/.test((await source.peek()).toString('latin1')))
    throw new Error(
      'its line endings were converted. Copy it in binary mode, or export it again without a terminal (no -t in kubectl or ssh)',
    );
  const { format, version, orders, hash, ...rest } = (await source.line()) as Partial<StoreFileHead>;
  if (format !== 'toystore-export') throw new Error('it was not written by lab export');
  if (version !== 1 || typeof orders !== 'number' || typeof hash !== 'string')
    throw new Error(`it has version ${String(version)}, and this release reads version 1`);
  return { orders, hash, settings: validSettings(rest) };
}

async function readStates(source: Source): Promise<ImportedFile> {
  const head = await readHead(source);
  const states: Partial<Record<MovedGroup, Uint8Array>> = {};
  for (;;) {
    const digest = source.digest();
    const { group, bytes, sha256 } = (await source.line()) as { group?: MovedGroup; bytes?: number; sha256?: string };
    if (sha256 !== undefined) {
      if (sha256 !== digest) throw new Error('its checksum does not match: it was changed or damaged');
      break;
    }
    if (group === undefined || !movedGroups.includes(group) || !Number.isSafeInteger(bytes))
      throw new Error('a part of it is unknown to this release');
    states[group] = await source.bytes(bytes as number);
    await source.bytes(1);
  }
  const { orders: orderState, catalog } = states;
  if (orderState === undefined || catalog === undefined) throw new Error('a part of it is missing');
  // Importing only the first export would silently drop the orders of the later ones.
  if ((await source.peek()).includes('"format":"toystore-export"'))
    throw new Error(
      'several exports were appended to it. Copy the last one, from its line with "toystore-export", to a new file',
    );
  return { ...head, states: { orders: orderState, catalog } };
}

/** Reads a stream from start to end, and hashes what it returns. */
class Source {
  private readonly hash: Hash = createHash('sha256');
  private buffered: Buffer = Buffer.alloc(0);

  constructor(private readonly chunks: AsyncIterator<Buffer>) {}

  /** Returns the next `length` bytes, or fewer at the end, without consuming them. */
  async peek(length = lineBytesMax): Promise<Buffer> {
    const chunks = [this.buffered];
    for (let bytes = this.buffered.length; bytes < length;) {
      const next = await this.chunks.next();
      if (next.done) break;
      chunks.push(next.value);
      bytes += next.value.length;
    }
    if (chunks.length > 1) this.buffered = Buffer.concat(chunks);
    return this.buffered.subarray(0, length);
  }

  async skip(prefix: RegExp): Promise<void> {
    const [found = ''] = prefix.exec((await this.peek()).toString('latin1')) ?? [];
    this.buffered = this.buffered.subarray(found.length);
  }

  async line(): Promise<object> {
    const ahead = await this.peek();
    const length = ahead.indexOf(lineFeed) + 1;
    if (length === 0)
      throw new Error(ahead.length < lineBytesMax ? 'it is truncated' : 'it was not written by lab export');
    const text = (await this.bytes(length)).toString('utf8');
    try {
      const content: unknown = JSON.parse(text);
      if (typeof content === 'object' && content !== null) return content;
    } catch {
      // The error below is more helpful than the parser's.
    }
    throw new Error('it was not written by lab export');
  }

  async bytes(length: number): Promise<Buffer> {
    const bytes = await this.peek(length);
    if (bytes.length !== length) throw new Error('it is truncated');
    this.buffered = this.buffered.subarray(length);
    this.hash.update(bytes);
    return bytes;
  }

  digest(): string {
    return this.hash.copy().digest('hex');
  }
}
