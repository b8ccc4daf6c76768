import { describe, expect, it } from '@jest/globals';
import { ImmediateCatalog } from '../testing/immediate-catalog.js';
import { ImportToys } from './import-toys.js';

function catalog() {
  const { machine, prices, publisher, invalidated } = new ImmediateCatalog({ tux: 5 });
  return { importToys: new ImportToys(machine, prices, publisher), machine, invalidated };
}

const list = [
  { name: 'tux', quantity: 9, priceCents: 200 },
  { name: 'owl', quantity: 9, priceCents: 300 },
];

describe('ImportToys', () => {
  it('invalidates all products in every cache, even for a repeated import that changes nothing', async () => {
    const { importToys, invalidated } = catalog();

    const first = await importToys.import(list);
    const second = await importToys.import(list);

    expect(first).toMatchObject({ kind: 'imported', plan: { added: [list[1]], unchanged: 0 } });
    expect(second).toMatchObject({ kind: 'imported', plan: { added: [], unchanged: 2 } });
    expect(invalidated).toEqual([
      { keys: 'products/', sequence: 2 },
      { keys: 'products/', sequence: 3 },
    ]);
  });

  it('previews the changes of an import without applying them or invalidating the caches', () => {
    const { importToys, machine, invalidated } = catalog();

    const outcome = importToys.preview(list);

    expect(outcome).toMatchObject({ plan: { added: [list[1]], repriced: [{ name: 'tux' }] } });
    expect([machine.ledger.sequence, invalidated]).toEqual([1, []]);
  });
});
