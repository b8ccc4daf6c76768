import type { SnapshotParts } from '@quorumkit/leader';

/**
 * A chunk of the order ledger's data in a snapshot: either the name under which it is stored outside the snapshot (see
 * `SnapshotParts`), or its bytes in Base64.
 */
export type StoredBlock = { readonly part: string } | { readonly base64: string };

export interface BlockBytes {
  readonly bytes: Buffer;
  /** True if this chunk of ledger data will never change again. `bytes` is then the same object every time. */
  readonly isFinal: boolean;
}

/**
 * Encodes a chunk of ledger data for a snapshot. If the chunk will never change and `parts` is available, it is written
 * once, outside the snapshot, and referred to by name. Any other chunk is stored inline as Base64.
 */
export function storeBlock({ bytes, isFinal }: BlockBytes, parts: SnapshotParts | undefined): StoredBlock {
  return isFinal && parts !== undefined ? { part: parts.keep(bytes) } : { base64: bytes.toString('base64') };
}

export function loadBlock(stored: StoredBlock, parts: SnapshotParts | undefined): Buffer {
  if ('base64' in stored) return Buffer.from(stored.base64, 'base64');
  if (parts === undefined) throw new RangeError(`part ${stored.part} of the snapshot is missing`);
  const bytes = parts.read(stored.part);
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
