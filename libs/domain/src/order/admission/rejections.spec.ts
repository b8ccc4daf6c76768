import { describe, expect, it } from '@jest/globals';
import { keyReused, notSold, outcomeUnknown, overloaded, unavailable } from './rejections.js';

/** Clients display these messages and other programs compare them, so they must not change without a reason. */
describe('the error message for a rejected order', () => {
  const tux = { name: 'tux', quantity: 5 };

  it.each([
    [notSold('unknown_product', tux), "There is no product 'tux'."],
    [notSold('insufficient_stock', tux), "There are fewer than 5 of 'tux' in stock."],
    [keyReused, 'The Idempotency-Key was used for another order. Use a new key for a new order.'],
    [unavailable('the catalog does not answer'), 'The order was not placed: the catalog does not answer.'],
    [overloaded('4096 orders wait'), 'The order was not placed: 4096 orders wait.'],
    [outcomeUnknown('it was late'), 'The outcome is unknown: it was late. Retry with the same Idempotency-Key.'],
  ])('tells the client the reason: %j', ({ detail }, message) => {
    expect(detail).toBe(message);
  });
});
