import { describe, expect, it } from '@jest/globals';
import { addToSoldDigest, emptySoldDigest } from '@toystore/contracts';
import type { StockCommand, StockDebit, StockResult } from './stock-command.js';
import { StockLedger } from './stock-ledger.js';

function ledgerWithLog(ledger = new StockLedger()) {
  let index = 0;
  const apply = (command: StockCommand): StockResult => ledger.apply({ index: ++index, command });
  return {
    ledger,
    apply,
    load: (products: Record<string, number> = { tux: 10, fox: 5 }) =>
      apply({
        kind: 'load',
        products: Object.entries(products).map(([name, quantity]) => ({ name, quantity, priceCents: 250 })),
      }),
    debit: (debits: readonly StockDebit[], { term = 1, settledThrough = 0 } = {}) =>
      apply({ kind: 'debit', term, settledThrough, debits }),
    restock: (...names: string[]) => apply({ kind: 'restock', names, level: 100 }),
  };
}

const outcomesOf = (result: StockResult): readonly string[] =>
  result.kind === 'debited' ? result.answers.map((response) => response.outcome) : [result.kind];

describe('the load command of StockLedger', () => {
  it('loads the initial stock in the order of the file', () => {
    const { ledger, load } = ledgerWithLog();

    const result = load({ tux: 10, fox: 5, ant: 0 });

    expect(result).toEqual({ kind: 'loaded', first: true });
    expect(ledger.list().map((product) => product.name)).toEqual(['tux', 'fox', 'ant']);
    expect(ledger.find('tux')).toMatchObject({ initial: 10, restocked: 0, sold: 0, current: 10, priceCents: 250 });
  });

  it('takes effect only once, because the log is the source of truth afterwards', () => {
    const { ledger, load } = ledgerWithLog();
    load({ tux: 10 });

    const second = load({ tux: 99, lego: 1 });

    expect(second).toEqual({ kind: 'loaded', first: false });
    expect(ledger.list().map(({ name, current }) => ({ name, current }))).toEqual([{ name: 'tux', current: 10 }]);
  });
});

describe('the debit command of StockLedger', () => {
  it('sells available stock and returns the cost', () => {
    const { ledger, load, debit } = ledgerWithLog();
    load();

    const result = debit([{ intent: 4, name: 'tux', quantity: 3 }]);

    expect(result).toEqual({ kind: 'debited', answers: [{ intent: 4, outcome: 'sold', costCents: 750 }] });
    expect(ledger.find('tux')).toMatchObject({ sold: 3, current: 7, changedAt: 2 });
  });

  it('sells the last unit, and rejects debits that exceed the remaining stock', () => {
    const { ledger, load, debit } = ledgerWithLog();
    load({ tux: 2 });

    const result = debit([
      { intent: 1, name: 'tux', quantity: 1 },
      { intent: 2, name: 'tux', quantity: 2 },
      { intent: 3, name: 'tux', quantity: 1 },
      { intent: 4, name: 'tux', quantity: 1 },
    ]);

    expect(outcomesOf(result)).toEqual(['sold', 'insufficient_stock', 'sold', 'insufficient_stock']);
    expect(ledger.find('tux')).toMatchObject({ sold: 2, current: 0 });
  });

  it('executes a debit only once, however often its id is sent', () => {
    const { ledger, load, debit } = ledgerWithLog();
    load();
    const sale = { intent: 4, name: 'tux', quantity: 3 };
    debit([sale]);

    const again = debit([sale, sale]);

    expect(outcomesOf(again)).toEqual(['sold', 'sold']);
    expect(ledger.find('tux')?.current).toBe(7);
    expect(ledger.soldDebits).toBe(1);
  });

  it.each([
    ['insufficient_stock', { intent: 4, name: 'fox', quantity: 6 }],
    ['unknown_product', { intent: 4, name: 'unicorn', quantity: 1 }],
  ])('returns the original rejection (%s) when a debit is retried, even after a restock', (outcome, rejected) => {
    const { ledger, load, debit, restock } = ledgerWithLog();
    load();
    const first = debit([rejected]);
    debit([{ intent: 5, name: 'fox', quantity: 5 }]);
    restock('fox');

    const again = debit([rejected]);

    expect([outcomesOf(first), outcomesOf(again)]).toEqual([[outcome], [outcome]]);
    expect(ledger.find('fox')?.current).toBe(100);
  });

  it('neither executes nor reports as sold a debit that reuses an id with different contents', () => {
    const { ledger, load, debit } = ledgerWithLog();
    load();
    debit([{ intent: 4, name: 'tux', quantity: 3 }]);

    const other = debit([{ intent: 4, name: 'fox', quantity: 1 }]);

    expect(outcomesOf(other)).toEqual(['settled']);
    expect(ledger.find('fox')?.current).toBe(5);
  });

  it('requires an exact product name, so a different letter case or an Object property such as "constructor" is an unknown product', () => {
    const { load, debit } = ledgerWithLog();
    load();

    const result = debit([
      { intent: 1, name: 'TUX', quantity: 1 },
      { intent: 2, name: 'constructor', quantity: 1 },
    ]);

    expect(outcomesOf(result)).toEqual(['unknown_product', 'unknown_product']);
  });

  it('adds a sale to the checksum of all sales once, and leaves rejected debits out of that checksum', () => {
    const { ledger, load, debit } = ledgerWithLog();
    load();
    const sale = { intent: 7, name: 'tux', quantity: 1 };

    debit([sale, sale, { intent: 8, name: 'fox', quantity: 99 }]);

    expect(ledger.soldDigest).toBe(addToSoldDigest(emptySoldDigest, sale));
  });
});

