import { randomInt } from 'node:crypto';
import { invariant } from '@quorumkit/raft/internal';
import type { Snapshot } from '@quorumkit/raft';
import type { CommitGroup } from './commit-group.js';
import { isOutOfSpace } from './errors.js';
import { writeFully } from './file-ops.js';
import type { FileOps, WritableFile } from './file-ops.js';
import type { Acknowledged } from './format/acknowledged.js';
import { encodeSegmentHeader } from './format/segment-header.js';
import type { LogMark } from './format/segment-header.js';
import { isSameSnapshot, snapshotRefOf } from './format/snapshot-ref.js';
import type { SnapshotRef } from './format/snapshot-ref.js';
import { LogFiles } from './log-files.js';
import type { SegmentEnd } from './log-watch.js';
import type { RecoveredLog } from './recovery/recover-log.js';
import { removeIfThere, replaceFileAgain } from './replace-file.js';
import type { StoreTrace } from './store-trace.js';

export interface LogWriterContext {
  readonly files: FileOps;
  readonly names: LogFiles;
  readonly segmentBytesMax: number;
  readonly claimBytes: number;
  readonly trace: (event: StoreTrace) => void;
}

interface ActiveSegment {
  readonly path: string;
  readonly file: WritableFile;
  readonly salt: number;
  readonly headerEnd: number;
  /** The offset in the segment file at which the next group commit is written. */
  end: number;
  /** The end of the preallocated space. The file contains zeros from `end` to this offset. */
  claimed: number;
}

interface SegmentSpan {
  readonly number: number;
  /** The index of the last entry in this segment or an older one. */
  lastIndex: number;
}

const offsetMax = 0xffff_ffff;
const saltMax = 2 ** 32;

/**
 * Writes group commits to the log's segment files, one at a time and each as one checksummed frame.
 *
 * After a rejection, the writer must not be used again. The exception is an error for which `isOutOfSpace` is true,
 * after which the *same* group may be committed again. Any bytes from the failed attempt lie after the end of the log,
 * where the next attempt overwrites them or recovery truncates them.
 */
export class LogWriter {
  readonly #context: LogWriterContext;
  /** The segments from oldest to newest. The last one is the active segment. */
  readonly #segments: SegmentSpan[];
  #active: ActiveSegment;
  #mark: LogMark;
  #replacedSnapshot: SnapshotRef | undefined;
  /**
   * The last snapshot whose file was written. If its group commit must be retried on a full disk, the file does not
   * need to be written again.
   */
  #placedSnapshot: SnapshotRef | undefined;
  #zeros = Buffer.alloc(0);
  #closed: Promise<void> | undefined;

  private constructor(context: LogWriterContext, segments: SegmentSpan[], active: ActiveSegment, mark: LogMark) {
    this.#context = context;
    this.#segments = segments;
    this.#active = active;
    this.#mark = mark;
  }

  /** Creates a new log in a folder that has none. */
  static async begin(context: LogWriterContext, mark: LogMark, leftovers: readonly string[]): Promise<LogWriter> {
    await removeFiles(context, leftovers);
    const active = await startSegment(context, { number: 1, previousEnd: 0, mark });
    return new LogWriter(context, [{ number: 1, lastIndex: mark.lastIndex }], active, mark);
  }

  /**
   * Reopens a recovered log for writing. This method first makes the log durable, because the recovered data may exist
   * only in the page cache.
   */
  static async resume(
    context: LogWriterContext,
    recovered: RecoveredLog,
    leftovers: readonly string[],
  ): Promise<LogWriter> {
    const { files, names } = context;
    const { tail } = recovered;
    const segments = recovered.segments.map((segment) => ({ ...segment }));
    const last = segments.at(-1);
    invariant(last !== undefined, 'a recovered log has at least one segment');
    const path = names.segment(last.number);
    const file = await files.open(path, { writesThrough: true });
    if (tail.tornBytes > 0) {
      context.trace({ kind: 'tornTailCut', path, offset: tail.end, bytes: tail.tornBytes });
      await file.truncate(tail.end);
    }
    // Rewrite the last frame before syncing it. If the previous process died because this frame's fsync failed, the
    // kernel has marked its pages as clean, and a sync alone would report success for bytes that never reached the
    // disk.
    if (tail.lastFrame !== undefined) await writeFully(file, tail.lastFrame.bytes, tail.lastFrame.offset);
    await file.syncData();
    await files.syncFolder(names.folder);
    await removeFiles(context, leftovers);
    const claimed = tail.tornBytes > 0 ? tail.end : tail.fileBytes;
    const active = { path, file, salt: tail.salt, headerEnd: tail.headerEnd, end: tail.end, claimed };
    return new LogWriter(context, segments, active, recovered.mark);
  }

