import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from '@jest/globals';
import type { StoreClient } from '@toystore/contracts';
import { startStoreUnderTest } from '../store-under-test.js';

/** As the API says: the same key until there is an answer that stands. */
async function order(shop: StoreClient, name: string, key: string): Promise<number> {
  for (;;) {
    const outcome = await shop.placeOrder({ name, quantity: 1, key, deadlineMs: 15_000 }).catch(() => undefined);
    if (outcome?.kind === 'placed') return outcome.orderNumber;
    if (outcome?.kind === 'insufficient_stock' || outcome?.kind === 'unknown_product') throw new Error(outcome.kind);
    await sleep(50);
  }
}

describe('toys that are shared among two stores', () => {
  it('are sold once for each purchase of two, though a leader dies and every purchase is sent again', async () => {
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
      // As a shopper's program does that died before it had written down what it bought.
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
