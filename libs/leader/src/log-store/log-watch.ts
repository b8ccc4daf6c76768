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
  /** Undefined if the file had disappeared before it could be examined. No file counts as the same then. */
  readonly file: Pick<BigIntStats, 'dev' | 'ino'> | undefined;
  bytes: number;
}

/** `unknown` stands for any other error, such as a timeout of a network file system. */
type FileState = BigIntStats | 'absent' | 'unknown';
type Presence = 'present' | 'absent' | 'unknown';

/** The errors after which the next start would not reach the file either. Another user's folder causes EACCES. */
const absenceCodes: ReadonlySet<string | undefined> = new Set(['ENOENT', 'ENOTDIR', 'EACCES', 'ELOOP', 'ESTALE']);

/**
 * Detects that the files of an open log were deleted, moved, replaced or truncated. The operating system still accepts
 * writes to such a file, but the next start would not find them.
 *
 * Only proof changes the result, in either direction. Files are missing if a path leads nowhere, or if the segment has
 * another inode or too few bytes. They are back once a check has seen every one of them. Inodes are compared only for
 * the open segment, because some file systems renumber files that are not open.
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
    if (typeof stateNow(resolve(segment.path)) === 'string') return undefined;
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
    this.#segment =
      file === 'unknown' ? undefined : { path, absolutePath, file: file === 'absent' ? undefined : file, bytes };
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
    if (!isUnchanged || (!this.#isOnOwnDisk && (await this.#findSegment()) !== 'present')) await this.check();
  }

  /** Checks every file of the log. Never rejects. */
  async check(): Promise<void> {
    const number = ++this.#checksStarted;
    const startedAt = Date.now();
    const folder = await this.#stateOf(this.#folder);
    const findings = folder === 'absent' ? [folder] : [await this.#findSegment(), await this.#findNeededFiles()];
    const isMissing = findings.includes('absent');
    const isComplete = findings.every((finding) => finding === 'present');
    if (number <= this.#checksSettled) return;
    this.#checksSettled = number;
    const isSettled = typeof folder !== 'string' && Math.abs(startedAt - Number(folder.mtimeMs)) > timestampTickMs;
    this.#completeFolder = isSettled && isComplete ? folder : undefined;
    if (this.#isMissing ? !isComplete : !isMissing) return;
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

  async #findSegment(): Promise<Presence> {
    const segment = this.#segment;
    if (segment === undefined) return 'unknown';
    const { absolutePath, file, bytes } = segment;
    const found = await this.#stateOf(absolutePath);
    if (segment !== this.#segment) return 'unknown';
    if (typeof found === 'string') return found;
    return found.ino === file?.ino && found.dev === file.dev && found.size >= bytes ? 'present' : 'absent';
  }

  async #findNeededFiles(): Promise<Presence> {
    const needed = this.#neededNames();
    // The listing only saves `stat` calls. If it fails, each file is examined.
    const listed = new Set(await readdir(this.#folder).catch(() => []));
    let presence: Presence = 'present';
    for (const name of needed.filter((each) => !listed.has(each))) {
      const file = await this.#stateOf(join(this.#folder, name));
      // The store may have compacted the log in the meantime, and no longer need the file.
      if (file === 'absent' && this.#neededNames().includes(name)) return file;
      if (file === 'unknown') presence = file;
    }
    return presence;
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
  return absenceCodes.has(errorCodeOf(error)) ? 'absent' : 'unknown';
}
