import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startStoreUnderTest, until, type StoreUnderTest } from './store-under-test.js';

describe('the order history', () => {
  let sut: StoreUnderTest;
  beforeAll(async () => {
    sut = await startStoreUnderTest({ stock: 100_000 });
  }, 180_000);
  afterAll(() => sut?.stop(), 60_000);

  async function place(quantity: number, key: string = randomUUID()): Promise<number> {
    const result = await sut.shop.placeOrder({ name: 'tux', quantity, key, deadlineMs: 15_000 });
    if (result.kind !== 'placed') throw new Error(`The order request returned ${JSON.stringify(result)}.`);
    return result.orderNumber;
  }

  it('numbers orders from 0 without gaps', async () => {
    expect([await place(1), await place(2), await place(3)]).toEqual([0, 1, 2]);
    expect(await sut.shop.order(1)).toMatchObject({ kind: 'order', order: { number: 1, name: 'tux', quantity: 2 } });
  }, 60_000);

  it('is complete on a replica that restarts after missing orders', async () => {
    const { leader } = await sut.store.status();
    const [follower = '', other = ''] = ['order-1', 'order-2', 'order-3'].filter((name) => name !== leader);
    await sut.store.kill(follower);
    for (let count = 0; count < 20; count++) await place(1);

    sut.store.start(follower);
    await sut.store.waitUntilReady({ limitMs: 60_000 });

    const report = await sut.store.verify();
    expect(report.violations).toEqual([]);
    expect(report.replicas).toHaveLength(3);
    expect(new Set(report.replicas.map(({ hash }) => hash)).size).toBe(1);
    const csv = (name: string): Promise<string> => readFile(join(sut.dataDir, name, 'orders.csv'), 'utf8');
    await until(
      'both replicas have written the same orders.csv',
      async () => (await csv(follower)) === (await csv(other)),
    );
    expect((await csv(follower)).trim().split('\n')).toHaveLength(1 + report.orders);
  }, 180_000);

  it('returns the original order number for a repeated idempotency key, also after a leader change', async () => {
    const key = randomUUID();
    const first = await place(4, key);
    const sameLeader = await place(4, key);
    await sut.store.kill('leader');

    const newLeader = await place(4, key);

    expect([sameLeader, newLeader]).toEqual([first, first]);
    for (const { name, state } of sut.store.services) if (state === 'dead') sut.store.start(name);
    await sut.store.waitUntilReady({ limitMs: 60_000 });
    expect((await sut.store.verify()).violations).toEqual([]);
  }, 180_000);

  it('rejects a repeated idempotency key with a different body, and places no order', async () => {
    const key = randomUUID();
    const number = await place(1, key);

    const other = await sut.shop.placeOrder({ name: 'tux', quantity: 2, key, deadlineMs: 15_000 });

    expect(other.kind).toBe('key_reused');
    expect(await sut.shop.order(number + 1)).toMatchObject({ kind: 'absent' });
  }, 60_000);

  it('keeps every order through a kill -9 of all five processes', async () => {
    const last = await place(5);
    await Promise.all(sut.store.services.map(({ name }) => sut.store.kill(name)));

    for (const { name } of sut.store.services) sut.store.start(name);
    await sut.store.waitUntilReady({ limitMs: 120_000 });

    await until('the last order is readable again', async () => (await sut.shop.order(last)).kind === 'order');
    expect((await sut.store.verify()).violations).toEqual([]);
    expect(await place(1)).toBe(last + 1);
  }, 240_000);
});
