import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import type { Correction, InitialProduct, StockCommand, StockResult } from './stock-command.js';
import { StockLedger } from './stock-ledger.js';

const toy = (name: string, quantity = 10, priceCents = 100): InitialProduct => ({ name, quantity, priceCents });

/** A test wrapper around a `StockLedger` that has loaded its products and accepts sales in session (`till`) 2. */
class Catalog {
  ledger = new StockLedger();

  constructor(products: readonly InitialProduct[] = [toy('tux'), toy('fox')]) {
    this.apply({ kind: 'load', products });
    this.apply({ kind: 'till', term: 1 });
  }

  apply(command: StockCommand): StockResult {
    return this.ledger.apply({ index: this.ledger.sequence + 1, command });
  }

  correct(correction: Correction, removedMax = 100): unknown {
    const result = this.apply({ kind: 'correct', correction, removedMax });
    return result.kind === 'correction' && result.verdict;
  }

  sell(number: number, name: string, quantity: number): unknown {
    const orders = [{ key: `key-${number}`, fingerprint: 'f', name, quantity }];
    const result = this.apply({ kind: 'sales', term: 1, till: 2, first: number, recordedThrough: 0, orders });
    return result.kind === 'sold' && result.results[0];
  }

  restart(): void {
    const stored: unknown = JSON.parse(JSON.stringify(this.ledger.snapshot()));
    this.ledger = new StockLedger();
    this.ledger.restore(stored);
  }
}

describe('a manual correction of a toy’s stock or price in StockLedger', () => {
  it('changes only the given field, and records a stock difference as an adjustment', () => {
    const catalog = new Catalog();
    catalog.sell(1, 'tux', 3);

    const stock = catalog.correct({ action: 'set', name: 'tux', quantity: 2 });
    const price = catalog.correct({ action: 'set', name: 'tux', priceCents: 0 });

    expect(stock).toEqual({ kind: 'corrected', before: toy('tux', 7), after: toy('tux', 2), first: true });
    expect(price).toEqual({ kind: 'corrected', before: toy('tux', 2), after: toy('tux', 2, 0), first: false });
    expect(catalog.ledger.find('tux')).toMatchObject({ initial: 10, sold: 3, adjusted: -5, current: 2 });
  });

  it('does not create a toy when the name is unknown or the toy was removed', () => {
    const catalog = new Catalog();
    catalog.correct({ action: 'remove', name: 'fox' });

    expect(catalog.correct({ action: 'set', ...toy('Tux') })).toEqual({ kind: 'unknown' });
    expect(catalog.correct({ action: 'set', ...toy('fox') })).toEqual({ kind: 'removed' });
    expect(catalog.ledger.list().map(({ name }) => name)).toEqual(['tux']);
  });
});

describe('the removal of a toy from StockLedger', () => {
  it('frees the toy’s place under the limit on the number of products', () => {
    const catalog = new Catalog();
    const addOwl: StockCommand = { kind: 'import', products: [toy('owl')], productsMax: 2 };
    expect(catalog.apply(addOwl).kind).toBe('too_many');

    catalog.correct({ action: 'remove', name: 'fox' });

    expect(catalog.apply(addOwl).kind).toBe('imported');
    expect(catalog.apply({ ...addOwl, products: [toy('fox')] }).kind).toBe('too_many');
  });

  it('is rejected when the limit on the number of removed toys is reached', () => {
    const catalog = new Catalog();
    catalog.correct({ action: 'remove', name: 'fox' }, 1);

    expect(catalog.correct({ action: 'remove', name: 'tux' }, 1)).toEqual({ kind: 'too_many_removed' });
    expect(catalog.ledger.find('tux')?.current).toBe(10);
  });

  it('makes findSimilar suggest another similar name, or none, instead of the removed one', () => {
    const catalog = new Catalog([toy('Tux'), toy('tux')]);

    catalog.correct({ action: 'remove', name: 'Tux' });
    expect(catalog.ledger.findSimilar('TUX')).toBe('tux');
    catalog.correct({ action: 'remove', name: 'tux' });
    expect(catalog.ledger.findSimilar('TUX')).toBeUndefined();
  });
});

describe('StockLedger.searchSimilar', () => {
  it.each([
    ['TUX', ['tux', 'tuxedo cat']],
    ['tuxx', ['tux']],
    ['tx', ['tux']],
    ['txu', ['tux']],
    ['fux', ['tux', 'fox']],
    ['cat', ['tuxedo cat']],
    ['whale', []],
  ])(
    'finds the product names that contain the search text or differ from it by a typo or letter case: %s finds %j',
    (name, similar) => {
      const { ledger } = new Catalog([toy('tuxedo cat'), toy('tux'), toy('fox')]);

      expect(ledger.searchSimilar(name, 3)).toEqual(similar);
    },
  );
});

