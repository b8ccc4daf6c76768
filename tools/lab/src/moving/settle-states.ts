import type { CatalogAudit, OrderAudit } from '@toystore/contracts';
import { StockStateMachine } from '@toystore/domain/catalog';
import { OrderLedger } from '@toystore/domain/order';
import type { MovedGroup } from './store-file.js';

/** The complete state of a store, with the figures that describe it. */
export interface StoreState {
  readonly orders: OrderAudit;
  readonly catalog: CatalogAudit;
  readonly states: Readonly<Record<MovedGroup, Uint8Array>>;
}

/** The result of `exportState`: a line of JSON, followed by a snapshot. */
interface ExportedGroup {
  readonly head: { readonly index: number };
  readonly snapshot: { readonly time: number; readonly state: unknown };
}

/**
 * Makes two states consistent that were read without pausing orders. Like a new order leader, it records the sales that
 * the catalog has made and the order log lacks, so that a shopper's retry finds its order. The figures are computed
 * from the states, because the processes may have moved on between two requests.
 */
export function settleStates({ states, orders: audit }: Omit<StoreState, 'catalog'>): StoreState {
  const machine = new StockStateMachine();
  machine.restore(decode(states.catalog).snapshot.state);
  const stock = machine.ledger;
  const { sequence, soldDebits } = stock;
  const products = [...stock.list(), ...stock.listRemoved().map((product) => ({ ...product, removed: true }))];
  const session = stock.apply({ index: sequence + 1, command: { kind: 'till', term: stock.term } });

  const { head, snapshot } = decode(states.orders);
  const ledger = new OrderLedger();
  ledger.restore(snapshot.state);
  const next = (ledger.salesThrough ?? 0) + 1;
  let orderState = states.orders;
  // If the catalog no longer stores the next sale, the states stay inconsistent, which the export's checks report.
  if (session.kind === 'till' && next >= session.first && next < session.first + session.open.length) {
    const index = head.index + 1;
    ledger.apply({ index, time: snapshot.time, command: { kind: 'sales', first: session.first, sales: session.open } });
    orderState = encode({ head: { ...head, index }, snapshot: { ...snapshot, state: ledger.snapshot() } });
  }
  const { orderCount: orders, hash, soldDigest } = ledger;
  return {
    orders: { ...audit, orders, hash, soldDigest, soldByProduct: [...ledger.soldByProduct()] },
    catalog: { epoch: 0, sequence, products, soldDebits, soldDigest: stock.soldDigest },
    states: { orders: orderState, catalog: states.catalog },
  };
}

function decode(bytes: Uint8Array): ExportedGroup {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const end = buffer.indexOf('\n');
  return {
    head: JSON.parse(buffer.toString('utf8', 0, end)) as ExportedGroup['head'],
    snapshot: JSON.parse(buffer.toString('utf8', end + 1)) as ExportedGroup['snapshot'],
  };
}

function encode({ head, snapshot }: ExportedGroup): Buffer {
  return Buffer.from(`${JSON.stringify(head)}\n${JSON.stringify(snapshot)}`);
}
