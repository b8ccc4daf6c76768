import { crc32 } from 'node:zlib';

/**
 * The size of a frame's header. A frame stores one group commit in a segment file, and consists of the header followed
 * by records (see record.ts). Numbers are little-endian.
 *
 * | bytes | content |
 * | --- | --- |
 * | 0–3 | magic `QKF1` |
 * | 4–7 | length of the records |
 * | 8–11 | offset of this frame in its file |
 * | 12–15 | CRC-32 of the segment's salt, bytes 0–11 and the records |
 *
 * The checksum covers the salt and the offset, so a frame is valid only at its own position in its own file. Neither
 * bytes from another segment nor a frame that a user embedded in an entry's data can be mistaken for a valid frame.
 *
 * Any bytes outside the frames are zeros from preallocation.
 */
export const frameHeaderBytes = 16;

const magic = 0x31464b51;
const magicBytes = Buffer.from('QKF1', 'latin1');

/** Fills in the header of a frame whose records start at `frameHeaderBytes`. */
export function sealFrame(frame: Buffer, place: { readonly offset: number; readonly salt: number }): void {
  frame.writeUInt32LE(magic, 0);
  frame.writeUInt32LE(frame.length - frameHeaderBytes, 4);
  frame.writeUInt32LE(place.offset, 8);
  frame.writeUInt32LE(checksumOf(frame, place.salt), 12);
}

/** Returns the end offset of the frame at `offset`, or undefined if no valid frame starts there. */
export function frameEndAt(file: Buffer, offset: number, salt: number): number | undefined {
  if (offset + frameHeaderBytes > file.length || file.readUInt32LE(offset) !== magic) return undefined;
  const end = offset + frameHeaderBytes + file.readUInt32LE(offset + 4);
  if (end > file.length || file.readUInt32LE(offset + 8) !== offset) return undefined;
  const isIntact = file.readUInt32LE(offset + 12) === checksumOf(file.subarray(offset, end), salt);
  return isIntact ? end : undefined;
}

/** Returns the offset of the first valid frame that starts at or after `from`. */
export function findFrame(file: Buffer, from: number, salt: number): number | undefined {
  for (let at = file.indexOf(magicBytes, from); at !== -1; at = file.indexOf(magicBytes, at + 1)) {
    if (frameEndAt(file, at, salt) !== undefined) return at;
  }
  return undefined;
}

export interface SegmentScan {
  /** The byte ranges of the valid frames, in file order. `end` is exclusive. */
  readonly frames: readonly (readonly [offset: number, end: number])[];
  /** The offset at which the valid frames end. */
  readonly end: number;
  readonly rest:
    /** The valid frames are followed by nothing, or only by zeros. */
    | { readonly kind: 'clean' }
    /** Invalid bytes follow, with no valid frame after them. The cause is either an interrupted write or damage. */
    | { readonly kind: 'torn'; readonly bytes: number }
    /** Invalid bytes precede a valid frame. An interrupted write cannot cause this, so the file is corrupted. */
    | { readonly kind: 'broken'; readonly nextFrame: number };
}

export function scanFrames(file: Buffer, start: number, salt: number): SegmentScan {
  const frames: [number, number][] = [];
  let offset = start;
  for (let end = frameEndAt(file, offset, salt); end !== undefined; end = frameEndAt(file, offset, salt)) {
    frames.push([offset, end]);
    offset = end;
  }
  const used = usedBytes(file, offset);
  if (used === offset) return { frames, end: offset, rest: { kind: 'clean' } };
  const nextFrame = findFrame(file, offset, salt);
  if (nextFrame !== undefined) return { frames, end: offset, rest: { kind: 'broken', nextFrame } };
  return { frames, end: offset, rest: { kind: 'torn', bytes: used - offset } };
}

/** Returns the offset at which the file's trailing zeros begin, but at least `from`. */
function usedBytes(file: Buffer, from: number): number {
  let end = file.length;
  while (end - zeros.length >= from && file.compare(zeros, 0, zeros.length, end - zeros.length, end) === 0)
    end -= zeros.length;
  while (end > from && file[end - 1] === 0) end -= 1;
  return end;
}

const zeros = Buffer.alloc(4096);

function checksumOf(frame: Buffer, salt: number): number {
  const header = crc32(frame.subarray(0, 12), salt);
  return crc32(frame.subarray(frameHeaderBytes), header);
}
