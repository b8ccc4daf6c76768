import { setImmediate } from 'node:timers';
import { invariant } from '@quorumkit/raft/internal';
import type { PersistBatch, StoredState } from '@quorumkit/raft';
import { AcknowledgedNote } from './acknowledged-note.js';
import { CommitGroup } from './commit-group.js';
import { StorageDamagedError, StorageFailedError, StoreInUseError, isOutOfSpace } from './errors.js';
import { parseFileLogStoreOptions } from './file-log-store-options.js';
import type { FileLogStoreOptions } from './file-log-store-options.js';
import type { FileOps } from './file-ops.js';
import { ByteWriter } from './format/byte-writer.js';
import type { LogMark } from './format/segment-header.js';
import { snapshotRefOf } from './format/snapshot-ref.js';
import { takeFolderLock } from './lock/folder-lock.js';
import type { FolderLock } from './lock/folder-lock.js';
import { LogFiles } from './log-files.js';
import { advance, isEmptyOutline, outlineOf } from './log-outline.js';
import type { LogOutline } from './log-outline.js';
import type { LogStore } from './log-store.js';
import { LogWatch } from './log-watch.js';
import { LogWriter } from './log-writer.js';
import type { LogWriterContext } from './log-writer.js';
import type { PartStore } from './part-store.js';
import { PartFiles } from './part-files.js';
import { recoverLog } from './recovery/recover-log.js';
import type { Recovery } from './recovery/recover-log.js';
import { decideSetAside, finishSetAside, moveAside, readSetAside } from './recovery/set-aside.js';
import type { SetAside } from './recovery/set-aside.js';
import { systemCodeOf, withStorageErrors } from './storage-errors.js';

const emptyMark: LogMark = {
  hardState: { term: 0, votedFor: undefined } as LogMark['hardState'],
  snapshot: undefined,
  lastIndex: 0,
};
/**
 * The size of the largest buffer that is reused. A buffer that grew for one large commit is not retained for the small
 * commits after it.
 */
const retainedBufferBytesMax = 1024 * 1024;

/** The first and the longest pause between write attempts on a full disk. The pause doubles after each attempt. */
const spacePauseMs = { first: 100, longest: 5000 };

/** The pause between two attempts to write while files of the log are missing, in ms. */
const missingPauseMs = 250;

interface OpenLog {
  readonly outline: LogOutline;
  /** A summary of the log (last index, term, vote, snapshot) after the last accepted batch. */
  mark: LogMark;
  writer: LogWriter;
  note: AcknowledgedNote;
  readonly lock: FolderLock;
  readonly parts: PartFiles;
}

/**
 * A log store that uses append-only files and group commit. It gives the guarantees of `LogStore`.
 *
 * Each group commit is one write and one fdatasync. All batches that are appended while it runs form the next group
 * commit, so no timers are involved.
 *
 * - A write that a crash interrupted is truncated at the next start. A log with any other damage is rejected and left
 *   unchanged, unless `onDamage` is `setAside`.
 * - A full disk only delays writes. The store retries the appended batches indefinitely, and acknowledges them when
 *   they are durable.
 * - Writes are also delayed while files of the log are deleted, moved or replaced. See `LogWatch`.
 * - After any other disk error, and after a failed sync of any cause, the store accepts no more writes and never
 *   retries the sync.
 *
 * The store does not protect against a disk that acknowledges a flush and then loses the data. It also cannot detect a
 * second container that uses the same folder and host name, if the containers cannot see each other's processes and the
 * `flock` program is not installed.
 */
export class FileLogStore implements LogStore {
  readonly #options: Required<FileLogStoreOptions>;
  readonly #names: LogFiles;
  readonly #files: FileOps;
  #state: 'closed' | 'busy' | 'open' = 'closed';
  #log: OpenLog | undefined;
  /** The group commits whose write has not started yet. New batches are added to the last one. */
  #queue: CommitGroup[] = [];
  #flushing: Promise<void> | undefined;
  /** The error that ended all writes: a disk failure, or a batch that would have corrupted the log. */
  #dead: Error | undefined;
  #spareWriter: ByteWriter | undefined;
  /** Ends the pause between write attempts on a full disk early, when the store is being closed. */
  #endPause: () => void = () => undefined;
  #watch: LogWatch | undefined;
  #isFull = false;

