import { invariant, unreachable } from '@quorumkit/raft/internal';
import type { Entry, Snapshot } from '@quorumkit/raft';
import type { Parts } from '../part-store.js';
import { StorageDamagedError } from '../errors.js';
import type { FileOps } from '../file-ops.js';
import { readAcknowledged } from '../format/acknowledged.js';
import type { Acknowledged } from '../format/acknowledged.js';
import { frameHeaderBytes, scanFrames } from '../format/frame.js';
import type { SegmentScan } from '../format/frame.js';
import { readRecords, ReplayError } from '../format/record.js';
import { readSegmentHeader } from '../format/segment-header.js';
import type { LogMark, SegmentHeader } from '../format/segment-header.js';
import { isSnapshotData } from '../format/snapshot-ref.js';
import type { SnapshotRef } from '../format/snapshot-ref.js';
import type { LogFiles } from '../log-files.js';
import { readParts } from '../part-files.js';
import { LogReplay } from './log-replay.js';

/** The log that was read from a data folder, with the information that is needed to resume writing it. */
export interface RecoveredLog {
  readonly mark: LogMark;
  readonly snapshot: Snapshot | undefined;
  /** The separately stored byte arrays that the snapshot refers to. See `SnapshotParts`. */
  readonly parts: Parts;
  readonly entries: readonly Entry[];
  /** The contiguous segments from oldest to newest. Writing continues in the last one. */
  readonly segments: readonly RecoveredSegment[];
  readonly tail: RecoveredTail;
}

export interface Recovery {
  /** The recovered log, or undefined if the folder has no log yet. */
  readonly log: RecoveredLog | undefined;
  /**
   * The paths of obsolete files: temporary files, and snapshots and segments that were replaced. They must be removed
   * only after the log has been synced, because the data that makes them obsolete may exist only in the page cache.
   */
  readonly leftovers: readonly string[];
}

export interface RecoveredSegment {
  readonly number: number;
  /** The index of the last entry in this segment or an older one. */
  readonly lastIndex: number;
}

export interface RecoveredTail {
  readonly salt: number;
  readonly headerEnd: number;
  /** The offset and bytes of the last frame, or undefined if the segment has no frames. */
  readonly lastFrame: { readonly offset: number; readonly bytes: Buffer } | undefined;
  /** The byte offset in the segment file at which the intact records end. */
  readonly end: number;
  readonly fileBytes: number;
  /** The number of bytes after `end` that remain from a write that a crash interrupted. They must be truncated. */
  readonly tornBytes: number;
}

/**
 * Reads the log from a data folder without modifying the folder.
 *
 * If the folder's contents show that acknowledged data is missing, this function rejects with a `StorageDamagedError`
 * instead of returning a shorter log.
 *
 * One case cannot be detected. The `AcknowledgedNote` is not synced, so a power failure may lose its latest position.
 * Corruption in the very last frame then looks like an interrupted write, and the frame is truncated.
 */
export async function recoverLog(
  files: FileOps,
  names: LogFiles,
  partsOf: (data: Uint8Array) => readonly string[] = () => [],
): Promise<Recovery> {
  const listed = await files.list(names.folder);
  const acknowledged = await readNote(files, names, listed);
  const numbers = listed.map((name) => names.segmentNumber(name)).filter((number) => number !== undefined);
  numbers.sort((a, b) => a - b);
  if (numbers.length === 0) {
    if (acknowledged === undefined) return { log: undefined, leftovers: leftoversAmong(listed, names, new Set()) };
    throw new StorageDamagedError(
      'missing',
      names.segment(acknowledged.segment),
      0,
      'the log was acknowledged up to this point, but all of its segments are missing',
    );
  }

  const kept = afterLastGap(numbers);
  const replayed = await replaySegments(files, names, kept, acknowledged);
  const { mark, entries } = wrap(names.segment(kept[0]!), 0, () => replayed.replay.finish());
  const snapshot = await loadSnapshot(files, names, listed, mark.snapshot);
  const parts = await readParts(files, names, snapshot === undefined ? [] : partsOf(snapshot.data));
  const through = mark.snapshot?.index ?? 0;
  const firstNeeded = replayed.segments.findIndex(({ lastIndex }, at) => lastIndex > through || at === kept.length - 1);
  const segments = replayed.segments.slice(firstNeeded);
  const needed = new Set([
    ...segments.map(({ number }) => names.segment(number)),
    ...(mark.snapshot === undefined ? [] : [names.snapshot(mark.snapshot)]),
    ...[...parts.keys()].map((name) => names.part(name)),
  ]);
  const log = { mark, snapshot, parts, entries, segments, tail: replayed.tail };
  return { log, leftovers: leftoversAmong(listed, names, needed) };
}

