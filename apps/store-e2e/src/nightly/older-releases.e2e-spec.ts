import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import type { OrderRequest } from '@toystore/contracts';
import { release0bb942a } from '../earlier-release/earlier-release.js';
import { allProcesses, stopUpgradedStore, UpgradedStore } from '../earlier-release/upgraded-store.js';
import { toys, until } from '../store-under-test.js';

afterEach(stopUpgradedStore, 60_000);

const replicas = ['order-1', 'order-2', 'order-3'];

describe('a store of the first release', () => {
  const processes = ['order-1', 'catalog', 'order-3', 'order-2'] as const;

  it('makes a new replica report how to upgrade instead of joining, keeps selling, and is upgraded once it is stopped', async () => {
    const store = await UpgradedStore.start(1, processes);
    const log = (): Promise<string> => readFile(join(store.under.dataDir, 'order-1', 'service.log'), 'utf8');

    await store.replaceAtOnce(['order-1']);

    await until('the new replica logs why it cannot join', async () =>
      /order-2 and order-3 is too old.*or are stopped first/.test(await log()),
    );
    await expect(store.under.store.waitUntilReady({ limitMs: 3_000, names: ['order-1'] })).rejects.toThrow('order-1');
    await until('an order takes two entries', async () => (await store.entriesOfAnOrder()) === 2);
    expect(await store.logVersion()).toBe(0);

    await store.replaceAtOnce(processes.slice(1));
    await store.under.store.waitUntilReady({ limitMs: 60_000 });

    await until('an order takes one entry', async () => (await store.entriesOfAnOrder()) === 1);
    expect(await store.logVersion()).toBe(2);
    await store.expectEveryOrderOnce();
  }, 360_000);

  it('settles an order after the upgrade that was left pending while its catalog was down', async () => {
    const store = await UpgradedStore.start(1, processes);
    const { store: lab, rawShop } = store.under;
    const order = { name: 'fox', quantity: 2, key: 'left-open' };
    await store.place({ name: 'tux', quantity: 1, key: 'before' });
    await lab.kill('catalog', 'SIGKILL');
    expect(await rawShop.placeOrder({ ...order, deadlineMs: 60_000 })).toMatchObject({ kind: 'outcome_unknown' });

    await store.replaceAtOnce(['order-1', 'order-2', 'order-3']);
    await store.earlier.upgrade('catalog');
    lab.start('catalog');
    await lab.waitUntilReady({ limitMs: 60_000 });

    await until('the order is placed without a retry by the client', async () =>
      (await lab.status()).services.some(({ orders }) => orders === 2),
    );
    expect(await store.place(order)).toBe(1);
    await store.expectEveryOrderOnce();
  }, 360_000);
});

describe('a store of 0bb942a', () => {
  it('is upgraded process by process, the frontend first, and rolled back: no order is lost or duplicated', async () => {
    const store = await UpgradedStore.start(release0bb942a, allProcesses);

    await store.replaceUnderLoad(allProcesses.slice(0, -1));
    expect(store.acknowledged.filter(({ cost }) => cost !== undefined)).toEqual([]);
    await store.replaceUnderLoad(allProcesses.slice(-1));
    await until('orders have costs', async () => {
      await store.place({ name: 'tux', quantity: 3, key: randomUUID() });
      return store.acknowledged.at(-1)?.cost === 29.97;
    });
    await store.expectEveryOrderOnce();
    expect(await store.logVersion()).toBe(2);
    await store.untilStatusReports({ hasEarlierRelease: true });
    await store.replaceUnderLoad(allProcesses.toReversed(), 'earlier');

    await store.expectEveryOrderOnce({ wasRolledBack: true });
    const wrong = store.acknowledged.filter(
      ({ cost, quantity }) => cost !== undefined && cost !== (999 * quantity) / 100,
    );
    expect(wrong).toEqual([]);
  }, 600_000);
});

describe('a store of 5c0d30e', () => {
  it('accepts order notes once its replicas and its catalog are upgraded, and an old frontend still finds those orders', async () => {
    const store = await UpgradedStore.start(2, ['order-1', 'catalog']);
    const { rawShop, shop } = store.under;
    const order = { name: 'tux', quantity: 1, key: 'noted', note: 'for Ada' };
    const isRejectedFor = async (why: RegExp): Promise<boolean> => {
      const result = await rawShop.placeOrder({ ...order, deadlineMs: 30_000 });
      if (result.kind === 'placed') throw new Error('The note was taken too early.');
      return why.test(result.detail);
    };

    await until('the rejection names the old replica', () => isRejectedFor(/order-1 is of an earlier release/));
    await store.replaceUnderLoad(['order-1']);
    await until('the rejection names the old catalog', () => isRejectedFor(/the catalog is of an earlier release/));
    await store.replaceUnderLoad(['catalog']);
    expect(await store.logVersion()).toBe(2);
    const number = await store.place(order);

    expect(await store.logVersion()).toBe(3);
    expect(await shop.order(number)).toMatchObject({ order: { note: 'for Ada' } });
    await store.expectEveryOrderOnce();
    await store.replaceUnderLoad(['frontend'], 'earlier');
    expect(await shop.order(number)).toEqual({ kind: 'order', order: { number, name: 'tux', quantity: 1 } });
  }, 600_000);
});

