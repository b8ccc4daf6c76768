import type { WithEveryField } from '../../../upgrade/snapshot-fields.js';
import { invariant } from '../invariant.js';
import type { CommonContents } from '../order-snapshot.js';
import type { PlacedOrder } from '../placed-orders.js';
import type { FinishedKey, RejectionReason, Settlement } from '../settlement.js';

/** The order ledger's state as plain objects, instead of the packed form in which the ledger stores it. */
export interface PlainContents extends CommonContents {
  readonly orders: readonly PlacedOrder[];
  readonly finished: readonly FinishedKey[];
  /** The catalog's sequence number of the last sale in the order log. Undefined until a `sales` entry is applied. */
  readonly salesThrough: number | undefined;
}

/**
 * The snapshot format of releases that predate the `sales` log entry (`SalesCommand`). It stores every order and
 * idempotency key in flat rows. The ledger writes this format until it applies the first `sales` entry, because until
 * then another member may still run an older release.
 */
export interface FirstFormat extends CommonContents {
  /** Version 2 adds the last sale's number (`salesThrough`). This release reads version 2 but does not write it. */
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

export function encodeFirstFormat(contents: Omit<PlainContents, 'salesThrough'>): FirstFormat {
  const positions = new Map<string, number>();
  const orders: number[] = [];
  for (const { name, quantity } of contents.orders) {
    const position = positions.get(name) ?? positions.size;
    positions.set(name, position);
    orders.push(position, quantity);
  }
  const stored = {
    version: 1 as const,
    lastIndex: contents.lastIndex,
    soldDigest: contents.soldDigest,
    hash: contents.hash,
    names: [...positions.keys()],
    orders,
    open: contents.open,
    finished: contents.finished.map(({ key, fingerprint, settlement, finishedAt }): StoredKey => [
      key,
      fingerprint,
      settlement.kind === 'placed' ? settlement.number : settlement.reason,
      finishedAt,
      ...(settlement.kind === 'placed' && settlement.version !== undefined
        ? ([settlement.version] as const)
        : ([] as const)),
    ]),
  };
  return stored satisfies WithEveryField<Omit<FirstFormat, 'salesThrough'>, typeof stored>;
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
