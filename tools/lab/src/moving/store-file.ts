import { createHash, type Hash } from 'node:crypto';
import { type FileHandle, open, rename, rm } from 'node:fs/promises';
import { LabError, messageOf } from '../lab-error.js';

/** The replication groups whose states together are the complete state of a store. */
export const movedGroups = ['orders', 'catalog'] as const;
export type MovedGroup = (typeof movedGroups)[number];

/** A summary of the exported store, with which the imported store is compared. */
export interface StoreFigures {
  readonly orders: number;
  /** The order replicas' hash of all orders and retained idempotency keys. */
  readonly hash: string;
}

export interface StoreFileHead extends StoreFigures {
  readonly format: 'toystore-export';
  readonly version: 1;
  readonly exportedAt: string;
  /** The `CURRENCY` of the exported store. Absent if it was unknown, and in the files of earlier releases. */
  readonly currency?: string;
}

export interface StoreFile extends StoreFigures {
  readonly states: Readonly<Record<MovedGroup, Uint8Array>>;
}

const lineBytesMax = 4096;
const lineFeed = 10;
/** The number of bytes in one read or write. */
const pieceBytes = 8 * 1024 * 1024;

/**
 * Writes an export file. It starts with a header line in JSON. For each group follow a line with its name and length,
 * the bytes of its state and a line feed. The last line has the SHA-256 of everything before it. The file is written
 * under a temporary name and renamed once it is complete and synced, so an existing file is replaced only then.
 *
 * @param states consumed in sequence, so that only one state has to be in memory at a time
 */
export async function writeStoreFile(
  path: string,
  head: StoreFileHead,
  states: AsyncIterable<readonly [MovedGroup, Uint8Array]> | Iterable<readonly [MovedGroup, Uint8Array]>,
): Promise<void> {
  const unfinished = `${path}.unfinished`;
  const file = await open(unfinished, 'w', 0o600);
  try {
    const sink = new Sink(file);
    await sink.line(head);
    for await (const [group, bytes] of states) {
      await sink.line({ group, bytes: bytes.length });
      for (let at = 0; at < bytes.length; at += pieceBytes) await sink.write(bytes.subarray(at, at + pieceBytes));
      await sink.write(Buffer.from('\n'));
    }
    await sink.line({ sha256: sink.digest() });
    await file.sync();
    await file.close();
    await rename(unfinished, path);
  } catch (error) {
    await file.close().catch(() => undefined);
    await rm(unfinished, { force: true });
    throw error;
  }
}

/**
 * Reads a file that `writeStoreFile` wrote.
 *
 * @throws LabError if the file is not an export file, or is incomplete or damaged
 */
export async function readStoreFile(path: string): Promise<StoreFile> {
  let file: FileHandle | undefined;
  try {
    file = await open(path, 'r');
    return await readStates(new Source(file));
  } catch (cause) {
    throw new LabError('invalid-command', `${path} cannot be imported: ${messageOf(cause)}. Nothing was changed.`, {
      cause,
    });
  } finally {
    await file?.close();
  }
}

/** The currency in the first line of a file that `readStoreFile` has accepted. */
export async function readExportedCurrency(path: string): Promise<string | undefined> {
  const file = await open(path, 'r');
  const { currency } = (await new Source(file).line().finally(() => file.close())) as { currency?: unknown };
  return typeof currency === 'string' && /^[A-Z]{3}$/.test(currency) ? currency : undefined;
}

async function readStates(source: Source): Promise<StoreFile> {
  const { format, version, orders, hash } = (await source.line()) as Partial<StoreFileHead>;
  if (format !== 'toystore-export') throw new Error('it was not written by lab export');
  if (version !== 1 || typeof orders !== 'number' || typeof hash !== 'string')
    throw new Error(`it has version ${String(version)}, and this release reads version 1`);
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
  return { orders, hash, states: { orders: orderState, catalog } };
}

class Sink {
  private readonly hash: Hash = createHash('sha256');

  constructor(private readonly file: FileHandle) {}

  line(content: object): Promise<void> {
    return this.write(Buffer.from(`${JSON.stringify(content)}\n`));
  }

  async write(bytes: Uint8Array): Promise<void> {
    this.hash.update(bytes);
    await this.file.writeFile(bytes);
  }

  digest(): string {
    return this.hash.copy().digest('hex');
  }
}

class Source {
  private readonly hash: Hash = createHash('sha256');
  private position = 0;

  constructor(private readonly file: FileHandle) {}

  async line(): Promise<object> {
    const ahead = Buffer.alloc(lineBytesMax);
    const { bytesRead } = await this.file.read(ahead, 0, lineBytesMax, this.position);
    const length = ahead.subarray(0, bytesRead).indexOf(lineFeed) + 1;
    if (length === 0)
      throw new Error(bytesRead < lineBytesMax ? 'it is truncated' : 'it was not written by lab export');
    const text = ahead.toString('utf8', 0, length);
    this.passed(ahead.subarray(0, length));
    try {
      const content: unknown = JSON.parse(text);
      if (typeof content === 'object' && content !== null) return content;
    } catch {
      // The error below is more helpful than the parser's.
    }
    throw new Error('it was not written by lab export');
  }

  async bytes(length: number): Promise<Uint8Array> {
    const { size } = await this.file.stat();
    if (this.position + length > size) throw new Error('it is truncated');
    const all = Buffer.alloc(length);
    for (let at = 0; at < length;) {
      const { bytesRead } = await this.file.read(all, at, Math.min(pieceBytes, length - at), this.position);
      if (bytesRead === 0) throw new Error('it is truncated');
      this.passed(all.subarray(at, (at += bytesRead)));
    }
    return all;
  }

  digest(): string {
    return this.hash.copy().digest('hex');
  }

  private passed(bytes: Uint8Array): void {
    this.hash.update(bytes);
    this.position += bytes.length;
  }
}
