import { createHash } from 'node:crypto';
import { describe, expect, it } from '@jest/globals';
import type { StockCommand, StockResult } from './stock-command.js';
import { StockStateMachine } from './stock-state-machine.js';

const sold = { key: 'a', fingerprint: '0', name: 'tux', quantity: 3 };
const rejected = { key: 'b', fingerprint: '1', name: 'tux', quantity: 99 };
const batch: StockCommand = { kind: 'sales', term: 1, till: 2, first: 1, recordedThrough: 0, orders: [rejected, sold] };

function apply(machine: StockStateMachine, command: StockCommand): StockResult {
  return machine.apply({ index: machine.ledger.sequence + 1, term: 1, time: 0, command });
}

/** A catalog that has made two sales that are not yet in the order log, and has then changed the price. */
function catalogWithOpenSales(): StockStateMachine {
  const machine = new StockStateMachine();
  apply(machine, { kind: 'load', products: [{ name: 'tux', quantity: 10, priceCents: 2_599 }] });
  apply(machine, { kind: 'till', term: 1 });
  apply(machine, batch);
  apply(machine, { kind: 'import', products: [{ name: 'tux', quantity: 10, priceCents: 1 }], productsMax: 9 });
  return machine;
}

function restored(snapshot: string): StockStateMachine {
  const machine = new StockStateMachine();
  machine.restore(JSON.parse(snapshot));
  return machine;
}

/** Returns the snapshot as it is written by an earlier release that does not record costs. */
const earlierSnapshotOf = (machine: StockStateMachine): string =>
  JSON.stringify({ ...machine.ledger.snapshot(), openCosts: undefined });

describe('the cost (price times quantity) that the catalog stores for a sale until the order service has logged it', () => {
  it('is unchanged when the batch is resent after a price change', () => {
    expect(apply(catalogWithOpenSales(), batch)).toEqual({
      kind: 'sold',
      outcomes: ['insufficient_stock', 'sold'],
      results: [{ outcome: 'insufficient_stock' }, { outcome: 'sold', costCents: 7_797 }],
    });
  });

  it('survives a snapshot and is returned to the order service’s next leader', () => {
    const machine = restored(JSON.stringify(catalogWithOpenSales().snapshot()));

    expect(apply(machine, { kind: 'till', term: 2 })).toHaveProperty('open', [
      { ...rejected, outcome: 'insufficient_stock' },
      { ...sold, outcome: 'sold', costCents: 7_797 },
    ]);
  });

  it('is omitted, not recomputed from the new price, after restoring a snapshot from a release that stored no costs', () => {
    const machine = restored(earlierSnapshotOf(catalogWithOpenSales()));

    expect(apply(machine, batch)).toHaveProperty('results', [{ outcome: 'insufficient_stock' }, { outcome: 'sold' }]);
  });

  it('changes neither the state digest nor any part of the snapshot that earlier releases read', () => {
    const machine = catalogWithOpenSales();

    const earlier = earlierSnapshotOf(machine);

    expect(earlier).not.toMatch(/cost/i);
    expect(machine.digest()).toBe(createHash('sha256').update(earlier).digest('hex').slice(0, 16));
  });
});