describe('a StockLedger snapshot', () => {
  it('has the format of the previous release until a manual stock correction is applied', () => {
    const catalog = new Catalog([toy('tux')]);
    catalog.correct({ action: 'remove', name: 'owl' });

    const snapshot = catalog.ledger.snapshot();

    expect(snapshot.version).toBe(2);
    expect(snapshot).not.toHaveProperty('removed');
    expect(JSON.stringify(snapshot.products)).toBe(
      '[{"name":"tux","priceCents":100,"initial":10,"restocked":0,"sold":0,"current":10,"changedAt":1}]',
    );
  });

  it('uses the newer format version 3, which stores adjustments and removed toys, once a manual stock correction has been applied', () => {
    const stored =
      '{"version":3,"sequence":4,"loaded":true,"term":1,"settledThrough":0,"soldDebits":0,"soldDigest":"0000000000000000",' +
      '"products":[{"name":"tux","priceCents":100,"initial":10,"restocked":0,"sold":0,"current":12,"changedAt":3,"adjusted":2}],' +
      '"debits":[],"till":{"till":2,"recordedThrough":0,"open":[]},"openCosts":[],' +
      '"removed":[{"name":"fox","priceCents":100,"initial":10,"restocked":0,"sold":0,"current":0,"changedAt":4,"adjusted":-10}]}';
    const catalog = new Catalog();
    catalog.correct({ action: 'set', name: 'tux', quantity: 12 });
    catalog.correct({ action: 'remove', name: 'fox' });
    const standby = new Catalog();
    standby.correct({ action: 'remove', name: 'tux' });

    standby.ledger.restore(JSON.parse(stored));

    expect(JSON.stringify(catalog.ledger.snapshot())).toBe(stored);
    expect(JSON.stringify(standby.ledger.snapshot())).toBe(stored);
  });
});

describe('StockLedger under any sequence of sales, retries, restocks, imports, corrections and restarts', () => {
  const name = fc.constantFrom('tux', 'fox', 'owl');
  const figure = fc.nat(6);
  const step = fc.oneof(
    {
      weight: 3,
      arbitrary: fc.record({ action: fc.constant('sell' as const), name, quantity: fc.integer({ min: 1, max: 4 }) }),
    },
    fc.record({ action: fc.constant('retry' as const), pick: fc.nat() }),
    fc.record({ action: fc.constant('restock' as const), name }),
    fc.record({ action: fc.constant('import' as const), name, quantity: figure, priceCents: figure }),
    fc.record(
      { action: fc.constant('set' as const), name, quantity: figure, priceCents: figure },
      { requiredKeys: ['action', 'name'] },
    ),
    fc.record({ action: fc.constant('remove' as const), name }),
    fc.record({ action: fc.constant('restart' as const) }),
  );

  it('matches a simple model, returns the original result for a retried sale, and accounts for every sale', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
        const [catalog, neverRestarted] = [new Catalog(), new Catalog()];
        const both = [catalog, neverRestarted];
        const model = new Map(['tux', 'fox'].map((each) => [each, toy(each)]));
        const sales: { name: string; quantity: number; result: { outcome: string; costCents?: number } }[] = [];
        const expectSale = (offset: number): void => {
          const sale = sales[offset];
          if (sale) for (const one of both) expect(one.sell(offset + 1, sale.name, sale.quantity)).toEqual(sale.result);
        };

        for (const each of steps) {
          const known = 'name' in each ? model.get(each.name) : undefined;
          if (each.action === 'restart') catalog.restart();
          else if (each.action === 'retry') expectSale(each.pick % sales.length);
          else if (each.action === 'sell') {
            const isSold = known !== undefined && known.quantity >= each.quantity;
            const result = isSold
              ? { outcome: 'sold', costCents: known.priceCents * each.quantity }
              : { outcome: known ? 'insufficient_stock' : 'unknown_product' };
            if (isSold) model.set(each.name, { ...known, quantity: known.quantity - each.quantity });
            expectSale(sales.push({ ...each, result }) - 1);
          } else if (each.action === 'restock') {
            for (const one of both) one.apply({ kind: 'restock', names: [each.name], level: 5 });
            if (known?.quantity === 0) model.set(each.name, { ...known, quantity: 5 });
          } else if (each.action === 'import') {
            for (const one of both) one.apply({ kind: 'import', products: [each], productsMax: 3 });
            model.set(each.name, toy(each.name, known?.quantity ?? each.quantity, each.priceCents));
          } else {
            for (const one of both) one.correct(each);
            if (each.action === 'remove') model.delete(each.name);
            else if (known)
              model.set(
                each.name,
                toy(each.name, each.quantity ?? known.quantity, each.priceCents ?? known.priceCents),
              );
          }
          expect(catalog.ledger.list().map((it) => toy(it.name, it.current, it.priceCents))).toEqual([
            ...model.values(),
          ]);
        }

        const books = [...catalog.ledger.list(), ...catalog.ledger.listRemoved()];
        const sold = sales.filter(({ result }) => result.outcome === 'sold');
        expect(books.map((it) => it.name)).toEqual(expect.arrayContaining(sold.map((sale) => sale.name)));
        for (const { name, initial, restocked, adjusted = 0, sold: booked, current } of books) {
          const units = sold.filter((sale) => sale.name === name).reduce((sum, sale) => sum + sale.quantity, 0);
          expect([booked, initial + restocked + adjusted - units]).toEqual([units, current]);
        }
        // Compare the JSON texts, because the state digest is computed from that text.
        expect(JSON.stringify(catalog.ledger.snapshot())).toBe(JSON.stringify(neverRestarted.ledger.snapshot()));
      }),
    );
  });
});