describe('the settledThrough watermark of StockLedger (highest debit id that needs no record any more)', () => {
  it('deletes the debit records whose ids are at or below the watermark', () => {
    const { ledger, load, debit } = ledgerWithLog();
    load();
    debit([
      { intent: 3, name: 'tux', quantity: 1 },
      { intent: 5, name: 'tux', quantity: 1 },
    ]);

    debit([], { settledThrough: 4 });

    expect(ledger.legacy.size).toBe(1);
    expect(ledger.legacy.settledThrough).toBe(4);
  });

  it('prevents a delayed retry of a debit from being executed again after its record was deleted', () => {
    const { ledger, load, debit } = ledgerWithLog();
    load();
    const sale = { intent: 3, name: 'tux', quantity: 1 };
    debit([sale]);
    debit([], { settledThrough: 3 });

    const late = debit([sale]);

    expect(outcomesOf(late)).toEqual(['settled']);
    expect(ledger.find('tux')?.current).toBe(9);
  });

  it('does not decrease when a batch carries a lower value', () => {
    const { ledger, load, debit } = ledgerWithLog();
    load();
    debit([], { settledThrough: 9 });

    debit([], { settledThrough: 2 });

    expect(ledger.legacy.settledThrough).toBe(9);
  });
});

describe('fencing by leader term in StockLedger', () => {
  it('rejects a whole batch whose term is lower than the highest term seen', () => {
    const { ledger, load, debit } = ledgerWithLog();
    load();
    debit([], { term: 5 });

    const stale = debit([{ intent: 1, name: 'tux', quantity: 1 }], { term: 4, settledThrough: 50 });

    expect(stale).toEqual({ kind: 'fenced', term: 5 });
    expect(ledger.find('tux')?.current).toBe(10);
    expect(ledger.legacy.settledThrough).toBe(0);
  });

  it('still rejects a lower term after a restore from a snapshot', () => {
    const { ledger, load, debit } = ledgerWithLog();
    load();
    debit([], { term: 5 });

    const restarted = new StockLedger();
    restarted.restore(JSON.parse(JSON.stringify(ledger.snapshot())));

    expect(restarted.apply({ index: 9, command: { kind: 'debit', term: 4, settledThrough: 0, debits: [] } })).toEqual({
      kind: 'fenced',
      term: 5,
    });
  });
});

describe('the restock command of StockLedger', () => {
  it('restocks only the products that are out of stock', () => {
    const { ledger, load, debit, restock } = ledgerWithLog();
    load({ tux: 2, fox: 2 });
    debit([{ intent: 1, name: 'tux', quantity: 2 }]);

    const result = restock('tux', 'fox', 'unicorn');

    expect(result).toEqual({ kind: 'restocked', names: ['tux'] });
    expect(ledger.find('tux')).toMatchObject({ initial: 2, restocked: 100, sold: 2, current: 100 });
    expect(ledger.find('fox')).toMatchObject({ restocked: 0, current: 2 });
  });

  it('adds stock only once when it is repeated', () => {
    const { ledger, load, restock } = ledgerWithLog();
    load({ tux: 0 });

    restock('tux');
    restock('tux');

    expect(ledger.find('tux')).toMatchObject({ restocked: 100, current: 100 });
  });
});

