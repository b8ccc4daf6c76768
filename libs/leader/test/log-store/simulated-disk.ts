import { basename, dirname, sep } from 'node:path';
import type { ProcessIdentity, ProcessTable } from '../../src/log-store/lock/process-table.js';
import { diskError } from '../../src/log-store/testing/faulty-file-ops.js';
import type { FileOps, OpenFileOptions, WritableFile } from '../../src/log-store/file-ops.js';

/** The content of one file, both in the page cache (`cached`) and on the physical disk (`synced`). */
interface Inode {
  cached: Buffer;
  synced: Buffer;
  /** The blocks that the next sync would write. A failed sync marks them as clean although they were not written. */
  readonly dirty: Set<number>;
}

const native = (path: string): string => path.replaceAll('/', sep);

/** Files by path. On Windows, `/data/log` and `\data\log` name the same file. */
class PathMap<T> extends Map<string, T> {
  override get(path: string): T | undefined {
    return super.get(native(path));
  }

  override has(path: string): boolean {
    return super.has(native(path));
  }

  override set(path: string, value: T): this {
    return super.set(native(path), value);
  }

  override delete(path: string): boolean {
    return super.delete(native(path));
  }
}

/**
 * Decides which unsynced changes survive a power failure. It returns a number in [0, 1) for each change, and the change
 * survives if the number is below 0.5.
 */
export type CrashRandom = () => number;

/** The worst case, in which no unsynced change survives. */
export const keepNothing: CrashRandom = () => 1;

/**
 * An in-memory disk that loses unsynced changes in a crash. File contents are durable only after `syncData`, and file
 * names only after `syncFolder`. A `CrashRandom` can let any subset of the unsynced blocks survive, regardless of the
 * order in which they were written.
 *
 * The disk does not model nested folders. It compares paths literally, except for the platform's separator.
 */
export class SimulatedDisk implements FileOps {
  /**
   * The unit in which data is written. A torn write persists only some of its blocks. Real disks use 512 or 4096 bytes.
   */
  readonly #blockBytes: number;
  readonly #canWriteThrough: boolean;
  readonly #cachedNames = new PathMap<Inode>();
  readonly #syncedNames = new PathMap<Inode>();
  #incarnation = 1;

  constructor(options: { readonly blockBytes?: number; readonly canWriteThrough?: boolean } = {}) {
    this.#blockBytes = options.blockBytes ?? 64;
    this.#canWriteThrough = options.canWriteThrough ?? false;
  }

  /** A fake OS process table. Each simulated crash starts a new process, and all earlier ones are reported as dead. */
  readonly processes: ProcessTable = {
    self: () => this.#identity(this.#incarnation),
    look: (pid) => (pid === this.#incarnation ? { kind: 'running', started: `${pid}` } : { kind: 'gone' }),
  };

  #identity(incarnation: number): ProcessIdentity {
    return { pid: incarnation, host: 'simulated', started: `${incarnation}`, boot: 'simulated' };
  }