function leftoversAmong(listed: readonly string[], names: LogFiles, needed: ReadonlySet<string>): string[] {
  return listed
    .filter((name) => names.isLogFile(name) && names.path(name) !== names.acknowledged())
    .map((name) => names.path(name))
    .filter((path) => !needed.has(path));
}

/**
 * Returns the segment numbers after the last gap. A crash can interrupt the deletion of old segments at any point, so
 * the segments before a gap are those that were about to be deleted.
 */
function afterLastGap(numbers: readonly number[]): readonly number[] {
  const gap = numbers.findLastIndex((number, at) => at > 0 && numbers[at - 1] !== number - 1);
  return numbers.slice(Math.max(0, gap));
}

async function readNote(files: FileOps, names: LogFiles, listed: readonly string[]): Promise<Acknowledged | undefined> {
  const path = names.acknowledged();
  return listed.some((name) => names.path(name) === path) ? readAcknowledged(await files.read(path)) : undefined;
}

interface Replayed {
  readonly replay: LogReplay;
  readonly segments: readonly RecoveredSegment[];
  readonly tail: RecoveredTail;
}

async function replaySegments(
  files: FileOps,
  names: LogFiles,
  numbers: readonly number[],
  acknowledged: Acknowledged | undefined,
): Promise<Replayed> {
  const segments: RecoveredSegment[] = [];
  let replay: LogReplay | undefined;
  let previous: { readonly path: string; readonly end: number } | undefined;
  let tail: RecoveredTail | undefined;
  for (const number of numbers) {
    const path = names.segment(number);
    const file = await files.read(path);
    const { header, end: headerEnd } = intactHeader(path, file, number);
    if (previous !== undefined && header.previousEnd !== previous.end) {
      throw new StorageDamagedError(
        'missing',
        previous.path,
        previous.end,
        `it was ${header.previousEnd} bytes long when the next segment was started`,
      );
    }
    const scan = scanFrames(file, headerEnd, header.salt);
    checkScan(path, scan, { isLast: number === numbers.at(-1), number, acknowledged });
    const log = (replay ??= new LogReplay(header.mark));
    wrap(path, 0, () => log.checkMark(header.mark));
    for (const [offset, end] of scan.frames) {
      wrap(path, offset, () => readRecords(file, offset + frameHeaderBytes, end, log));
    }
    segments.push({ number, lastIndex: log.mark().lastIndex });
    previous = { path, end: scan.end };
    tail = tailOf(file, scan, header, headerEnd);
  }
  checkNothingMissing(names, numbers, previous, acknowledged);
  invariant(replay !== undefined && tail !== undefined, 'a log that has segments has a last one');
  return { replay, segments, tail };
}

function intactHeader(path: string, file: Buffer, number: number): { header: SegmentHeader; end: number } {
  const reading = readSegmentHeader(file);
  switch (reading.kind) {
    case 'damaged':
      throw new StorageDamagedError('checksum', path, 0, 'the header of this segment differs from what was written');
    case 'unknownFormat':
      throw new StorageDamagedError(
        'unknownFormat',
        path,
        0,
        `it has format ${String(reading.format)}, but this version can only read format 1. Use the version that wrote it`,
      );
    case 'intact':
      if (reading.header.segment === number) return reading;
      throw new StorageDamagedError(
        'contradiction',
        path,
        0,
        `it contains segment ${reading.header.segment} but is named as segment ${number}`,
      );
    default:
      return unreachable(reading);
  }
}

