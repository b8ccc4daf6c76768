import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { OrderOutcome } from '@toystore/contracts';
import { startStoreUnderTest, type StoreUnderTest } from './store-under-test.js';

describe('the highest cost that an order accepts', () => {
  let sut: StoreUnderTest;
  beforeAll(async () => {
    sut = await startStoreUnderTest({ stock: 100_000 });
  }, 180_000);
  afterAll(() => sut?.stop(), 60_000);

  const setPrice = (name: string, price: string): Promise<unknown> =>
    sut.store.importToys({ list: Buffer.from(`name,quantity,price\n${name},0,${price}\n`), apply: true });
  const buyThree = (name: string, maxCost?: number, key: string = randomUUID()): Promise<OrderOutcome> =>
    sut.shop.placeOrder({ name, quantity: 3, key, maxCost, deadlineMs: 30_000 });
  const orderCount = async (): Promise<number> => {
    const { violations, orders } = await sut.store.verify();
    expect(violations).toEqual([]);
    return orders;
  };

  it('lets an order buy at that cost or below it, and at any price if it is absent', async () => {
    await setPrice('tux', '46.99');

    const outcomes = [await buyThree('tux'), await buyThree('tux', 140.97), await buyThree('tux', 9_999_999_999_999)];

    expect(outcomes).toMatchObject([{ cost: 140.97 }, { cost: 140.97 }, { cost: 140.97 }]);
  });

  it('refuses an order that costs one cent more, with the new price, and places nothing', async () => {
    await setPrice('fox', '99');
    const before = await orderCount();

    const response = await fetch(`${sut.store.url}/orders`, {
      method: 'POST',
      headers: { 'max-cost': '296.99' },
      body: '{"name":"fox","quantity":3}',
    });

    expect(response.status).toBe(409);
    expect(await response.json()).toMatchObject({
      type: 'urn:toystore:problem:price-too-high',
      price: 99,
      detail: expect.stringMatching(/99\.00.*Nothing was placed/),
    });
    expect(await orderCount()).toBe(before);
    expect(await sut.shop.product('fox')).toMatchObject({ product: { quantity: 100_000 } });
  }, 60_000);

  it('holds while the price changes, and fails no other order of the same batch', async () => {
    const before = await orderCount();
    const outcomes: (readonly [limit: number | undefined, OrderOutcome])[] = [];

    for (let round = 0; round < 20; round++) {
      const change = setPrice('lego', round % 2 === 0 ? '50' : '9.99');
      let isChanged = false;
      const shoppers = [29.97, undefined, 29.97, 150, 29.97, 29.97].map(async (limit) => {
        do outcomes.push([limit, await buyThree('lego', limit)]);
        while (!isChanged);
      });
      await Promise.all([change.finally(() => (isChanged = true)), ...shoppers]);
    }

    const results = (limit: number | undefined): Set<unknown> =>
      new Set(outcomes.flatMap(([of, each]) => (of !== limit ? [] : each.kind === 'placed' ? each.cost : each.kind)));
    expect(results(29.97)).toEqual(new Set([29.97, 'price_too_high']));
    expect(new Set([...results(150), ...results(undefined)])).toEqual(new Set([29.97, 150]));
    expect(await orderCount()).toBe(before + outcomes.filter(([, { kind }]) => kind === 'placed').length);
  }, 180_000);

  it('does not change the first outcome of a key, whatever the price, the header and the leader are now', async () => {
    const placed = await buyThree('whale', 29.97, 'placed');
    await setPrice('whale', '20');
    const refused = await buyThree('whale', 29.97, 'refused');
    await setPrice('whale', '15');

    const { name } = await sut.store.kill('leader');

    expect([placed, refused]).toMatchObject([{ cost: 29.97 }, { kind: 'price_too_high', price: 20 }]);
    for (const limit of [0, 29.97, 1_000, undefined]) {
      expect(await buyThree('whale', limit, 'placed')).toEqual({ ...placed, replayed: true });
      expect(await buyThree('whale', limit, 'refused')).toEqual(refused);
    }
    expect(await buyThree('tux', 1_000, 'refused')).toMatchObject({ kind: 'key_reused' });
    sut.store.start(name);
    await sut.store.waitUntilReady({ limitMs: 60_000 });
  }, 180_000);
});