  /** Returns a copy of the current content of all files, for tests that corrupt them. */
  contents(): Map<string, Buffer> {
    return new PathMap([...this.#cachedNames].map(([path, inode]) => [path, Buffer.from(inode.cached)]));
  }

  /** Creates or replaces a file, and makes its name and content durable immediately. */
  overwrite(path: string, bytes: Uint8Array): void {
    const inode = { cached: Buffer.from(bytes), synced: Buffer.from(bytes), dirty: new Set<number>() };
    this.#cachedNames.set(path, inode);
    this.#syncedNames.set(path, inode);
  }

  erase(path: string): void {
    this.#cachedNames.delete(path);
    this.#syncedNames.delete(path);
  }

  /** Returns an independent disk with the same files, on which the process that holds a lock file counts as dead. */
  copy(): SimulatedDisk {
    const copy = new SimulatedDisk({ blockBytes: this.#blockBytes, canWriteThrough: this.#canWriteThrough });
    copy.#incarnation = this.#incarnation + 1;
    for (const [path, inode] of this.#cachedNames) copy.overwrite(path, inode.cached);
    return copy;
  }

  /**
   * Simulates that the process is killed while the machine keeps running. The page cache survives, and open files
   * become invalid.
   */
  kill(): void {
    this.#incarnation += 1;
  }

  /** Simulates a power failure. `random` decides which unsynced changes survive. */
  crash(random: CrashRandom = keepNothing): void {
    this.kill();
    const survives = (): boolean => random() < 0.5;
    for (const path of new Set([...this.#cachedNames.keys(), ...this.#syncedNames.keys()])) {
      const isChanged = this.#cachedNames.get(path) !== this.#syncedNames.get(path);
      const from = isChanged && survives() ? this.#cachedNames : this.#syncedNames;
      const inode = from.get(path);
      this.#place(path, inode && this.#afterCrash(inode, survives));
    }
  }

  #place(path: string, bytes: Buffer | undefined): void {
    if (bytes === undefined) this.erase(path);
    else this.overwrite(path, bytes);
  }

  #afterCrash(inode: Inode, survives: () => boolean): Buffer {
    const size = inode.cached.length === inode.synced.length || survives() ? inode.cached.length : inode.synced.length;
    const bytes = Buffer.alloc(size);
    for (let start = 0; start < size; start += this.#blockBytes) {
      const end = Math.min(size, start + this.#blockBytes);
      const cached = inode.cached.subarray(start, end);
      const synced = inode.synced.subarray(start, end);
      (cached.equals(synced) || survives() ? cached : synced).copy(bytes, start);
    }
    return bytes;
  }

  async makeFolder(): Promise<void> {}

  async list(folder: string): Promise<string[]> {
    return [...this.#cachedNames.keys()]
      .filter((path) => dirname(path) === native(folder))
      .map((path) => basename(path));
  }

  async read(path: string): Promise<Buffer> {
    return Buffer.from(this.#find(path).cached);
  }

  async open(path: string, openOptions?: OpenFileOptions): Promise<WritableFile> {
    return this.#fileOf(this.#find(path), this.#canWriteThrough && openOptions?.writesThrough === true);
  }

  async create(path: string): Promise<WritableFile> {
    if (this.#cachedNames.has(path)) throw diskError('EEXIST', path);
    const inode = { cached: Buffer.alloc(0), synced: Buffer.alloc(0), dirty: new Set<number>() };
    this.#cachedNames.set(path, inode);
    return this.#fileOf(inode);
  }

  async link(path: string, newPath: string): Promise<void> {
    if (this.#cachedNames.has(newPath)) throw diskError('EEXIST', newPath);
    this.#cachedNames.set(newPath, this.#find(path));
  }

  async rename(path: string, newPath: string): Promise<void> {
    this.#cachedNames.set(newPath, this.#find(path));
    this.#cachedNames.delete(path);
  }

  async remove(path: string): Promise<void> {
    this.#find(path);
    this.#cachedNames.delete(path);
  }

  async syncFolder(folder: string): Promise<void> {
    for (const path of this.#syncedNames.keys()) if (dirname(path) === native(folder)) this.#syncedNames.delete(path);
    for (const [path, inode] of this.#cachedNames)
      if (dirname(path) === native(folder)) this.#syncedNames.set(path, inode);
  }

  /**
   * Simulates a failed sync on Linux. The kernel marks the dirty pages as clean, so the next sync succeeds without
   * writing them.
   */
  failSync(path: string): void {
    this.#find(path).dirty.clear();
  }

  #markDirty(inode: Inode, start: number, end: number): void {
    for (let block = Math.floor(start / this.#blockBytes); block * this.#blockBytes < end; block++)
      inode.dirty.add(block);
  }

  #sync(inode: Inode, from = 0, to = Infinity): void {
    const synced = Buffer.concat([inode.synced], inode.cached.length);
    for (const block of inode.dirty) {
      const start = block * this.#blockBytes;
      if (start >= to || start + this.#blockBytes <= from) continue;
      if (start < synced.length) inode.cached.copy(synced, start, start, start + this.#blockBytes);
      inode.dirty.delete(block);
    }
    inode.synced = synced;
  }

  #find(path: string): Inode {
    const inode = this.#cachedNames.get(path);
    if (inode === undefined) throw diskError('ENOENT', path);
    return inode;
  }

  #fileOf(inode: Inode, writesThrough = false): WritableFile {
    const openedBy = this.#incarnation;
    const alive = (): void => {
      if (this.#incarnation !== openedBy) throw diskError('EBADF', 'a file that was opened before the crash');
    };
    return {
      writesThrough,
      write: async (bytes, offset) => {
        alive();
        if (inode.cached.length < offset + bytes.byteLength) {
          inode.cached = Buffer.concat([inode.cached], offset + bytes.byteLength);
        }
        inode.cached.set(bytes, offset);
        this.#markDirty(inode, offset, offset + bytes.byteLength);
        if (writesThrough) this.#sync(inode, offset, offset + bytes.byteLength);
        return bytes.byteLength;
      },
      truncate: async (bytes) => {
        alive();
        this.#markDirty(inode, bytes, inode.cached.length);
        inode.cached = Buffer.concat([inode.cached], bytes);
      },
      syncData: async () => {
        alive();
        this.#sync(inode);
      },
      close: async () => undefined,
    };
  }
}
