import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from '@jest/globals';
import type { Election, Outcome, ReplicatedLog } from '@quorumkit/leader';
import type { StockCommand, StockResult } from '../stock/stock-command.js';
import { PriceGate } from './price-gate.js';

const change: StockCommand = { kind: 'import', products: [], productsMax: 1 };
const sale: StockCommand = { kind: 'sales', term: 1, till: 1, first: 1, recordedThrough: 0, orders: [] };

/** A gate before a log whose proposals end when the test says so. The kind of a barrier entry is `restock`. */
function newGate() {
  const state = { term: 1 };
  const kinds: string[] = [];
  const open: ((error?: Error) => void)[] = [];
  const propose = ({ kind }: StockCommand): Promise<Outcome<StockResult>> => {
    const outcome = { term: state.term } as Outcome<StockResult>;
    kinds.push(kind);
    return new Promise((resolve, reject) => open.push((error) => (error ? reject(error) : resolve(outcome))));
  };
  const log = { propose } as ReplicatedLog<StockCommand, StockResult>;
  const gate = new PriceGate(log, { state: () => state } as Election);
  return {
    state,
    kinds,
    change: () => gate.proposeChange(change, {}).catch((error: unknown) => error),
    sell: () => gate.atSettledPrices(() => propose(sale)).catch((error: unknown) => error),
    async endProposals(error?: Error): Promise<void> {
      await setImmediate();
      for (const end of open.splice(0)) end(error);
      await setImmediate();
    },
  };
}

describe('PriceGate', () => {
  it('needs one barrier for all sales until a price changes, even if that proposal times out', async () => {
    const { kinds, change, sell, endProposals } = newGate();

    void sell();
    await endProposals();
    void sell();
    void change();
    await endProposals(new Error('the deadline has passed'));
    void sell();
    await endProposals();

    expect(kinds).toEqual(['restock', 'sales', 'sales', 'import', 'restock', 'sales']);
  });

  it('proposes a waiting sale before the changes that arrive later', async () => {
    const { kinds, change, sell, endProposals } = newGate();

    void Promise.all([change(), sell(), change(), change()]);
    await endProposals();

    expect(kinds).toEqual(['import', 'restock', 'sales', 'import', 'import']);
  });

  it('repeats the barrier in a new term, because another leader may have changed a price', async () => {
    const { state, kinds, sell, endProposals } = newGate();
    void sell();
    await setImmediate();

    state.term = 3;
    await endProposals();
    await endProposals();

    expect(kinds).toEqual(['restock', 'restock', 'sales']);
  });

  it('fails a sale whose barrier fails, and continues with the next caller', async () => {
    const { kinds, change, sell, endProposals } = newGate();
    const error = new Error('not the leader');

    const [sold] = [sell(), change()];
    await endProposals(error);

    expect([await sold, kinds]).toEqual([error, ['restock', 'import']]);
  });
});
