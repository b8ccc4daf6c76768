import { describe, expect, it } from '@jest/globals';
import { StockHistory } from './stock-history.js';

type Round = [sales: number, shown: number];

/** Each round has two orders. */
function highReads(stock: number, rounds: Round[]) {
  const history = new StockHistory(stock);
  return rounds.flatMap(([sales, shown]) => {
    history.addRound({ orders: 2, sales });
    const high = shown > history.stockMax ? [shown] : [];
    history.addRead(shown);
    return high;
  });
}

describe('StockHistory', () => {
  // prettier-ignore
  it.each<[string, number, Round[]]>([
    ['every sale', 60, [[2, 58], [2, 56]]],
    ['an unknown order that takes its unit late', 60, [[1, 59], [2, 56], [2, 54]]],
    ['an unknown order that returns its unit', 60, [[1, 58], [2, 56], [2, 55]]],
    ['more sales than the previous read had', 1, [[2, 0]]],
  ])('accepts reads that show %s', (_case, stock, rounds) => {
    expect(highReads(stock, rounds)).toEqual([]);
  });

  // prettier-ignore
  it.each<[string, number, Round[], number]>([
    ['one sale', 60, [[2, 59]], 59],
    ['both sales', 60, [[2, 60]], 60],
    ['the sale before an unknown order', 60, [[1, 60]], 60],
    ['a sale, after an unknown order that took nothing', 60, [[1, 59], [2, 58]], 58],
    ['more sales than an unknown order can return', 60, [[1, 58], [2, 58]], 58],
  ])('doubts a read that lacks %s', (_case, stock, rounds, high) => {
    expect(highReads(stock, rounds)).toEqual([high]);
  });

  // prettier-ignore
  it('doubts a restock, but not an unknown order that returns its unit afterwards', () => {
    expect(highReads(60, [[1, 70], [2, 69]])).toEqual([70]);
  });
});
