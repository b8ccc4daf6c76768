import type { Snapshot } from '../entry.js';
import { crc32 } from './crc32.js';

/** A snapshot that is being sent to one follower. Taking a newer snapshot does not interrupt the transfer. */
export interface OutgoingSnapshot {
  readonly snapshot: Snapshot;
  readonly checksum: number;
  /** The offset of the first byte that the follower still needs. */
  offset: number;
}

/** Caches the checksum of each complete snapshot, so that it is computed only once for all followers. */
const checksums = new WeakMap<Snapshot, number>();

export function outgoing(snapshot: Snapshot): OutgoingSnapshot {
  const checksum = checksums.getOrInsertComputed(snapshot, ({ data }) => crc32(data));
  return { snapshot, checksum, offset: 0 };
}
