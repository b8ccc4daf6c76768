import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import type { StockCommand, StockResult } from './stock-command.js';
import { StockLedger } from './stock-ledger.js';

/**
 * Goal: stock is conserved and each debit id is executed at most once, whatever batches are repeated, delayed or sent
 * by competing leaders. A snapshot at any point is equivalent to the log before it.
 *
 * Method: random logs over a few products and debit ids, checked against sums that are computed outside the ledger.
 */
const names = ['tux', 'fox', 'unicorn'] as const;

const name = fc.constantFrom(...names);
/** Mostly one term, because the ledger rejects every command of an earlier one. */
const term = fc.constantFrom(1, 2, 2, 2, 2, 2, 3);
const priceCents = fc.constantFrom(100, 250);
const products = fc.uniqueArray(fc.record({ name, quantity: fc.nat(9), priceCents }), { selector: (toy) => toy.name });
const order = fc.record({
  key: fc.string(),
  fingerprint: fc.constant('f'),
  name,
  quantity: fc.integer({ min: 1, max: 4 }),
});

const generators: { [Kind in StockCommand['kind']]: fc.Arbitrary<Extract<StockCommand, { kind: Kind }>> } = {
  load: fc.record({ kind: fc.constant('load'), products }),
  debit: fc.record({
    kind: fc.constant('debit'),
    term,
    settledThrough: fc.nat(8),
    debits: fc.array(
      // A repeated debit id (`intent`) always has the same product and quantity, as in a real order log.
      fc.integer({ min: 1, max: 20 }).map((intent) => ({
        intent,
        name: names[intent % 3] ?? 'tux',
        quantity: 1 + (intent % 4),
      })),
      { maxLength: 5 },
    ),
  }),
  till: fc.record({ kind: fc.constant('till'), term }),
  sales: fc
    .record({
      kind: fc.constant('sales'),
      term,
      // `logOf` fills in the session.
      till: fc.constant(0),
      first: fc.constantFrom(1, 1, 2, 3, 4),
      recordedThrough: fc.nat(3),
      orders: fc.array(order, { maxLength: 4 }),
    })
    .map((sales) => ({ ...sales, recordedThrough: Math.min(sales.recordedThrough, sales.first - 1) })),
  restock: fc.constant({ kind: 'restock', names, level: 7 }),
  lease: fc.record({ kind: fc.constant('lease'), longestMs: fc.nat(5_000) }),
  import: fc.record({ kind: fc.constant('import'), products, productsMax: fc.constantFrom(2, 3) }),
  correct: fc.record({
    kind: fc.constant('correct'),
    correction: fc.oneof(
      fc.record(
        { action: fc.constant('set'), name, quantity: fc.nat(9), priceCents },
        { requiredKeys: ['action', 'name'] },
      ),
      fc.record({ action: fc.constant('remove'), name }),
    ),
    removedMax: fc.constantFrom(1, 3),
  }),
  deliver: fc.record({
    kind: fc.constant('deliver'),
    delivery: fc.record(
      { action: fc.constant('add'), name, units: fc.integer({ min: -5, max: 5 }), priceCents },
      { requiredKeys: ['action', 'name', 'units'] },
    ),
    quantityMax: fc.constant(10),
  }),
  version: fc.record({ kind: fc.constant('version'), version: fc.integer({ min: 2, max: 5 }) }),
};

const load: StockCommand = {
  kind: 'load',
  products: [
    { name: 'tux', quantity: 6, priceCents: 100 },
    { name: 'fox', quantity: 3, priceCents: 200 },
  ],
};

/** Logs that start with `load`. Each batch of sales names the latest `till` entry as its session. */
function logOf(...kinds: fc.Arbitrary<StockCommand>[]): fc.Arbitrary<StockCommand[]> {
  return fc.array(fc.oneof(...kinds), { maxLength: 30, size: 'max' }).map((generated) => {
    let till = -1;
    return [load, ...generated].map((each, offset) => {
      if (each.kind === 'till') till = offset + 1;
      return each.kind === 'sales' ? { ...each, till } : each;
    });
  });
}

const debitLog = logOf(generators.restock, ...Array.from({ length: 6 }, () => generators.debit));
const log = fc.oneof(
  debitLog,
  logOf(generators.till, generators.sales, generators.sales),
  logOf(...Object.values(generators)),
);

function replay(commands: readonly StockCommand[], ledger: StockLedger): StockResult[] {
  return commands.map((command) => ledger.apply({ index: ledger.sequence + 1, command }));
}

/** The ledger's own fields, including any that its snapshot omits. Two parts have no comparable form. */
const fieldsOf = (ledger: StockLedger) =>
  Object.entries(ledger).filter(([field]) => !['legacy', 'similarNames'].includes(field));

describe('StockLedger with any sequence of commands', () => {
  it('conserves stock and executes each debit id at most once', async () => {
    await fc.assert(
      fc.property(debitLog, (commands) => {
        const ledger = new StockLedger();
        const sold = new Map<number, { name: string; quantity: number }>();
        commands.forEach((each, offset) => {
          const recorded = new Set(ledger.snapshot().debits.map((debit) => debit.intent));
          const result = ledger.apply({ index: offset + 1, command: each });
          if (each.kind !== 'debit' || result.kind !== 'debited') return;
          result.answers.forEach((response, position) => {
            const debit = each.debits[position];
            if (response.outcome !== 'sold' || debit === undefined || recorded.has(debit.intent)) return;
            recorded.add(debit.intent);
            expect(sold.has(debit.intent)).toBe(false);
            sold.set(debit.intent, debit);
          });
        });

        for (const { name: product, initial, restocked, current } of ledger.list()) {
          const units = [...sold.values()].filter((sale) => sale.name === product);
          expect(initial + restocked - units.reduce((sum, sale) => sum + sale.quantity, 0)).toBe(current);
          expect(current).toBeGreaterThanOrEqual(0);
        }
        expect(ledger.soldDebits).toBe(sold.size);
      }),
    );
  });

  it('reaches the same state and results when a snapshot from any point replaces any other state', async () => {
    await fc.assert(
      fc.property(log, fc.nat(), log, (commands, position, replaced) => {
        const snapshotAt = position % (commands.length + 1);
        const [whole, before, after] = [new StockLedger(), new StockLedger(), new StockLedger()];
        const results = replay(commands, whole);
        replay(commands.slice(0, snapshotAt), before);
        replay(replaced, after);

        after.restore(JSON.parse(JSON.stringify(before.snapshot())));
        expect(fieldsOf(after)).toEqual(fieldsOf(before));
        const rest = replay(commands.slice(snapshotAt), after);

        expect(after.snapshot()).toEqual(whole.snapshot());
        expect(rest).toEqual(results.slice(snapshotAt));
      }),
      { numRuns: 300 },
    );
  });

  it('keeps no deduplication record for a debit that the order leader has reported as finished (settledThrough)', async () => {
    await fc.assert(
      fc.property(log, (commands) => {
        const ledger = new StockLedger();
        commands.forEach((each, offset) => ledger.apply({ index: offset + 1, command: each }));

        for (const debit of ledger.snapshot().debits)
          expect(debit.intent).toBeGreaterThan(ledger.legacy.settledThrough);
      }),
    );
  });
});
