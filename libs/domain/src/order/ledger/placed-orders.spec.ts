import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { ordersPerBlock } from './order-block.js';
import { PlacedOrders } from './placed-orders.js';

describe('PlacedOrders', () => {
  it('numbers orders from 0 and returns them unchanged, for any product name and quantity', async () => {
    const order = fc.record({
      name: fc.constantFrom('tux', 'Ente 🦆', '__proto__', ''),
      quantity: fc.oneof(fc.integer({ min: 1, max: 100_000 }), fc.constantFrom(65_535, 65_536, 2 ** 32 - 1)),
    });
    await fc.assert(
      fc.property(fc.array(order, { maxLength: 600 }), (given) => {
        const orders = new PlacedOrders();
        const numbers = given.map((order) => orders.place(order));

        expect(numbers).toEqual(given.map((_unused, number) => number));
        expect(orders.slice(0, given.length + 1)).toEqual(given.map((each, number) => ({ number, ...each })));
        const sold = orders.soldByProduct().reduce((sum, { quantity }) => sum + quantity, 0);
        expect(sold).toBe(given.reduce((sum, { quantity }) => sum + quantity, 0));
      }),
    );
  });

  it.each([-1, 0.5, 3, NaN])('returns undefined for the invalid or unassigned order number %p', (number) => {
    const orders = new PlacedOrders();
    for (let count = 0; count < 3; count++) orders.place({ name: 'tux', quantity: 1 });

    expect(orders.find(number)).toBeUndefined();
  });

  it('numbers and finds orders across the boundary between two storage blocks', () => {
    const orders = new PlacedOrders();
    for (let number = 0; number <= ordersPerBlock; number++)
      orders.place({ name: `toy ${number % 7}`, quantity: 1 + (number % 9) });

    expect(orders.count).toBe(ordersPerBlock + 1);
    expect(orders.slice(ordersPerBlock - 1, 9).map(({ number }) => number)).toEqual([
      ordersPerBlock - 1,
      ordersPerBlock,
    ]);
    expect(orders.find(ordersPerBlock)).toEqual({
      number: ordersPerBlock,
      name: `toy ${ordersPerBlock % 7}`,
      quantity: 1 + (ordersPerBlock % 9),
    });
  });
});
