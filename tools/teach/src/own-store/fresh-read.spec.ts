import { describe, expect, it } from '@jest/globals';
import { expectFreshRead } from './fresh-read.js';
import { StockHistory } from './stock-history.js';
import { Failed, Trial } from './trial.js';

interface Item {
  /** The stock after two of 60 units were sold. */
  readonly stock: number;
  /** The stock that every read shows, if the cache is stale. */
  readonly cached?: number;
  readonly refillsTo?: number;
  readonly oversells?: boolean;
  /** The positions of the orders that get no response, and take nothing. */
  readonly unanswered?: readonly number[];
}

/** Reads the item, and resolves to the quantities that the checker has ordered. */
async function readAfterSales({ stock, cached, refillsTo, oversells, unanswered = [] }: Item): Promise<number[]> {
  const ordered: number[] = [];
  const trial = {
    timeoutMs: 60_000,
    until: Trial.prototype.until,
    stockOf: async () => cached ?? stock,
    buy: async (_name: string, quantity: number) => {
      if (unanswered.includes(ordered.push(quantity) - 1)) return undefined;
      if (quantity > stock && !oversells) return { kind: 'insufficient_stock' };
      stock = refillsTo ?? stock - quantity;
      return { kind: 'placed' };
    },
  };
  const history = new StockHistory(60);
  history.addRound({ orders: 2, sales: 2 });
  await expectFreshRead(trial as unknown as Trial, 'ball', history, 7);
  return ordered;
}

describe('the read after the sales of a round', () => {
  it('causes no order if it shows every sale', async () => {
    expect(await readAfterSales({ stock: 58 })).toEqual([]);
  });

  it.each<[string, Item]>([
    ['to its full stock', { stock: 100 }],
    ['by one unit', { stock: 59 }],
    ['to the stock of the previous read', { stock: 60 }],
    ['after every sale', { stock: 60, refillsTo: 60 }],
    ['during an outage', { stock: 60, unanswered: [0] }],
    ['just before an outage', { stock: 60, unanswered: [1] }],
  ])('passes if the item was topped up %s', async (_case, item) => {
    expect(await readAfterSales(item)).toContain(59);
  });

  it.each<[string, Item, string]>([
    ['lacks one sale', { stock: 58, cached: 59 }, 'shows a stock of 59 after the sale of 2 of 60, in round 7.'],
    ['is older than the previous read', { stock: 58, cached: 100 }, 'an order of 59 was rejected'],
    ['stays cached through a top-up', { stock: 60, cached: 60 }, 'after the sale of 59 of 60'],
    ['is stale in a store that refills', { stock: 58, cached: 60, refillsTo: 100 }, 'an order of 59 was rejected'],
    ['is stale in a store that oversells', { stock: 58, cached: 60, oversells: true }, 'an order of 1600 succeeded'],
    ['is stale during an outage', { stock: 58, cached: 60, unanswered: [0] }, 'an order of 59 was rejected'],
  ])('fails if it %s', async (_case, item, message) => {
    const reading = readAfterSales(item);

    await expect(reading).rejects.toThrow(Failed);
    await expect(reading).rejects.toThrow(message);
  });
});
