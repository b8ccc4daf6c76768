import { expect } from '@jest/globals';
import { contentOf, type StoreClient } from '@toystore/contracts';
import type { AcknowledgedOrder } from '@toystore/lab';

const readersCount = 8;

/** Asserts that order numbers are unique, and that the store returns each order as it was acknowledged. */
export async function readBack(shop: StoreClient, orders: readonly AcknowledgedOrder[]): Promise<void> {
  expect(new Set(orders.map(({ number }) => number)).size).toBe(orders.length);
  const left = [...orders];
  const read = async (): Promise<void> => {
    for (let order = left.pop(); order !== undefined; order = left.pop()) {
      const { number, cost } = order;
      const result = await shop.order(number, { deadlineMs: 15_000, include: 'cost' });
      expect(result).toMatchObject({
        kind: 'order',
        order: { number, ...contentOf(order), ...(cost !== undefined && { cost }) },
      });
    }
  };
  await Promise.all(Array.from({ length: readersCount }, read));
}
