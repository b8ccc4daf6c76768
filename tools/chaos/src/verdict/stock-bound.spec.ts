import { describe, expect, it } from '@jest/globals';
import { StockBound } from './stock-bound.js';

function tux(level = 100): StockBound {
  const bound = new StockBound();
  bound.learn('tux', level);
  return bound;
}

/** Records in `bound` that an order was sent and that it succeeded. */
function sell(bound: StockBound, quantity: number): void {
  bound.attempted('tux', quantity);
  bound.sold('tux', quantity);
}

describe('StockBound, which checks that the stock in a response is possible given the orders so far', () => {
  it('requires a response to reflect every sale acknowledged before the read was sent', () => {
    const bound = tux();
    sell(bound, 3);
    const known = bound.known('tux');

    expect(bound.judge('tux', { quantity: 97 }, known)).toBeUndefined();
    expect(bound.judge('tux', { quantity: 98 }, known)).toMatch(/shown 98 × tux; .* had left 97/);
  });

  it('accepts the stock before or after a sale that was in flight during the read', () => {
    const bound = tux();
    const known = bound.known('tux');
    bound.attempted('tux', 3);

    expect(bound.judge('tux', { quantity: 100 }, known)).toBeUndefined();
    expect(bound.judge('tux', { quantity: 97 }, known)).toBeUndefined();
  });

  it('reports stock that is lower than the orders can explain', () => {
    const bound = tux();
    bound.attempted('tux', 3);

    expect(bound.judge('tux', { quantity: 96 }, bound.known('tux'))).toMatch(/all orders ever sent leave 97/);
  });

  it('reports a response in which a rejected order has reduced the stock', () => {
    const bound = tux();
    bound.attempted('tux', 3);
    bound.refused('tux', 3);

    expect(bound.judge('tux', { quantity: 97 }, bound.known('tux'))).toMatch(/all orders ever sent leave 100/);
  });

  it.each([-1, 101])('reports a quantity that is negative or above the maximum stock of 100: %i', (quantity) => {
    expect(tux().judge('tux', { quantity }, tux().known('tux'))).toMatch(/never exceeds 100/);
  });

  it('accepts the stock before or after an unacknowledged restock', () => {
    const bound = tux(3);
    sell(bound, 3);
    const known = bound.known('tux');

    expect(bound.judge('tux', { quantity: 0 }, known)).toBeUndefined();
    expect(bound.judge('tux', { quantity: 3 }, known)).toBeUndefined();
    expect(bound.judge('tux', { quantity: 1 }, known)).toMatch(/shown 1 × tux; .* had left 0/);
  });

  it('requires a response to reflect a restock acknowledged before the read was sent', () => {
    const bound = tux(3);
    sell(bound, 3);
    const before = bound.known('tux');
    bound.restocked('tux', { position: 4, version: undefined });

    expect(bound.judge('tux', { quantity: 0 }, before)).toBeUndefined();
    expect(bound.judge('tux', { quantity: 0 }, bound.known('tux'))).toMatch(/shown 0 × tux; .* had left 3/);
    expect(bound.judge('tux', { quantity: 3 }, bound.known('tux'))).toBeUndefined();
  });

  it('infers a restock when a sold-out product is sold again, and requires later responses to reflect it', () => {
    const bound = tux(3);
    sell(bound, 3);
    sell(bound, 1);

    expect(bound.judge('tux', { quantity: 2 }, bound.known('tux'))).toBeUndefined();
    for (const quantity of [0, 1, 3]) {
      expect(bound.judge('tux', { quantity }, bound.known('tux'))).toMatch(/had left 2|orders ever sent leave 2/);
    }
  });

  it('still detects stale stock when a restock is acknowledged later than a sale of the restocked units', () => {
    const bound = tux(3);
    sell(bound, 3);
    sell(bound, 2);
    bound.restocked('tux', { position: 4, version: { epoch: 1, sequence: 5 } });

    expect(bound.judge('tux', { quantity: 3 }, bound.known('tux'))).toMatch(/had left 1/);
  });

  it('detects a stale response by its version even if its quantity equals the current stock', () => {
    const bound = tux(3);
    bound.attempted('tux', 4);
    bound.sold('tux', 4, { epoch: 2, sequence: 9 });
    const known = bound.known('tux');

    const judged = (epoch: number, sequence: number) =>
      bound.judge('tux', { quantity: 2, version: { epoch, sequence } }, known);

    expect(judged(2, 9)).toBeUndefined();
    expect(judged(3, 1)).toBeUndefined();
    expect(judged(2, 8)).toMatch(/version 2\.8; .* version 2\.9 had been acknowledged/);
    expect(judged(1, 20)).toMatch(/version 1\.20; /);
  });

  it('remembers the highest stock version when the responses to two orders arrive out of order', () => {
    const bound = tux();
    bound.attempted('tux', 2);
    bound.sold('tux', 1, { epoch: 2, sequence: 1 });
    bound.sold('tux', 1, { epoch: 1, sequence: 8 });

    expect(bound.known('tux').version).toEqual({ epoch: 2, sequence: 1 });
  });

  it("maps a quantity to its position in the product's history of sales and restocks, unless that is ambiguous", () => {
    const bound = tux(3);
    sell(bound, 3);
    const known = bound.known('tux');
    bound.attempted('tux', 2);

    // Each sold unit and each restock is one step. Step 3 sells out, 4 restocks, and 5 and 6 are the pending order.
    expect([0, 3, 2, 1].map((quantity) => bound.locate('tux', quantity, known))).toEqual([3, 4, 5, 6]);
    expect(bound.restockingBefore('tux', 6)).toBe(4);
    expect(bound.restockingBefore('tux', 3)).toBe(0);
    bound.attempted('tux', 1);
    expect(bound.locate('tux', 0, known)).toBeUndefined();
    expect(bound.locate('tux', 4, known)).toBeUndefined();
  });

  it('treats a product as possibly sold out between the sale of its last unit and the acknowledgement of its restock', () => {
    const bound = tux(2);

    const seen = [bound.mayBeSoldOut('tux')];
    sell(bound, 2);
    seen.push(bound.mayBeSoldOut('tux'));
    bound.restocked('tux', { position: 3, version: undefined });
    seen.push(bound.mayBeSoldOut('tux'));

    expect(seen).toEqual([false, true, false]);
  });

  it('throws for an unknown product', () => {
    expect(() => tux().known('fox')).toThrow(/stock of fox/);
  });
});
