import type { SnapshotParts } from '@quorumkit/leader';

/**
 * A block of the ledger in a snapshot: either the name of a separately stored snapshot part, or the block's bytes in
 * Base64.
 */
export type StoredBlock = { readonly part: string } | { readonly base64: string };

export interface BlockBytes {
  readonly bytes: Buffer;
  /** True if the block will never change again. In that case, `bytes` is the same object every time. */
  readonly isFinal: boolean;
}

/**
 * Stores a final block as a snapshot part, which is written only once, if `parts` is available. Any other block is
 * stored inline as Base64.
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
