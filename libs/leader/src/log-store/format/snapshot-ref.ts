import { crc32 } from 'node:zlib';
import type { Configuration, LogIndex, Snapshot, Term } from '@quorumkit/raft';

/** Identifies a snapshot, and contains the size and checksum with which its data can be verified. */
export interface SnapshotRef {
  readonly index: LogIndex;
  readonly term: Term;
  readonly bytes: number;
  /** The CRC-32 of the snapshot's data. */
  readonly checksum: number;
  /**
   * The group's members at `index`, if the log has ever changed them. They are determined by the index and term, and
   * are not part of the snapshot's data.
   */
  readonly configuration?: Configuration;
}

export function snapshotRefOf({ index, term, data, configuration }: Snapshot): SnapshotRef {
  return { index, term, bytes: data.byteLength, checksum: crc32(data), ...(configuration && { configuration }) };
}

export function isSnapshotData(data: Uint8Array, ref: SnapshotRef): boolean {
  return data.byteLength === ref.bytes && crc32(data) === ref.checksum;
}

export function isSameSnapshot(one: SnapshotRef | undefined, other: SnapshotRef | undefined): boolean {
  return one?.index === other?.index && one?.term === other?.term && one?.checksum === other?.checksum;
}
