import { basename, dirname, join } from 'node:path';
import { crc32 } from 'node:zlib';
import type { Fence } from '../../group/election/election.js';
import { InvalidOptionsError } from '../../primitives/errors/leader-errors.js';
import { StorageDamagedError } from '../../log-store/errors.js';
import type { FileOps } from '../../log-store/file-ops.js';
import { nodeFileOps } from '../../log-store/node-file-ops.js';
import { replaceFileAgain } from '../../log-store/replace-file.js';
import { systemCodeOf, withStorageErrors } from '../../log-store/storage-errors.js';
import type { FenceStore } from './fence-store.js';
import { SeenTerms, termJumpMaxDefault } from './seen-terms.js';
import { parseJsonFields } from '../../primitives/parse-json.js';

/** The content of the file: the highest term of each group, and a CRC-32 of those terms. */
interface FencesFile {
  readonly format: 1;
  readonly highest: Readonly<Record<string, number>>;
  readonly checksum: number;
}

export interface DurableFencesOptions {
  /** The file operations to use. Default: the real file system. */
  readonly files?: FileOps;
  /** How far a token's term may exceed the highest term seen. See `FencesModuleOptions.termJumpMax`. */
  readonly termJumpMax?: number;
}

/**
 * Stores the highest term seen for each group in one small file, which is replaced atomically.
 *
 * When `admit` resolves, its term survives a crash of the process or the machine, and lower terms are rejected
 * permanently. A new term costs one write and one fsync, which concurrent calls with the same term share. Calls with a
 * known term need no I/O.
 *
 * A call with a lower term may still be running, if it was admitted before the higher term arrived. This class also
 * does not verify the caller's identity. It trusts a term permanently, so only authenticated calls may reach it.
 *
 * If a write fails, the call is rejected with `StorageFailedError`. The next call retries with a new file, so that
 * nothing relies on a failed fsync. Lower terms are still rejected in the meantime.
 */
export class DurableFences implements FenceStore {
  private durable: ReadonlyMap<string, number>;
  private writing: Promise<void> | undefined;

  private constructor(
    private readonly path: string,
    private readonly files: FileOps,
    private readonly seen: SeenTerms,
  ) {
    this.durable = new Map(seen);
  }

  /**
   * @param folder - The directory of `fences.json`, which is created at the first write. Only one process may use it at
   * a time.
   * @throws `InvalidOptionsError` if `folder` or `termJumpMax` is invalid.
   * @throws `StorageDamagedError` if the file exists and is corrupted.
   */
  static async open(folder: string, options: DurableFencesOptions = {}): Promise<DurableFences> {
    const { files = nodeFileOps, termJumpMax = termJumpMaxDefault } = options;
    const problems = [
      ...(folder.length > 0 ? [] : ['dataDir: must be the path of a folder']),
      ...(Number.isSafeInteger(termJumpMax) && termJumpMax >= 1
        ? []
        : [`termJumpMax: must be an integer from 1 to ${Number.MAX_SAFE_INTEGER}, got ${termJumpMax}`]),
    ];
    if (problems.length > 0) throw new InvalidOptionsError('DurableFences', problems);
    const path = join(folder, 'fences.json');
    const disk = withStorageErrors(files);
    return new DurableFences(path, disk, new SeenTerms(termJumpMax, await readFences(path, disk)));
  }

  async admit(fence: Fence): Promise<void> {
    this.seen.admit(fence);
    while (fence.term > (this.durable.get(fence.group) ?? 0)) await (this.writing ??= this.write());
    this.seen.admit(fence);
  }

  highest(group: string): number {
    return this.seen.get(group) ?? 0;
  }

  private async write(): Promise<void> {
    try {
      const writes = new Map(this.seen);
      await this.files.makeFolder(dirname(this.path));
      await replaceFileAgain(this.files, this.path, encode(writes), `${this.path}.tmp`);
      this.durable = writes;
    } finally {
      this.writing = undefined;
    }
  }
}

function encode(highest: ReadonlyMap<string, number>): Buffer {
  const terms = Object.fromEntries(highest);
  const content: FencesFile = { format: 1, highest: terms, checksum: crc32(JSON.stringify(terms)) };
  return Buffer.from(`${JSON.stringify(content)}\n`, 'utf8');
}

async function readFences(path: string, files: FileOps): Promise<ReadonlyMap<string, number>> {
  if (!(await isThere(path, files))) return new Map();
  const content = parse((await files.read(path)).toString('utf8'));
  if (content === undefined) {
    throw new StorageDamagedError(
      'checksum',
      path,
      0,
      'the stored terms differ from those that were written',
      {},
      'Without this file, a call from a deposed leader could be accepted again. When you are certain that ' +
        'every leader from before this start has stopped, remove the file. The first call then sets the terms ' +
        'again.',
    );
  }
  return new Map(Object.entries(content.highest));
}

async function isThere(path: string, files: FileOps): Promise<boolean> {
  try {
    return (await files.list(dirname(path))).includes(basename(path));
  } catch (error) {
    if (systemCodeOf(error) === 'ENOENT') return false;
    throw error;
  }
}

function parse(text: string): FencesFile | undefined {
  const value = parseJsonFields(text) as Partial<FencesFile>;
  if (value.format !== 1 || typeof value.highest !== 'object') return undefined;
  return value.checksum === crc32(JSON.stringify(value.highest)) ? (value as FencesFile) : undefined;
}
