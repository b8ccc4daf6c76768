import { describe, expect, it } from '@jest/globals';
import { StockHistory } from './stock-history.js';

type Round = [sales: number, shown: number];

/** Each round has two orders, of an item whose full stock is 100. */
function staleReads(stock: number, rounds: Round[]) {
  const history = new StockHistory(stock, 100);
  return rounds.flatMap(([sales, shown]) => {
    history.addRound({ orders: 2, sales });
    const stale = history.isStale(shown) ? [shown] : [];
    history.addRead(shown);
    return stale;
  });
}

describe('StockHistory', () => {
  // prettier-ignore
  it.each<[string, number, Round[]]>([
    ['every sale', 60, [[2, 58], [2, 56]]],
    ['a restock', 60, [[2, 70], [2, 68]]],
    ['a top-up before the sales', 98, [[2, 98]]],
    ['an unknown order that takes its unit late', 60, [[1, 59], [2, 56], [2, 54]]],
    ['an unknown order that returns its unit', 60, [[1, 58], [2, 56], [2, 55]]],
    ['an unknown order that takes its unit after a top-up', 99, [[1, 98], [2, 97]]],
    ['an unknown order that returns its unit after a restock', 60, [[1, 70], [2, 69]]],
  ])('accepts reads that show %s', (_case, stock, rounds) => {
    expect(staleReads(stock, rounds)).toEqual([]);
  });

  // prettier-ignore
  it.each<[string, number, Round[], number]>([
    ['one sale', 60, [[2, 59]], 59],
    ['both sales', 60, [[2, 60]], 60],
    ['the sale before an unknown order', 60, [[1, 60]], 60],
    ['a sale, after an unknown order that took nothing', 60, [[1, 59], [2, 58]], 58],
    ['more sales than an unknown order can return', 60, [[1, 58], [2, 58]], 58],
  ])('rejects a read that lacks %s', (_case, stock, rounds, stale) => {
    expect(staleReads(stock, rounds)).toEqual([stale]);
  });
});
