import { expect } from '@jest/globals';
import type { StoreClient } from '@toystore/contracts';
import type { AcknowledgedOrder } from '@toystore/lab';

const readersCount = 8;

/** An order with the time that the store must return for it, if the test knows that time. */
type ExpectedOrder = AcknowledgedOrder & { readonly time?: string | undefined };

/**
 * Asserts that order numbers are unique, and that the store returns each order as it was acknowledged. A lookup has no
 * note, so only `verify` compares notes.
 */
export async function readBack(shop: StoreClient, orders: readonly ExpectedOrder[]): Promise<void> {
  expect(new Set(orders.map(({ number }) => number)).size).toBe(orders.length);
  const left = [...orders];
  const read = async (): Promise<void> => {
    for (let order = left.pop(); order !== undefined; order = left.pop()) {
      const { number, name, quantity, cost, time } = order;
      const result = await shop.order(number, { deadlineMs: 15_000 });
      expect(result).toMatchObject({
        kind: 'order',
        order: {
          number,
          name,
          quantity,
          ...(cost !== undefined && { cost }),
          ...(time !== undefined && { time }),
        },
      });
    }
  };
  await Promise.all(Array.from({ length: readersCount }, read));
}
