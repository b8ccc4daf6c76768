import { crc32 } from 'node:zlib';
import type { HardState } from '@quorumkit/raft';
import { parseJson } from '../../primitives/parse-json.js';
import type { SnapshotRef } from './snapshot-ref.js';

/** A summary of the log up to some position, such as its last index. It does not include the entries themselves. */
export interface LogMark {
  readonly hardState: HardState;
  readonly snapshot: SnapshotRef | undefined;
  /** The index of the last entry, or of the snapshot if no entry follows it. */
  readonly lastIndex: number;
  /**
   * The id that distinguishes this log from earlier logs that the member has lost (`StoredState.storeId`). It is absent
   * for a member's first log.
   */
  readonly storeId?: number;
}

/**
 * The header at the start of a segment file. `mark` summarizes all earlier segments, so that they can be deleted once a
 * snapshot has replaced their entries. `previousEnd` lets recovery verify that the previous segment is complete.
 */
export interface SegmentHeader {
  readonly format: 1;
  readonly segment: number;
  /** A random value that seeds the frame checksums, so that frames are valid only in this file. */
  readonly salt: number;
  /** The offset at which the frames of the previous segment end, or 0 in segment 1. */
  readonly previousEnd: number;
  readonly mark: LogMark;
}

const magic = Buffer.from('QKLOG\n', 'latin1');
const fixedBytes = magic.length + 8;
const headerBytesMax = 65_536;

/**
 * Encodes the magic bytes, the length and CRC-32 of the JSON text, and then the header as JSON. The text format lets an
 * operator identify a file with `head -n 2`.
 */
export function encodeSegmentHeader(header: SegmentHeader): Buffer {
  const text = Buffer.from(`${JSON.stringify(header)}\n`, 'utf8');
  const bytes = Buffer.alloc(fixedBytes + text.length);
  magic.copy(bytes, 0);
  bytes.writeUInt32LE(text.length, magic.length);
  bytes.writeUInt32LE(crc32(text), magic.length + 4);
  text.copy(bytes, fixedBytes);
  return bytes;
}

export type HeaderReading =
  | { readonly kind: 'intact'; readonly header: SegmentHeader; readonly end: number }
  | { readonly kind: 'damaged' }
  | { readonly kind: 'unknownFormat'; readonly format: unknown };

export function readSegmentHeader(file: Buffer): HeaderReading {
  if (file.length < fixedBytes || !file.subarray(0, magic.length).equals(magic)) return { kind: 'damaged' };
  const length = file.readUInt32LE(magic.length);
  const end = fixedBytes + length;
  if (length > headerBytesMax || end > file.length) return { kind: 'damaged' };
  const text = file.subarray(fixedBytes, end);
  if (crc32(text) !== file.readUInt32LE(magic.length + 4)) return { kind: 'damaged' };
  // A matching checksum is not enough: a zeroed length and checksum also match, because the CRC-32 of nothing is 0.
  const header = parseJson(text.toString('utf8')) as SegmentHeader | null | undefined;
  if (!header) return { kind: 'damaged' };
  // Some version of this package wrote the text, so only the format version needs checking.
  return header.format === 1 ? { kind: 'intact', header, end } : { kind: 'unknownFormat', format: header.format };
}
