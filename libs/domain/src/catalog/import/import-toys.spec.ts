import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from '@jest/globals';
import type { CorrectCommand } from '../stock/stock-command.js';
import { ImmediateCatalog } from '../testing/immediate-catalog.js';
import { ImportToys } from './import-toys.js';

function catalog() {
  const immediate = new ImmediateCatalog({ tux: 5 });
  const { machine, prices, publisher, invalidated } = immediate;
  return { importToys: new ImportToys(machine, prices, publisher), machine, invalidated, immediate };
}

const list = [
  { name: 'tux', quantity: 9, priceCents: 200 },
  { name: 'owl', quantity: 9, priceCents: 300 },
];

const removal: CorrectCommand = { kind: 'correct', correction: { action: 'remove', name: 'tux' }, removedMax: 9 };

describe('ImportToys', () => {
  it('invalidates all products in every cache, even for a repeated import that changes nothing', async () => {
    const { importToys, invalidated } = catalog();

    const first = await importToys.import(list);
    const second = await importToys.import(list);

    expect(first).toMatchObject({ kind: 'imported', plan: { added: [list[1]], unchanged: 0 } });
    expect(second).toMatchObject({ kind: 'imported', plan: { added: [], unchanged: 2 } });
    expect(invalidated).toEqual([
      { keys: 'products/', sequence: 3 },
      { keys: 'products/', sequence: 5 },
    ]);
  });

  it('previews the changes of an import without applying them or invalidating the caches', () => {
    const { importToys, machine, invalidated } = catalog();

    const outcome = importToys.preview(list);

    expect(outcome).toMatchObject({ plan: { added: [list[1]], repriced: [{ name: 'tux' }] } });
    expect([machine.ledger.sequence, invalidated]).toEqual([1, []]);
  });

  it('leaves a removed toy out of the entry, so that every release applies the entry alike', async () => {
    const { importToys, immediate } = catalog();
    immediate.apply(removal);

    const outcome = await importToys.import(list);

    expect(outcome).toMatchObject({ plan: { added: [list[1]] }, leftOut: [list[0]] });
    expect(immediate.proposals.at(-1)).toMatchObject({ kind: 'import', products: [list[1]] });
  });

  it('leaves a toy out whose removal is proposed, but not yet applied, when the import arrives', async () => {
    const { importToys, machine, immediate } = catalog();
    const disk = Promise.withResolvers<void>();
    immediate.beforeCommit = () => disk.promise;

    const removed = immediate.prices.proposeChange(removal, {});
    const imported = importToys.import(list);
    await setImmediate();
    disk.resolve();
    await removed;

    expect((await imported).leftOut).toEqual([list[0]]);
    expect(machine.ledger.find('tux')).toBeUndefined();
  });
});
