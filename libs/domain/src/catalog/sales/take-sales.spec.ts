import { describe, expect, it } from '@jest/globals';
import type { MaxPrices } from '@toystore/contracts';
import { ImmediateCatalog } from '../testing/immediate-catalog.js';
import { TakeSales } from './take-sales.js';

function newCatalog() {
  const { machine, log, prices, publisher, invalidated } = new ImmediateCatalog({ tux: 5, fox: 5 });
  return { takeSales: new TakeSales(machine, log, publisher, prices), machine, invalidated };
}

const order = (key: string, name = 'tux', quantity = 2) => ({ key, fingerprint: '00000000000000aa', name, quantity });

/** Opens a session with the catalog as the order leader of `term`, and returns a function that sends it orders. */
async function openSession({ takeSales }: ReturnType<typeof newCatalog>, term = 1) {
  const opened = await takeSales.openSession(term);
  if (opened.kind !== 'till') throw new Error(`The session is ${opened.kind}.`);
  const { till } = opened;
  return {
    opened,
    sellUpTo: (maxPrices: MaxPrices, orders: ReturnType<typeof order>[]) =>
      takeSales.take({ term, till, first: 1, recordedThrough: 0, orders }, maxPrices),
    sell: (first: number, orders: ReturnType<typeof order>[], recordedThrough = 0) =>
      takeSales.take({ term, till, first, recordedThrough, orders }),
  };
}

describe('TakeSales (the catalog debits stock for batches of orders from the order leader)', () => {
  it('executes a resent batch only once and returns the same outcomes, even if the stock has run out since', async () => {
    const catalog = newCatalog();
    const { sell } = await openSession(catalog);
    const batch = [order('a', 'tux', 4), order('b', 'tux', 4), order('c', 'ant')];

    const first = await sell(1, batch);
    const repeated = await sell(1, batch);

    expect(first).toMatchObject({ kind: 'sold', outcomes: ['sold', 'insufficient_stock', 'unknown_product'] });
    expect(repeated).toMatchObject({ kind: 'sold', outcomes: ['sold', 'insufficient_stock', 'unknown_product'] });
    expect(catalog.machine.ledger.find('tux')).toMatchObject({ sold: 4, current: 1 });
  });

  it('refuses only the orders whose toy is too dear, and keeps each outcome if a resent batch is judged otherwise', async () => {
    const catalog = newCatalog();
    const { sellUpTo } = await openSession(catalog);
    const batch = [order('a'), order('b'), order('c', 'fox'), order('d', 'ant')];
    const results = [
      { outcome: 'unknown_product', refusedPriceCents: 100 },
      { outcome: 'sold', costCents: 200 },
      { outcome: 'sold', costCents: 200 },
      { outcome: 'unknown_product' },
    ];

    for (const maxPrices of [[99, 100, undefined, 0], [100, 99, 0, 0], []])
      expect(await sellUpTo(maxPrices, batch)).toEqual(expect.objectContaining({ results }));
    expect(catalog.machine.ledger.find('tux')).toMatchObject({ sold: 2 });
  });

  it('gives a new order leader the sales that are not yet in the order log, and rejects further batches from the old leader', async () => {
    const catalog = newCatalog();
    const { sell } = await openSession(catalog);
    await sell(1, [order('a'), order('b', 'fox')]);
    await sell(3, [order('c', 'tux', 9)], 1);

    const { opened } = await openSession(catalog, 2);
    const late = await sell(4, [order('d')]);

    expect(opened).toMatchObject({
      first: 2,
      open: [
        { ...order('b', 'fox'), outcome: 'sold' },
        { ...order('c', 'tux', 9), outcome: 'insufficient_stock' },
      ],
    });
    expect(late).toEqual({ kind: 'fenced', term: 2 });
    const keys = catalog.invalidated.map(({ keys }) => keys);
    expect(keys).toEqual([[], ['products/tux', 'products/fox'], [], ['products/fox']]);
  });

  it('rejects a batch that was sent in an old sales session, because the leader closed that session by opening a new one', async () => {
    const catalog = newCatalog();
    const { sell } = await openSession(catalog);
    await openSession(catalog);

    expect(await sell(1, [order('a')])).toEqual({ kind: 'closed' });
    expect(catalog.machine.ledger.soldDebits).toBe(0);
  });

  it.each([
    ['that skips sequence numbers', 4],
    ['whose sequence numbers the order leader has already logged', 1],
  ])('rejects a batch %s', async (_, first) => {
    const catalog = newCatalog();
    const { sell } = await openSession(catalog);
    await sell(1, [order('a')]);
    await sell(2, [order('b')], 1);

    expect(await sell(first, [order('c', 'fox')])).toEqual({ kind: 'closed' });
    expect(catalog.machine.ledger.find('fox')?.sold).toBe(0);
  });

  it('restores the sales that are not yet in the order log from a catalog snapshot', async () => {
    const catalog = newCatalog();
    const { sell } = await openSession(catalog);
    await sell(1, [order('a')]);
    const restored = newCatalog();

    const snapshot = catalog.machine.ledger.snapshot();
    restored.machine.restore(JSON.parse(JSON.stringify(snapshot)));

    expect(snapshot.version).toBe(2);
    expect(restored.machine.digest()).toBe(catalog.machine.digest());
    expect((await openSession(restored)).opened.open).toEqual([{ ...order('a'), outcome: 'sold', costCents: 200 }]);
  });
});
