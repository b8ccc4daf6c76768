import { describe, expect, it } from '@jest/globals';
import { orderQuantityMax, priceCentsMax } from '@toystore/contracts';
import { OrderLedger } from './order-ledger.js';

type Sale = readonly [name: string, quantity: number, costCents?: number];

/** Applies one entry for each sale, continuing the ledger's log. */
function record(sales: readonly Sale[], ledger: OrderLedger = new OrderLedger()): OrderLedger {
  for (const [name, quantity, costCents] of sales) {
    const first = ledger.orderCount + 1;
    const sale = { key: `key-${first}`, fingerprint: '0', name, quantity, outcome: 'sold', costCents } as const;
    ledger.apply({ index: first, time: 1_000, command: { kind: 'sales', first, sales: [sale] } });
  }
  return ledger;
}

function restored(snapshot: string): OrderLedger {
  const ledger = new OrderLedger();
  ledger.restore(JSON.parse(snapshot));
  return ledger;
}

const costsOf = (ledger: OrderLedger): unknown[] => ledger.ordersFrom(0, Infinity).map(({ cost }) => cost);
const snapshotOf = (ledger: OrderLedger): string => JSON.stringify(ledger.snapshot());

const history: readonly Sale[] = [
  ['tux', 1],
  ['tux', 3, 30],
  ['fox', 2, 0],
  ['tux', 1, 10],
  ['tux', 2],
  ['tux', 7, 18_193],
  ['fox', 1, 115],
];
const costs = [undefined, 0.3, 0, 0.1, undefined, 181.93, 1.15];

describe('order costs in OrderLedger', () => {
  it('match the cost of each sale as prices change, and are absent for a sale without a cost', () => {
    expect(costsOf(record(history))).toEqual(costs);
  });

  it('survive a snapshot, and are still recorded for sales after the restore', () => {
    const ledger = restored(snapshotOf(record(history.slice(0, 4))));

    expect(costsOf(record(history.slice(4), ledger))).toEqual(costs);
  });

  it('change neither the hash nor any part of the snapshot that earlier releases read', () => {
    const [priced, plain] = [record(history), record(history.map(([name, quantity]) => [name, quantity]))];

    const withoutPrices = JSON.stringify(priced.snapshot(), (key, value: unknown) =>
      key === 'prices' ? undefined : value,
    );

    expect(withoutPrices).toBe(snapshotOf(plain));
    expect(priced.recomputeHash()).toBe(plain.hash);
  });

  it('are discarded when the ledger is restored from a snapshot without costs, such as one from an earlier release', () => {
    const ledger = record([['tux', 1, 10]]);

    ledger.restore(
      record([
        ['tux', 1],
        ['tux', 1],
      ]).snapshot(),
    );

    expect([ledger.hasComputed.cost, ...costsOf(ledger)]).toEqual([false, undefined, undefined]);
  });

  it('are stored as a single run-length entry for any number of orders at the same unit price', () => {
    const ledger = record(Array.from({ length: 1_000 }, (_, count): Sale => ['tux', count + 1, (count + 1) * 2_599]));

    expect(ledger.snapshot()).toMatchObject({ orders: { prices: [['tux', [[0, 2_599]]]] } });
  });

  it('are exact to the cent at the highest price and quantity', () => {
    const quantity = orderQuantityMax - 1;

    expect(JSON.stringify(costsOf(record([['tux', quantity, quantity * priceCentsMax]])))).toBe('[9999899999000.01]');
  });

  it('are omitted instead of rounded if the unit price would not be a whole number of cents', () => {
    expect(costsOf(record([['tux', 3, 100]]))).toEqual([undefined]);
  });
});
