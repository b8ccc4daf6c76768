import type { WithEveryField } from '../../../upgrade/snapshot-fields.js';
import { invariant } from '../invariant.js';
import type { CommonContents } from '../order-snapshot.js';
import type { PlacedOrder } from '../placed-orders.js';
import type { FinishedKey, RejectionReason, Settlement } from '../settlement.js';

/** The order ledger's state as plain objects, instead of the packed form in which the ledger stores it. */
interface PlainContents extends CommonContents {
  readonly orders: readonly PlacedOrder[];
  readonly finished: readonly FinishedKey[];
  /** The catalog's sequence number of the last sale in the order log. Undefined until a `sales` entry is applied. */
  readonly salesThrough: number | undefined;
}

/**
 * Versions 1 and 2 of the snapshot, which store every order and idempotency key in flat rows. Releases up to 0.10.0
 * wrote version 1 until the log had its first `sales` entry.
 */
export interface FirstFormat extends CommonContents {
  /** Version 2 adds the last sale's number (`salesThrough`). */
  readonly version: 1 | 2;
  readonly names: readonly string[];
  /** Two numbers per order, starting with order 0: the product's index in `names`, and the quantity. */
  readonly orders: readonly number[];
  readonly finished: readonly StoredKey[];
  readonly salesThrough?: number;
}

type StoredKey = readonly [
  key: string,
  fingerprint: string,
  ended: number | RejectionReason,
  finishedAt: number,
  version?: string,
];

export function isFirstFormat(snapshot: unknown): snapshot is FirstFormat {
  const { version } = snapshot as { readonly version?: unknown };
  return version === 1 || version === 2;
}

export function decodeFirstFormat(snapshot: FirstFormat): PlainContents {
  const orders: PlacedOrder[] = [];
  for (let offset = 0; offset < snapshot.orders.length; offset += 2) {
    const name = snapshot.names[snapshot.orders[offset] ?? -1];
    const quantity = snapshot.orders[offset + 1];
    invariant(name !== undefined && quantity !== undefined, `order ${offset / 2} of the snapshot is incomplete`);
    orders.push({ number: offset / 2, name, quantity });
  }
  const contents = {
    lastIndex: snapshot.lastIndex,
    soldDigest: snapshot.soldDigest,
    hash: snapshot.hash,
    orders,
    open: snapshot.open,
    finished: snapshot.finished.map(([key, fingerprint, ended, finishedAt, version]) => ({
      key,
      fingerprint,
      settlement: settlementOf(ended, version),
      finishedAt,
    })),
    salesThrough: snapshot.salesThrough,
  };
  return contents satisfies WithEveryField<PlainContents, typeof contents>;
}

function settlementOf(ended: number | RejectionReason, version: string | undefined): Settlement {
  if (typeof ended !== 'number') return { kind: 'refused', reason: ended };
  return version === undefined ? { kind: 'placed', number: ended } : { kind: 'placed', number: ended, version };
}
