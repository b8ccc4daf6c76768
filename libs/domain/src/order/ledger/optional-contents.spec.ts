import { describe, expect, it } from '@jest/globals';
import { computedOf } from '@toystore/contracts';
import { OptionalContents } from './optional-contents.js';
import { OrderLedger } from './order-ledger.js';

const contentOf = (number: number) =>
  number % 3 === 0 ? undefined : { note: `\n${number + 1} "${'🎁'.repeat(number % 190)}` };
const numbers = Array.from({ length: 10_000 }, (_, number) => number);

function filled(contents: OptionalContents, some: readonly number[]) {
  for (const number of some) {
    const content = contentOf(number);
    if (content !== undefined) contents.append(number, content);
  }
  return contents;
}

describe('the optional fields of orders, such as notes', () => {
  it('are found by order number across storage blocks, also after a restart with a partly filled block', () => {
    const stored = filled(new OptionalContents(), numbers.slice(0, 5_000)).written();

    const contents = filled(new OptionalContents(stored.map(({ bytes }) => bytes)), numbers.slice(5_000));

    expect(numbers.map((number) => contents.find(number))).toEqual(numbers.map(contentOf));
    expect(contents.written().map(({ isFinal }) => isFinal)).toEqual([true, true, false]);
    expect(contents.written()[0]?.bytes === stored[0]?.bytes).toBe(true);
  });

  it('are included in the ledger’s hash and snapshot, and add nothing to the snapshot when no order has any', () => {
    const [plain, noted] = [{}, { note: 'for Ada' }].map((optional) => {
      const ledger = new OrderLedger();
      const sale = { key: 'k', fingerprint: 'f', name: 'tux', quantity: 1, ...optional, outcome: 'sold' } as const;
      ledger.apply({ index: 1, time: 1, command: { kind: 'sales', first: 1, sales: [sale] } });
      return ledger;
    }) as [OrderLedger, OrderLedger];
    const restored = new OrderLedger();

    restored.restore(JSON.parse(JSON.stringify(noted.snapshot())));

    const computed = { ...computedOf(noted.findOrder(0) ?? {}), cost: undefined, time: undefined };
    expect(restored.findOrder(0)).toEqual({ number: 0, name: 'tux', quantity: 1, note: 'for Ada', ...computed });
    expect(restored.recomputeHash()).toBe(noted.hash);
    expect(noted.hash).not.toBe(plain.hash);
    expect(JSON.stringify(plain.snapshot())).not.toContain('optional');
  });
});
