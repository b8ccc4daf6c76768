import { type BigIntStats, statSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { errorCodeOf } from './error-code.js';
import { isOwnDisk } from './lock/own-disk.js';

/** The interval of the check that runs even if nothing is written, in ms. */
const checkIntervalMs = 1000;
/** Two changes of a folder within this time may get the same modification time, in ms. */
const timestampTickMs = 20;

export interface WatchedLog {
  readonly folder: string;
  /** Returns the paths of the files without which the log cannot be recovered. */
  readonly neededFiles: () => readonly string[];
  /** Called when `isMissing` has changed. */
  readonly onChange: () => void;
}

/** The segment file that receives the writes, and the size that it has at least. */
export interface SegmentEnd {
  readonly path: string;
  readonly bytes: number;
}

interface FollowedSegment {
  readonly path: string;
  readonly absolutePath: string;
  readonly inode: bigint;
  bytes: number;
}

/** `unknown` stands for any other error, such as a timeout of a network file system. */
type FileState = BigIntStats | 'absent' | 'unknown';

/**
 * Detects that the files of an open log were deleted, moved, replaced or truncated. The operating system still accepts
 * writes to such a file, but the next start would not find them.
 *
 * Only proof counts: a path that does not exist, or a segment with another inode or too few bytes. Inodes are compared
 * only for the open segment, because some file systems renumber files that are not open.
 */
export class LogWatch {
  readonly #log: WatchedLog;
  readonly #folder: string;
  #isOnOwnDisk = false;
  #segment: FollowedSegment | undefined;
  /** The folder's state when it last contained every file. Deleting a file changes its modification time. */
  #completeFolder: BigIntStats | undefined;
  #isMissing = false;
  #timer: NodeJS.Timeout | undefined;
  #isTimerChecking = false;
  #checksStarted = 0;
  /** Checks may overlap. The results of those up to this number are outdated. */
  #checksSettled = 0;

  private constructor(log: WatchedLog) {
    this.#log = log;
    this.#folder = resolve(log.folder);
  }

  /** Starts watching. Resolves to undefined if the log is not on the real disk, as in a simulation. */
  static async begin(log: WatchedLog, segment: SegmentEnd): Promise<LogWatch | undefined> {
    const watch = new LogWatch(log);
    if (typeof stateNow(segment.path) === 'string') return undefined;
    watch.#isOnOwnDisk = await isOwnDisk(log.folder).catch(() => false);
    await watch.follow(segment);
    watch.#timer = setInterval(() => void watch.#checkOnTimer(), checkIntervalMs).unref();
    return watch;
  }

  /** The result of the latest check. */
  get isMissing(): boolean {
    return this.#isMissing;
  }

  /** Records the end of the log. Call it after each durable write. */
  async follow({ path, bytes }: SegmentEnd): Promise<void> {
    if (this.#segment?.path === path) {
      this.#segment.bytes = bytes;
      return;
    }
    const absolutePath = join(this.#folder, basename(path));
    const file = await this.#stateOf(absolutePath);
    this.#segment = typeof file === 'string' ? undefined : { path, absolutePath, inode: file.ino, bytes };
  }

  /** Forgets the segment until the next `follow`, because the store itself is about to replace that file. */
  unfollow(): void {
    this.#segment = undefined;
  }

  /** The check for each write. On a local disk, it costs one `stat` call while the folder is unchanged. Never rejects. */
  async checkQuickly(): Promise<void> {
    const folder = await this.#stateOf(this.#folder);
    const complete = this.#completeFolder;
    const isUnchanged =
      typeof folder !== 'string' && folder.ino === complete?.ino && folder.mtimeNs === complete.mtimeNs;
    // Other file systems may not update a folder's modification time.
    if (!isUnchanged || (!this.#isOnOwnDisk && (await this.#isSegmentReplaced()))) await this.check();
  }

  /** Checks every file of the log. Never rejects. */
  async check(): Promise<void> {
    const number = ++this.#checksStarted;
    const startedAt = Date.now();
    const folder = await this.#stateOf(this.#folder);
    const isMissing = folder === 'absent' || (await this.#isSegmentReplaced()) || (await this.#lacksFile());
    if (number <= this.#checksSettled) return;
    this.#checksSettled = number;
    const isSettled = typeof folder !== 'string' && Math.abs(startedAt - Number(folder.mtimeMs)) > timestampTickMs;
    this.#completeFolder = isSettled && !isMissing ? folder : undefined;
    // A folder that cannot be examined is no proof that the files have returned.
    if (isMissing === this.#isMissing || (folder === 'unknown' && !isMissing)) return;
    this.#isMissing = isMissing;
    this.#log.onChange();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#checksSettled = Infinity;
  }

  // Checks must not pile up in the thread pool while a network file system hangs.
  async #checkOnTimer(): Promise<void> {
    if (this.#isTimerChecking) return;
    this.#isTimerChecking = true;
    await this.check();
    this.#isTimerChecking = false;
  }

  async #isSegmentReplaced(): Promise<boolean> {
    const segment = this.#segment;
    if (segment === undefined) return false;
    const { absolutePath, inode, bytes } = segment;
    const file = await this.#stateOf(absolutePath);
    if (file === 'unknown' || segment !== this.#segment) return false;
    return file === 'absent' || file.ino !== inode || file.size < bytes;
  }

  async #lacksFile(): Promise<boolean> {
    const needed = this.#neededNames();
    // The listing only saves `stat` calls. If it fails, each file is examined.
    const listed = new Set(await readdir(this.#folder).catch(() => []));
    for (const name of needed.filter((each) => !listed.has(each))) {
      // The store may have compacted the log in the meantime, and no longer need the file.
      if ((await this.#stateOf(join(this.#folder, name))) === 'absent' && this.#neededNames().includes(name))
        return true;
    }
    return false;
  }

  #neededNames(): readonly string[] {
    return this.#log.neededFiles().map((path) => basename(path));
  }

  // On a local disk, the kernel responds from memory, which is far cheaper than a round trip through the thread pool.
  // Other file systems may block, so they must not be called from the event loop.
  #stateOf(path: string): FileState | Promise<FileState> {
    return this.#isOnOwnDisk ? stateNow(path) : stat(path, { bigint: true }).catch(stateAfter);
  }
}

function stateNow(path: string): FileState {
  try {
    return statSync(path, { bigint: true });
  } catch (error) {
    return stateAfter(error);
  }
}

function stateAfter(error: unknown): FileState {
  const code = errorCodeOf(error);
  return code === 'ENOENT' || code === 'ENOTDIR' ? 'absent' : 'unknown';
}
