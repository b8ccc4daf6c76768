import { describe, expect, it } from '@jest/globals';
import { ImmediateCatalog } from '../testing/immediate-catalog.js';
import { TakeDebits } from './take-debits.js';

function newCatalog() {
  const { machine, log, publisher, proposals, invalidated } = new ImmediateCatalog({ tux: 5, fox: 5 });
  return { takeDebits: new TakeDebits(machine, log, publisher), proposals, invalidated };
}

const tux = { intent: 3, name: 'tux', quantity: 2 };

describe('TakeDebits (deducts ordered quantities from the catalog’s stock)', () => {
  it('invalidates each sold product once in the caches, with the log index of the sale', async () => {
    const { takeDebits, invalidated } = newCatalog();

    const debits = [
      tux,
      { ...tux, intent: 4 },
      { intent: 5, name: 'fox', quantity: 9 },
      { intent: 6, name: 'ant', quantity: 1 },
    ];
    await takeDebits.take({ term: 1, settledThrough: 0, debits });

    expect(invalidated).toEqual([{ keys: ['products/tux'], sequence: 2 }]);
  });

  it('invalidates the caches again on a retry, because the first attempt may have ended before they acknowledged', async () => {
    const { takeDebits, invalidated } = newCatalog();
    await takeDebits.take({ term: 1, settledThrough: 0, debits: [tux] });

    await takeDebits.take({ term: 2, settledThrough: 0, debits: [tux] });

    expect(invalidated).toEqual([
      { keys: ['products/tux'], sequence: 2 },
      { keys: ['products/tux'], sequence: 3 },
    ]);
  });

  it('rejects a batch from an order leader of an older term without writing to the log', async () => {
    const { takeDebits, proposals } = newCatalog();
    await takeDebits.take({ term: 2, settledThrough: 0, debits: [] });

    const stale = await takeDebits.take({ term: 1, settledThrough: 0, debits: [tux] });

    expect(stale).toEqual({ kind: 'fenced', term: 2 });
    expect(proposals).toHaveLength(1);
  });
});