describe('the longest cache lease duration that StockLedger stores', () => {
  it('is overwritten by each lease command, even with a shorter duration, and is restored from a snapshot', () => {
    const { ledger, apply, load } = ledgerWithLog();
    load();
    expect(ledger.longestLeaseMs).toBeUndefined();
    expect(ledger.snapshot()).not.toHaveProperty('longestLeaseMs');

    apply({ kind: 'lease', longestMs: 10_000 });
    apply({ kind: 'lease', longestMs: 2_000 });

    const restarted = new StockLedger();
    restarted.restore(JSON.parse(JSON.stringify(ledger.snapshot())));
    expect(restarted.longestLeaseMs).toBe(2_000);
  });

  it('is undefined after restoring a snapshot that was taken before any duration was recorded', () => {
    const { ledger, apply, load } = ledgerWithLog();
    load();
    const old = ledger.snapshot();
    apply({ kind: 'lease', longestMs: 10_000 });

    ledger.restore(old);

    expect(ledger.longestLeaseMs).toBeUndefined();
  });
});

describe('the import command of StockLedger', () => {
  const list = [
    { name: 'tux', quantity: 99, priceCents: 300 },
    { name: 'fox', quantity: 99, priceCents: 250 },
    { name: 'owl', quantity: 7, priceCents: 100 },
  ];

  it('adds new toys with their stock and updates prices, but changes neither existing stock nor unlisted toys', () => {
    const { ledger, apply, load, debit } = ledgerWithLog();
    load({ tux: 10, fox: 5, ant: 1 });
    debit([{ intent: 1, name: 'tux', quantity: 3 }]);

    const result = apply({ kind: 'import', products: list, productsMax: 4 });

    expect(result).toEqual({
      kind: 'imported',
      plan: {
        added: [list[2]],
        repriced: [{ name: 'tux', fromCents: 250, toCents: 300 }],
        unchanged: 1,
        unlisted: 1,
      },
    });
    expect(ledger.list()).toMatchObject([
      { name: 'tux', priceCents: 300, initial: 10, sold: 3, current: 7 },
      { name: 'fox', priceCents: 250, initial: 5, sold: 0, current: 5 },
      { name: 'ant', priceCents: 250, current: 1 },
      { name: 'owl', priceCents: 100, initial: 7, restocked: 0, sold: 0, current: 7 },
    ]);
    expect(ledger.findSimilar('OWL')).toBe('owl');
  });

  it('changes nothing when it is applied again', () => {
    const { ledger, apply, load } = ledgerWithLog();
    load();
    apply({ kind: 'import', products: list, productsMax: 100 });
    const before = ledger.list();

    const again = apply({ kind: 'import', products: list, productsMax: 100 });

    expect(again).toMatchObject({ plan: { added: [], repriced: [], unchanged: 3 } });
    expect(ledger.list()).toEqual(before);
  });

  it('imports nothing if the catalog would exceed its maximum number of toys', () => {
    const { ledger, apply, load } = ledgerWithLog();
    load();

    expect(apply({ kind: 'import', products: list, productsMax: 2 })).toEqual({ kind: 'too_many', count: 3 });
    expect(ledger.find('tux')?.priceCents).toBe(250);
    expect(ledger.find('owl')).toBeUndefined();
  });

  it('makes later sales use the imported price', () => {
    const { apply, load, debit } = ledgerWithLog();
    load();
    apply({ kind: 'import', products: list, productsMax: 100 });

    expect(debit([{ intent: 3, name: 'tux', quantity: 2 }])).toMatchObject({ answers: [{ costCents: 600 }] });
  });
});

describe('StockLedger.restore', () => {
  it('rejects a snapshot with an unknown format version', () => {
    expect(() => new StockLedger().restore({ version: 4 })).toThrow(/version 1, 2 or 3/);
  });

  it('rejects a snapshot whose stock figures do not add up', () => {
    const { ledger, load } = ledgerWithLog();
    load({ tux: 2 });
    const snapshot = ledger.snapshot();

    const products = snapshot.products.map((product) => ({ ...product, current: 3 }));

    expect(() => new StockLedger().restore({ ...snapshot, products })).toThrow(/not conserved/);
  });
});
