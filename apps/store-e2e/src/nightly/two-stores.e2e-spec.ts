import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from '@jest/globals';
import type { StoreClient } from '@toystore/contracts';
import { startStoreUnderTest } from '../store-under-test.js';

/** Places an order as the API documentation recommends: it retries with the same key until the outcome is definite. */
async function order(shop: StoreClient, name: string, key: string): Promise<number> {
  for (;;) {
    const outcome = await shop.placeOrder({ name, quantity: 1, key, deadlineMs: 15_000 }).catch(() => undefined);
    if (outcome?.kind === 'placed') return outcome.orderNumber;
    if (outcome?.kind === 'insufficient_stock' || outcome?.kind === 'unknown_product') throw new Error(outcome.kind);
    await sleep(50);
  }
}

describe('a purchase that spans two stores', () => {
  it('is placed once in each store, although a leader is killed and every purchase is retried with the same key', async () => {
    const stores = await Promise.all(['tux', 'fox'].map(async (toy) => ({ toy, ...(await startStoreUnderTest()) })));
    try {
      const purchases = Array.from({ length: 40 }, (_, number) => `purchase-${number}`);
      const buy = async (purchase: string): Promise<readonly number[]> => {
        const numbers: number[] = [];
        for (const { toy, shop } of stores) numbers.push(await order(shop, toy, `${purchase}-${toy}`));
        return numbers;
      };

      const killed = order(stores[1]!.shop, 'fox', 'before').then(() => stores[1]!.store.kill('leader'));
      const bought = await Promise.all(purchases.map(buy));
      await stores[1]!.store.start((await killed).name);
      // Repeat everything, like a client that crashed before it had recorded its purchases.
      const again = await Promise.all(purchases.map(buy));

      expect(again).toEqual(bought);
      for (const [offset, { toy, store }] of stores.entries()) {
        const acknowledged = bought.map((numbers) => ({
          number: numbers[offset]!,
          name: toy,
          quantity: 1,
          source: 'here',
        }));
        const { violations, orders } = await store.verify({ acknowledged });
        expect({ violations, orders }).toEqual({ violations: [], orders: purchases.length + offset });
      }
    } finally {
      await Promise.all(stores.map((store) => store.stop()));
    }
  }, 300_000);
});