  /** Returns the position up to which the log is durable. */
  position(): Acknowledged {
    return { segment: this.#activeSpan().number, offset: this.#active.end };
  }

  segmentEnd(): SegmentEnd {
    return { path: this.#active.path, bytes: this.#active.claimed };
  }

  /** Returns the paths of the segments and the snapshot that the log consists of. */
  paths(): readonly string[] {
    const { names } = this.#context;
    const { snapshot } = this.#mark;
    const segments = this.#segments.map(({ number }) => names.segment(number));
    return snapshot === undefined ? segments : [...segments, names.snapshot(snapshot)];
  }

  segmentCount(): number {
    return this.#segments.length;
  }

  /** Writes one group commit, and resolves when its batches are durable. */
  async commit(group: CommitGroup): Promise<void> {
    if (group.snapshot !== undefined) await this.#writeSnapshot(group.snapshot);
    // A snapshot starts a new segment, so that as many older segments as possible contain only entries that the
    // snapshot replaces.
    const isFull = this.#active.end + group.bytes > this.#context.segmentBytesMax;
    if ((isFull || group.snapshot !== undefined) && this.#active.end > this.#active.headerEnd) await this.#rotate();

    const active = this.#active;
    const end = active.end + group.bytes;
    invariant(
      end <= offsetMax,
      `a segment must end below 4 GiB, but this batch of ${group.bytes} bytes would end at ${end}`,
    );
    await writeFully(active.file, group.frame({ offset: active.end, salt: active.salt }), active.end);
    if (end > active.claimed) await this.#claim(end);
    if (active.file.writesThrough !== true) await active.file.syncData();
    active.end = end;
    if (group.snapshot !== undefined) this.#replacedSnapshot = this.#mark.snapshot;
    this.#mark = group.mark;
    this.#activeSpan().lastIndex = group.mark.lastIndex;
  }

  /**
   * Deletes the segments and the snapshot that the newest snapshot has replaced. Call it only after that snapshot is
   * durable.
   */
  async dropReplaced(): Promise<void> {
    const { names } = this.#context;
    const replaced = this.#replacedSnapshot;
    this.#replacedSnapshot = undefined;
    const paths: string[] = [];
    for (let oldest = this.#segments[0]; oldest !== undefined && this.#isReplaced(oldest); oldest = this.#segments[0]) {
      paths.push(names.segment(oldest.number));
      this.#segments.shift();
    }
    if (replaced !== undefined && !isSameSnapshot(replaced, this.#mark.snapshot)) paths.push(names.snapshot(replaced));
    await removeFiles(this.#context, paths);
  }

  /** Idempotent: a second close of the descriptor could close another file that has reused its number. */
  close(): Promise<void> {
    return (this.#closed ??= this.#active.file.close());
  }

  #isReplaced({ lastIndex }: SegmentSpan): boolean {
    return this.#segments.length > 1 && lastIndex <= (this.#mark.snapshot?.index ?? 0);
  }

  #activeSpan(): SegmentSpan {
    const span = this.#segments.at(-1);
    invariant(span !== undefined, 'a writer always has an active segment');
    return span;
  }

  async #writeSnapshot(snapshot: Snapshot): Promise<void> {
    const { files, names } = this.#context;
    const ref = snapshotRefOf(snapshot);
    if (isSameSnapshot(ref, this.#placedSnapshot)) return;
    const path = names.snapshot(ref);
    await replaceFileAgain(files, path, snapshot.data, LogFiles.temporary(path));
    this.#placedSnapshot = ref;
  }

  async #rotate(): Promise<void> {
    const number = this.#activeSpan().number + 1;
    const next = await startSegment(this.#context, { number, previousEnd: this.#active.end, mark: this.#mark });
    const old = this.#active;
    this.#active = next;
    this.#segments.push({ number, lastIndex: this.#mark.lastIndex });
    await old.file.close();
  }

  async #claim(end: number): Promise<void> {
    const { segmentBytesMax, claimBytes } = this.#context;
    const claimed = Math.max(end, Math.min(end + claimBytes, segmentBytesMax));
    if (this.#zeros.length < claimed - end) this.#zeros = Buffer.alloc(claimBytes);
    this.#active.claimed = end;
    if (claimed === end) return;
    try {
      await writeFully(this.#active.file, this.#zeros.subarray(0, claimed - end), end);
      this.#active.claimed = claimed;
    } catch (error) {
      // The frame itself has been written. Preallocation only makes later commits cheaper, so a full disk is not an
      // error here.
      if (!isOutOfSpace(error)) throw error;
    }
  }
}

async function removeFiles({ files, trace }: LogWriterContext, paths: readonly string[]): Promise<void> {
  for (const path of paths) await removeIfThere(files, path);
  if (paths.length > 0) trace({ kind: 'filesRemoved', paths });
}

/**
 * Creates a segment file. The file has a temporary name until it is synced, so a segment with its final name always has
 * an intact header. An invalid header therefore indicates damage, and never an interrupted write.
 */
async function startSegment(
  { files, names, claimBytes, segmentBytesMax, trace }: LogWriterContext,
  from: { readonly number: number; readonly previousEnd: number; readonly mark: LogMark },
): Promise<ActiveSegment> {
  const salt = randomInt(saltMax);
  const header = encodeSegmentHeader({
    format: 1,
    segment: from.number,
    salt,
    previousEnd: from.previousEnd,
    mark: from.mark,
  });
  const claimed = Math.max(header.length, Math.min(header.length + claimBytes, segmentBytesMax));
  const path = names.segment(from.number);
  await replaceFileAgain(files, path, Buffer.concat([header], claimed), LogFiles.temporary(path));
  trace({ kind: 'segmentStarted', path });
  const file = await files.open(path, { writesThrough: true });
  return { path, file, salt, headerEnd: header.length, end: header.length, claimed };
}