describe('a store with corrections', () => {
  it('accepts the first correction once its last standby catalog is upgraded, alongside a frontend of 0bb942a', async () => {
    const store = await UpgradedStore.start(release0bb942a, ['catalog-3', 'frontend'], {}, { catalogs: 3 });
    const { store: lab, shop } = store.under;
    const removal = { key: 'removal', action: 'remove', name: 'tux' } as const;
    await expect(lab.correctToy(removal)).rejects.toThrow(/is of an earlier release.*Nothing was changed/);
    await store.replaceAtOnce(['catalog-3']);
    await lab.waitUntilReady({ limitMs: 60_000 });
    await store.place({ name: 'tux', quantity: 3, key: 'before' });
    expect(await shop.product('tux')).toMatchObject({ kind: 'product' });
    expect(await store.logVersion()).toBe(2);

    expect(await lab.correctToy(removal)).toMatchObject({ endedRollback: true });

    expect(await shop.product('tux')).toMatchObject({ kind: 'absent' });
    expect(await store.logVersion()).toBe(5);
    await store.expectEveryOrderOnce();
  }, 360_000);
});

describe('a store with costs', () => {
  it('works with a catalog, then a frontend, then a leader of 0bb942a', async () => {
    const store = await UpgradedStore.start(release0bb942a, []);
    const first = { name: 'tux', quantity: 3, key: 'first' };
    await store.place(first);
    await store.untilStatusReports({ hasEarlierRelease: false });

    await store.replaceUnderLoad(['catalog'], 'earlier');
    await store.untilStatusReports({ hasEarlierRelease: true });
    await store.setPrices(toys, '1.10');
    await store.place({ ...first, key: 'sold-by-the-old-catalog' });
    expect(store.acknowledged.at(-1)).toMatchObject({ cost: undefined });
    await store.replaceUnderLoad(['catalog']);
    await store.place({ ...first, key: 'sold-by-the-new-catalog' });
    expect(store.acknowledged.at(-1)).toMatchObject({ cost: 3.3 });
    expect(await store.send(first)).toMatchObject({ replayed: true, cost: 29.97 });
    await store.expectEveryOrderOnce();
    await store.replaceUnderLoad(['frontend', ...replicas], 'earlier');

    expect(await store.send(first)).not.toHaveProperty('cost');
    await store.expectEveryOrderOnce({ wasRolledBack: true });
  }, 600_000);

  it('is rolled back through snapshots with open sales, and is upgraded again', async () => {
    const store = await UpgradedStore.start(release0bb942a, []);
    const { store: lab } = store.under;
    const [first, open, old, last] = ['first', 'still-open', 'old', 'last'].map((key) => ({
      name: 'tux',
      quantity: 3,
      key,
    })) as [OrderRequest, OrderRequest, OrderRequest, OrderRequest];
    await store.place(first);
    await store.orderUntilSnapshots(replicas, '"prices"');
    // The catalog keeps the last sale open until the next batch. Price changes of other toys fill its log meanwhile.
    await store.place(open);
    const others = Array.from({ length: 4_000 }, (_, count) => `${'toy '.repeat(12)}${count}`);
    let price = 0;
    await until('the catalog has a snapshot with the open sale', async () => {
      await store.setPrices(others, String(++price));
      return store.hasSnapshot('catalog', open.key);
    });

    await store.replaceAtOnce(allProcesses, 'earlier');
    await lab.waitUntilReady({ limitMs: 60_000 });
    await store.setPrices(['tux'], '1.10');
    await store.place(old);
    expect(await store.send(open)).toMatchObject({ replayed: true });
    await store.expectEveryOrderOnce({ wasRolledBack: true });
    await store.replaceAtOnce(allProcesses);
    await lab.waitUntilReady({ limitMs: 60_000 });
    await store.place(last);

    const replays = await Promise.all([first, open, old, last].map((order) => store.send(order)));
    const costs = replays.map(({ cost }) => cost);
    // An earlier cost is gone if 0bb942a has taken a snapshot since. It never follows the new price.
    for (const cost of costs.slice(0, 2)) expect([29.97, undefined]).toContain(cost);
    expect(costs.slice(2)).toEqual([undefined, 3.3]);
    await store.expectEveryOrderOnce({ wasRolledBack: true });
  }, 600_000);

  it('verifies after one replica has lost its costs in a snapshot of 0bb942a', async () => {
    const store = await UpgradedStore.start(release0bb942a, []);
    const csv = (name: string): Promise<string> => readFile(join(store.under.dataDir, name, 'orders.csv'), 'utf8');
    await store.place({ name: 'tux', quantity: 3, key: 'first' });
    await store.replaceUnderLoad(['order-1'], 'earlier');
    await store.orderUntilSnapshots(['order-1'], '"salesThrough"');

    await store.replaceUnderLoad(['order-1']);

    await store.expectEveryOrderOnce({ wasRolledBack: true });
    await until('only the other replicas have the first cost', async () => {
      const [lost, kept] = [await csv('order-1'), await csv('order-2')];
      return lost.includes('\n0,tux,3,,\n') && kept.includes('\n0,tux,3,,29.97\n');
    });
  }, 600_000);
});