/**
 * Throws if a log segment file is corrupt. An incomplete last write (frame) of the log is not corruption unless it was
 * acknowledged: a crash interrupted that write, and it is truncated later.
 */
function checkScan(
  path: string,
  scan: SegmentScan,
  place: { readonly isLast: boolean; readonly number: number; readonly acknowledged: Acknowledged | undefined },
): void {
  const { rest, end } = scan;
  if (rest.kind === 'clean') return;
  if (rest.kind === 'broken') {
    throw new StorageDamagedError(
      'checksum',
      path,
      end,
      `the data at this offset is not a valid frame, but a valid frame follows at offset ${rest.nextFrame}`,
    );
  }
  if (!place.isLast) {
    throw new StorageDamagedError(
      'checksum',
      path,
      end,
      'the data at this offset is not a valid frame, but a later segment was started after it',
    );
  }
  const { acknowledged } = place;
  if (acknowledged !== undefined && acknowledged.segment === place.number && acknowledged.offset > end) {
    throw new StorageDamagedError(
      'checksum',
      path,
      end,
      `the data at this offset is not a valid frame, but everything before offset ${acknowledged.offset} was acknowledged`,
    );
  }
}

function checkNothingMissing(
  names: LogFiles,
  numbers: readonly number[],
  last: { readonly path: string; readonly end: number } | undefined,
  acknowledged: Acknowledged | undefined,
): void {
  const lastNumber = numbers.at(-1);
  if (acknowledged === undefined || last === undefined || lastNumber === undefined) return;
  if (acknowledged.segment > lastNumber) {
    throw new StorageDamagedError(
      'missing',
      names.segment(acknowledged.segment),
      0,
      'this segment was acknowledged but is missing',
    );
  }
  if (acknowledged.segment === lastNumber && acknowledged.offset > last.end) {
    throw new StorageDamagedError(
      'missing',
      last.path,
      last.end,
      `the segment ends here, but it was acknowledged up to offset ${acknowledged.offset}`,
    );
  }
}

function tailOf(file: Buffer, scan: SegmentScan, header: SegmentHeader, headerEnd: number): RecoveredTail {
  const last = scan.frames.at(-1);
  return {
    salt: header.salt,
    headerEnd,
    lastFrame: last && { offset: last[0], bytes: file.subarray(last[0], last[1]) },
    end: scan.end,
    fileBytes: file.length,
    tornBytes: scan.rest.kind === 'torn' ? scan.rest.bytes : 0,
  };
}

async function loadSnapshot(
  files: FileOps,
  names: LogFiles,
  listed: readonly string[],
  ref: SnapshotRef | undefined,
): Promise<Snapshot | undefined> {
  if (ref === undefined) return undefined;
  const path = names.snapshot(ref);
  if (!listed.some((name) => names.path(name) === path)) {
    throw new StorageDamagedError(
      'missing',
      path,
      0,
      `this snapshot replaced the log before index ${ref.index} but is missing`,
    );
  }
  const data = await files.read(path);
  if (!isSnapshotData(data, ref)) {
    throw new StorageDamagedError(
      'checksum',
      path,
      0,
      `this snapshot differs from the ${ref.bytes} bytes that were written`,
    );
  }
  const { index, term, configuration } = ref;
  return { index, term, data, ...(configuration && { configuration }) };
}

function wrap<T>(path: string, offset: number, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    if (cause instanceof ReplayError)
      throw new StorageDamagedError(cause.reason, path, offset, cause.message, { cause });
    if (cause instanceof RangeError) {
      throw new StorageDamagedError('contradiction', path, offset, 'a record extends beyond the end of its file', {
        cause,
      });
    }
    throw cause;
  }
}
