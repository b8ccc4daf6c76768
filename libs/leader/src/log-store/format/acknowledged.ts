import { crc32 } from 'node:zlib';

/**
 * The position up to which the log was acknowledged. Everything before it was synced and reported to the caller as
 * durable.
 */
export interface Acknowledged {
  readonly segment: number;
  readonly offset: number;
}

export const acknowledgedBytes = 16;

export function encodeAcknowledged({ segment, offset }: Acknowledged): Buffer {
  const bytes = Buffer.alloc(acknowledgedBytes);
  bytes.write('QKA1', 0, 'latin1');
  bytes.writeUInt32LE(segment, 4);
  bytes.writeUInt32LE(offset, 8);
  bytes.writeUInt32LE(crc32(bytes.subarray(0, 12)), 12);
  return bytes;
}

/**
 * Decodes the position up to which the log is known to be durable. Returns undefined if the bytes are corrupted. The
 * position is then unknown, as it is for a new log.
 */
export function readAcknowledged(bytes: Buffer): Acknowledged | undefined {
  if (bytes.length !== acknowledgedBytes || bytes.toString('latin1', 0, 4) !== 'QKA1') return undefined;
  if (bytes.readUInt32LE(12) !== crc32(bytes.subarray(0, 12))) return undefined;
  return { segment: bytes.readUInt32LE(4), offset: bytes.readUInt32LE(8) };
}
