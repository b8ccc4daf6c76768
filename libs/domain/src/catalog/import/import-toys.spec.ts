import { describe, expect, it } from '@jest/globals';
import type { CacheKey, CachePublisher, Committed } from '@quorumkit/cache';
import type { Outcome, ReplicatedLog } from '@quorumkit/leader';
import type { StockCommand, StockResult } from '../stock/stock-command.js';
import { StockStateMachine } from '../stock/stock-state-machine.js';
import { ImportToys } from './import-toys.js';

function catalog() {
  const machine = new StockStateMachine();
  let index = 0;
  const apply = (command: StockCommand): StockResult => machine.apply({ index: ++index, term: 1, time: 0, command });
  const log = {
    propose: async (command: StockCommand): Promise<Outcome<StockResult>> => {
      return { index: index + 1, term: 1, result: apply(command), replayed: false };
    },
  } as unknown as ReplicatedLog<StockCommand, StockResult>;
  const invalidated: { readonly key: CacheKey; readonly sequence: number }[] = [];
  const publisher = {
    mutate: async <T>(key: CacheKey, fn: () => Promise<Committed<T>>) => {
      const committed = await fn();
      invalidated.push({ key, sequence: committed.sequence });
      return committed;
    },
  } as unknown as CachePublisher;
  apply({ kind: 'load', products: [{ name: 'tux', quantity: 5, priceCents: 100 }] });
  return { importToys: new ImportToys(machine, log, publisher), machine, invalidated };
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
      { key: 'products/', sequence: 2 },
      { key: 'products/', sequence: 3 },
    ]);
  });

  it('previews the changes of an import without applying them or invalidating the caches', () => {
    const { importToys, machine, invalidated } = catalog();

    const outcome = importToys.preview(list);

    expect(outcome).toMatchObject({ plan: { added: [list[1]], repriced: [{ name: 'tux' }] } });
    expect([machine.ledger.sequence, invalidated]).toEqual([1, []]);
  });
});
