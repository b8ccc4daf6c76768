import { describe, expect, it } from '@jest/globals';
import { PartsInMemory } from '../testing/parts-in-memory.js';
import { OrderLedger } from './order-ledger.js';

/** Enough orders to fill at least one `OrderBlock` and one `KeyBlock`. */
const orderCount = 70_000;

/** Applies sales in entries of at most 1,000. Order `n` has the key `key-<n>`. */
function sell(ledger: OrderLedger, from: number, to: number): void {
  for (let first = from; first < to; first += 1000) {
    const sales = Array.from({ length: Math.min(1000, to - first) }, (_unused, at) => ({
      key: `key-${first + at}`,
      fingerprint: 'f',
      name: `toy ${at % 5}`,
      quantity: 1 + (at % 3),
      outcome: 'sold' as const,
    }));
    const command = { kind: 'sales', first: first + 1, sales, version: `1;${first}` } as const;
    ledger.apply({ index: first + 1, time: first, command });
  }
}

describe('an OrderLedger with 70,000 orders', () => {
  it('stores each full block of data only once across snapshots, and is restored from those blocks', () => {
    const ledger = new OrderLedger();
    const parts = new PartsInMemory();
    sell(ledger, 0, orderCount);
    const first = ledger.snapshot(parts);
    const storedFirst = parts.kept.size;
    sell(ledger, orderCount, orderCount + 10);
    const second = JSON.parse(JSON.stringify(ledger.snapshot(parts)));
    const copy = new OrderLedger();
    copy.restore(second, parts);

    expect(storedFirst).toBeGreaterThanOrEqual(2);
    expect(parts.kept.size).toBe(storedFirst);
    expect(JSON.stringify(first).length).toBeLessThan(2_000_000);
    for (const each of [ledger, copy]) sell(each, orderCount + 10, orderCount + 20);
    expect(copy.snapshot()).toEqual(ledger.snapshot());
    expect(copy.recomputeHash()).toBe(ledger.hash);
    expect(copy.lookup('key-0', 'f')).toEqual({
      kind: 'finished',
      settlement: { kind: 'placed', number: 0, version: '1;0' },
    });
  });
});
