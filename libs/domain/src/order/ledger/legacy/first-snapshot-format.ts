import { invariant } from '../invariant.js';
import type { FinishedKey } from '../key-memory.js';
import type { OpenIntent } from './open-intents.js';
import type { RejectionReason, Settlement } from '../order-command.js';
import type { PlacedOrder } from '../placed-orders.js';

/** The order ledger's state as plain objects, instead of the packed form in which the ledger stores it. */
export interface PlainContents {
  readonly lastIndex: number;
  readonly soldDigest: string;
  readonly hash: string;
  readonly orders: readonly PlacedOrder[];
  readonly open: readonly OpenIntent[];
  readonly finished: readonly FinishedKey[];
  /** The catalog's sequence number of the last sale in the order log. Undefined until a `sales` entry is applied. */
  readonly salesThrough: number | undefined;
}

/**
 * The snapshot format of releases that predate the `sales` log entry (`SalesCommand`). It stores every order and
 * idempotency key in flat rows. The ledger writes this format until it applies the first `sales` entry, because until
 * then another member may still run an older release.
 */
export interface FirstFormat {
  /** Version 2 adds the last sale's number (`salesThrough`). This release reads version 2 but does not write it. */
  readonly version: 1 | 2;
  readonly lastIndex: number;
  readonly soldDigest: string;
  readonly hash: string;
  readonly names: readonly string[];
  /** Two numbers per order, starting with order 0: the product's index in `names`, and the quantity. */
  readonly orders: readonly number[];
  readonly open: readonly OpenIntent[];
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

export function encodeFirstFormat(contents: PlainContents): FirstFormat {
  const positions = new Map<string, number>();
  const orders: number[] = [];
  for (const { name, quantity } of contents.orders) {
    const position = positions.get(name) ?? positions.size;
    positions.set(name, position);
    orders.push(position, quantity);
  }
  const stored: FirstFormat = {
    version: 1,
    lastIndex: contents.lastIndex,
    soldDigest: contents.soldDigest,
    hash: contents.hash,
    names: [...positions.keys()],
    orders,
    open: contents.open,
    finished: contents.finished.map(({ key, fingerprint, settlement, finishedAt }) => [
      key,
      fingerprint,
      settlement.kind === 'placed' ? settlement.number : settlement.reason,
      finishedAt,
      ...(settlement.kind === 'placed' && settlement.version !== undefined
        ? ([settlement.version] as const)
        : ([] as const)),
    ]),
  };
  return stored;
}

export function decodeFirstFormat(snapshot: FirstFormat): PlainContents {
  const orders: PlacedOrder[] = [];
  for (let offset = 0; offset < snapshot.orders.length; offset += 2) {
    const name = snapshot.names[snapshot.orders[offset] ?? -1];
    const quantity = snapshot.orders[offset + 1];
    invariant(name !== undefined && quantity !== undefined, `order ${offset / 2} of the snapshot is incomplete`);
    orders.push({ number: offset / 2, name, quantity });
  }
  return {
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
}

function settlementOf(ended: number | RejectionReason, version: string | undefined): Settlement {
  if (typeof ended !== 'number') return { kind: 'refused', reason: ended };
  return version === undefined ? { kind: 'placed', number: ended } : { kind: 'placed', number: ended, version };
}
