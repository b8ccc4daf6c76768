import type { SnapshotParts } from '@quorumkit/leader';
import type { WithEveryField } from '../../upgrade/snapshot-fields.js';
import { invariant } from './invariant.js';
import type { KeyContents } from './key-memory.js';
import type { OpenIntent } from './legacy/open-intents.js';
import type { PlacedContents } from './placed-orders.js';
import { type BlockBytes, loadBlock, storeBlock, type StoredBlock } from './stored-block.js';

/** The order ledger's state. `Block` is the type of its binary data blocks, either in memory or in a snapshot. */
export interface LedgerContents<Block> {
  readonly lastIndex: number;
  readonly soldDigest: string;
  readonly hash: string;
  /** Undefined until a `sales` entry is applied. */
  readonly salesThrough: number | undefined;
  readonly orders: PlacedContents<Block>;
  readonly keys: KeyContents<Block>;
  readonly open: readonly OpenIntent[];
}

/** The fields that the first snapshot format stores in the same way as the current one. */
export type CommonContents = Omit<LedgerContents<never>, 'salesThrough' | 'orders' | 'keys'>;

type StoredLedger = LedgerContents<StoredBlock> & { readonly version: 3 };

/** Encodes the order ledger as JSON. If `parts` is given, full data blocks go there instead of into the JSON. */
export function encodeSnapshot(contents: LedgerContents<BlockBytes>, parts?: SnapshotParts): unknown {
  const stored: StoredLedger = { version: 3, ...withBlocks(contents, (block) => storeBlock(block, parts)) };
  return stored;
}

/** Decodes a snapshot in the current format. Versions 1 and 2 are for `decodeFirstFormat`. */
export function decodeSnapshot(snapshot: unknown, parts?: SnapshotParts): LedgerContents<Buffer> {
  const { version } = snapshot as { readonly version?: unknown };
  invariant(
    version === 3,
    `a snapshot of the order ledger must have version 1 to 3; version ${String(version)} was written by a later release`,
  );
  return withBlocks(snapshot as StoredLedger, (block) => loadBlock(block, parts));
}

function withBlocks<From, To>(from: LedgerContents<From>, convert: (block: From) => To): LedgerContents<To> {
  const { orders, keys } = from;
  const contents = {
    lastIndex: from.lastIndex,
    soldDigest: from.soldDigest,
    hash: from.hash,
    salesThrough: from.salesThrough,
    open: from.open,
    orders: {
      ...orders,
      blocks: orders.blocks.map(convert),
      optional: orders.optional?.map(convert),
      times: orders.times?.map(convert),
    },
    keys: { ...keys, blocks: keys.blocks.map(convert) },
  };
  return contents satisfies WithEveryField<LedgerContents<To>, typeof contents>;
}