  constructor(options: FileLogStoreOptions) {
    this.#options = parseFileLogStoreOptions(options);
    this.#names = new LogFiles(this.#options.dataDir, this.#options.groupName);
    this.#files = withStorageErrors(this.#options.files);
  }

  get parts(): PartStore | undefined {
    return this.#log?.parts;
  }

  /**
   * Locks the folder and recovers the log. Rejects with a `StoreInUseError` or a `StorageDamagedError`, in which case
   * nothing was changed, or with a `StorageFailedError`.
   *
   * The data of each returned entry is a view into its segment's buffer, so a segment stays in memory as long as any of
   * its entries does.
   */
  async open(): Promise<StoredState> {
    if (this.#dead !== undefined) throw this.#dead;
    if (this.#state !== 'closed')
      throw new StoreInUseError(this.#options.dataDir, undefined, 'this store has already opened it');
    this.#state = 'busy';
    try {
      const stored = await this.#open();
      this.#state = 'open';
      return stored;
    } catch (error) {
      this.#state = 'closed';
      throw error;
    }
  }

  append(batch: PersistBatch): Promise<void> {
    const log = this.#log;
    if (this.#state !== 'open' || log === undefined) {
      return Promise.reject(new Error(`The log store in ${this.#options.dataDir} is not open. Nothing was written.`));
    }
    if (this.#dead !== undefined) return Promise.reject(this.#dead);
    try {
      const plan = advance(log.outline, batch);
      const snapshot = batch.snapshot === undefined ? log.mark.snapshot : snapshotRefOf(batch.snapshot);
      log.mark = { ...log.mark, hardState: log.outline.hardState, snapshot, lastIndex: log.outline.lastIndex };
      const group = this.#groupWithRoom();
      group.add(plan, log.mark);
      this.#flushing ??= this.#flush(log);
      return group.done;
    } catch (error) {
      this.#dead = error as Error;
      return Promise.reject(error);
    }
  }

  async identify(): Promise<number> {
    const log = this.#log;
    invariant(log !== undefined && this.#state === 'open', 'a store must be open when its id is set');
    invariant(isEmptyOutline(log.outline), 'the id of a store must be set before anything is appended');
    const storeId = this.#options.newStoreId();
    log.mark = { ...log.mark, storeId };
    // Close the first segment before it is atomically replaced by one that contains the new store id, because Windows
    // cannot replace an open file.
    await log.writer.close();
    this.#watch?.unfollow();
    log.writer = await LogWriter.begin(this.#writerContext(), log.mark, []);
    await this.#watch?.follow(log.writer.segmentEnd());
    log.note.set(log.writer.position());
    return storeId;
  }

  /**
   * Closes the store and releases the folder. This also works after a failure, which has already rejected all queued
   * batches.
   */
  async close(): Promise<void> {
    const log = this.#log;
    if (this.#state !== 'open' || log === undefined) return;
    this.#state = 'busy';
    this.#endPause();
    await this.#flushing;
    this.#watch?.stop();
    this.#log = undefined;
    try {
      await log.parts.close();
      await log.note.close();
      await log.writer.close();
    } finally {
      await log.lock.release();
      this.#state = 'closed';
    }
  }

  async #open(): Promise<StoredState> {
    const startedAt = performance.now();
    const { dataDir, trace } = this.#options;
    await this.#files.makeFolder(dataDir);
    const lock = await this.#takeLock();
    try {
      const { recovery, replaced } = await this.#recover();
      const { log: recovered, leftovers } = recovery;
      const context = this.#writerContext();
      const mark = recovered?.mark ?? { ...emptyMark, ...(replaced && { storeId: replaced.storeId }) };
      const writer =
        recovered === undefined
          ? await LogWriter.begin(context, mark, leftovers)
          : await LogWriter.resume(context, recovered, leftovers);
      if (replaced !== undefined) await finishSetAside(this.#files, this.#names);
      const note = await AcknowledgedNote.begin(this.#files, this.#names, writer.position(), {
        pause: this.#options.pause,
        onFailure: (error) => void this.#noteFailed(error),
      });
      const { hardState, storeId } = mark;
      const stored = {
        hardState,
        snapshot: recovered?.snapshot,
        entries: recovered?.entries ?? [],
        ...(storeId !== undefined && { storeId }),
      };
      const parts = new PartFiles(this.#files, this.#names, recovered?.parts ?? new Map(), (operation) =>
        this.#whileFilesExist(operation),
      );
      const log: OpenLog = { outline: outlineOf(stored), mark, writer, note, lock, parts };
      this.#log = log;
      this.#isFull = false;
      this.#watch = await LogWatch.begin(
        {
          folder: dataDir,
          neededFiles: () => [...log.writer.paths(), ...parts.paths()],
          onChange: () => this.#reportCondition(),
        },
        writer.segmentEnd(),
      );
      trace({
        kind: 'opened',
        folder: dataDir,
        entries: stored.entries.length,
        snapshotIndex: mark.snapshot?.index ?? 0,
        lastIndex: mark.lastIndex,
        segments: writer.segmentCount(),
        durationMs: performance.now() - startedAt,
      });
      return stored;
    } catch (error) {
      // Report the original error and not a failure to release the lock. A leftover lock is taken over after this
      // process exits.
      await lock.release().catch(() => undefined);
      throw error;
    }
  }

  /**
   * Reads the log from the folder. If the log is damaged and `onDamage` allows it, its files are moved to a subfolder
   * and the result is empty.
   */
  async #recover(): Promise<{ readonly recovery: Recovery; readonly replaced: SetAside | undefined }> {
    let replaced = await readSetAside(this.#files, this.#names);
    if (replaced === undefined) {
      try {
        return { recovery: await recoverLog(this.#files, this.#names, this.#options.partsOf), replaced };
      } catch (damage) {
        const isLost = damage instanceof StorageDamagedError && damage.reason !== 'unknownFormat';
        if (!isLost || this.#options.onDamage === 'refuse') throw damage;
        const { newStoreId, epochMs } = this.#options;
        const about = { storeId: newStoreId(), at: epochMs(), damage };
        replaced = await decideSetAside(this.#files, this.#names, about);
      }
    }
    await moveAside(this.#files, this.#names, replaced);
    this.#options.trace({ kind: 'setAside', ...replaced });
    return { recovery: await recoverLog(this.#files, this.#names), replaced };
  }

  #writerContext(): LogWriterContext {
    return { ...this.#options, files: this.#files, names: this.#names };
  }

  async #takeLock(): Promise<FolderLock> {
    const { dataDir, groupName, files, processes, trace } = this.#options;
    try {
      return await takeFolderLock({
        files,
        processes,
        folder: dataDir,
        name: groupName,
        onTakeover: ({ pid, since }) => trace({ kind: 'lockTakenOver', pid, since }),
      });
    } catch (cause) {
      throw cause instanceof StoreInUseError ? cause : new StorageFailedError('acquire the lock', dataDir, { cause });
    }
  }

  #groupWithRoom(): CommitGroup {
    const last = this.#queue.at(-1);
    if (last !== undefined && last.bytes < this.#options.commitBytesMax) return last;
    const group = new CommitGroup(this.#spareWriter ?? new ByteWriter());
    this.#spareWriter = undefined;
    this.#queue.push(group);
    return group;
  }

  async #flush(log: OpenLog): Promise<void> {
    // An idle store waits for one microtask, so that all batches that the caller appends synchronously share one
    // commit.
    await Promise.resolve();
    for (let group = this.#queue.shift(); group !== undefined; group = this.#queue.shift()) {
      const startedAt = performance.now();
      try {
        await this.#commit(log, group);
      } catch (error) {
        if (isOutOfSpace(error) || this.#isMissing) this.#rejectPending(error as Error, group);
        else this.#fail(error, group);
        break;
      }
      group.resolve();
      log.note.set(log.writer.position());
      this.#options.trace({
        kind: 'committed',
        batches: group.batches,
        bytes: group.bytes,
        durationMs: performance.now() - startedAt,
      });
      if (group.snapshot !== undefined) await this.#dropReplaced(log);
      if (group.writer.buffer.length <= retainedBufferBytesMax) this.#spareWriter = group.writer;
      // Wait for one turn of the event loop between commits, so that the callers that were just acknowledged, and any
      // other ready work, can join the next group. Continuing immediately would produce two half-full groups that
      // alternate, each waiting for the other's sync.
      await turn();
    }
    this.#flushing = undefined;
  }

  /** Writes one group commit. On a full disk, it retries until there is space or the store is closed. */
  async #commit(log: OpenLog, group: CommitGroup): Promise<void> {
    const { trace, pause } = this.#options;
    let fullSince: number | undefined;
    for (let pauseMs = spacePauseMs.first; ; pauseMs = Math.min(pauseMs * 2, spacePauseMs.longest)) {
      try {
        await this.#whileFilesExist(() => log.writer.commit(group));
        break;
      } catch (error) {
        if (!isOutOfSpace(error) || this.#state !== 'open') throw error;
        if (fullSince === undefined) {
          trace({ kind: 'spaceExhausted', error });
          this.#isFull = true;
          this.#reportCondition();
        }
        fullSince ??= performance.now();
        await Promise.race([pause(pauseMs), new Promise<void>((resolve) => (this.#endPause = resolve))]);
      }
    }
    if (this.#watch !== undefined) await this.#watch.follow(log.writer.segmentEnd());
    if (fullSince === undefined) return;
    trace({ kind: 'spaceReturned', waitedMs: performance.now() - fullSince });
    this.#isFull = false;
    this.#reportCondition();
  }

  get #isMissing(): boolean {
    return this.#watch?.isMissing === true;
  }

  #reportCondition(): void {
    this.#options.onCondition(this.#isMissing ? 'missing' : this.#isFull ? 'full' : 'writable');
  }

  /**
   * Runs a write, and resolves once every file of the log exists. A write that fails because files have disappeared
   * rejects only when they are back or the store is closed. The failure would end the process, whose memory may be the
   * last copy.
   */
  async #whileFilesExist(write: () => Promise<void>): Promise<void> {
    const watch = this.#watch;
    if (watch === undefined) return write();
    if (watch.isMissing) await this.#untilFilesExist();
    try {
      // The files are checked while the disk is busy, so that the check adds no latency.
      await Promise.all([write(), watch.checkQuickly()]);
    } catch (error) {
      // A recursive deletion may have removed the temporary file of this write before any file of the log.
      if (systemCodeOf(error) === 'ENOENT') await this.#options.pause(missingPauseMs);
      await watch.check();
      await this.#untilFilesExist();
      throw error;
    }
    if (watch.isMissing) await this.#untilFilesExist();
  }

  /** @throws StorageFailedError if the store is closed first. */
  async #untilFilesExist(): Promise<void> {
    while (this.#isMissing) {
      if (this.#state !== 'open')
        throw new StorageFailedError('write the log', this.#options.dataDir, {
          cause: 'its files were deleted, moved or replaced',
          advice: 'The log store has been closed.',
        });
      await this.#options.pause(missingPauseMs);
    }
  }

  /** `AcknowledgedNote` may lag behind the log, so neither a full disk nor a deleted folder is a failure. */
  async #noteFailed(error: unknown): Promise<void> {
    if (isOutOfSpace(error)) return;
    await this.#watch?.check();
    if (!this.#isMissing) this.#fail(error);
  }

  async #dropReplaced({ writer }: OpenLog): Promise<void> {
    try {
      await writer.dropReplaced();
    } catch (error) {
      // Ignore a full disk, on which even a delete can fail. The obsolete files are then removed at the next start.
      if (!isOutOfSpace(error)) this.#fail(error);
    }
  }

  /** Rejects all pending appends. Unlike `#fail`, this does not mark the store as permanently failed. */
  #rejectPending(error: Error, group?: CommitGroup): void {
    const rejected = group === undefined ? this.#queue : [group, ...this.#queue];
    this.#queue = [];
    for (const each of rejected) each.reject(error);
  }

  #fail(cause: unknown, group?: CommitGroup): void {
    const isFirst = this.#dead === undefined;
    const error =
      cause instanceof StorageFailedError
        ? cause
        : new StorageFailedError('write the log', this.#options.dataDir, { cause });
    this.#dead ??= error;
    this.#rejectPending(error, group);
    if (!isFirst) return;
    this.#options.trace({ kind: 'failed', error });
    this.#options.onFailure(error);
  }
}

function turn(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
