import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import type { OrderRequest } from '@toystore/contracts';
import { release0bb942a, release261264a } from '../earlier-release/earlier-release.js';
import { allProcesses, stopUpgradedStore, UpgradedStore } from '../earlier-release/upgraded-store.js';
import { until } from '../store-under-test.js';

afterEach(stopUpgradedStore, 60_000);

const replicas = ['order-1', 'order-2', 'order-3'];

describe('a store that runs the first release', () => {
  const processes = ['order-1', 'catalog', 'order-3', 'order-2'] as const;

  it('keeps selling when a single upgraded replica cannot join the old ones, and completes the upgrade once all old processes are replaced together', async () => {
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

  it('completes, after the upgrade, an order that was left pending while the old catalog was down', async () => {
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

describe('a store that runs the earlier release 0bb942a', () => {
  it('cannot be upgraded one replica at a time: an upgraded replica logs why it cannot join until all other processes are upgraded together', async () => {
    const store = await UpgradedStore.start(release0bb942a, allProcesses);
    const log = (): Promise<string> => readFile(join(store.under.dataDir, 'order-1', 'service.log'), 'utf8');
    await store.place({ name: 'tux', quantity: 3, key: 'before' });

    await store.replaceAtOnce(['order-1']);

    await until('the new replica logs why it cannot join', async () => /is too old.*stopped first/.test(await log()));
    await expect(store.under.store.waitUntilReady({ limitMs: 3_000, names: ['order-1'] })).rejects.toThrow('order-1');

    await store.replaceAtOnce(allProcesses.filter((name) => name !== 'order-1'));
    await store.under.store.waitUntilReady({ limitMs: 60_000 });
    await store.place({ name: 'tux', quantity: 3, key: 'after' });

    expect(store.acknowledged.map(({ cost }) => cost)).toEqual([undefined, 29.97]);
    await until(
      'status reports the old order',
      async () => (await store.under.store.condition()).hasEarlierRelease === true,
    );
    await store.expectEveryOrderOnce();
  }, 360_000);
});

describe('a store that records order costs, rolled back to the release 0bb942a that has no costs', () => {
  it("keeps every order through the rollback and a later upgrade, even if the catalog's snapshot contains an unfinished sale", async () => {
    const store = await UpgradedStore.start(release0bb942a, []);
    const { store: lab } = store.under;
    const [first, open, old, last] = ['first', 'still-open', 'old', 'last'].map((key) => ({
      name: 'tux',
      quantity: 3,
      key,
    })) as [OrderRequest, OrderRequest, OrderRequest, OrderRequest];
    await store.place(first);
    await store.orderUntilSnapshots(replicas, '"prices"');
    // The catalog treats its last sale as not yet recorded in the order log until the next batch of orders arrives.
    // Price changes of other toys then fill its log until it takes a snapshot that contains this unfinished sale.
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
    // The cost of an earlier order is lost if release 0bb942a has taken a snapshot since. It must never be recomputed
    // from the new price.
    for (const cost of costs.slice(0, 2)) expect([29.97, undefined]).toContain(cost);
    expect(costs.slice(2)).toEqual([undefined, 3.3]);
    await store.expectEveryOrderOnce({ wasRolledBack: true });
  }, 600_000);

  it('still passes verification after a rolled-back replica has dropped the costs from its snapshot', async () => {
    const store = await UpgradedStore.start(release0bb942a, []);
    const csv = (name: string): Promise<string> => readFile(join(store.under.dataDir, name, 'orders.csv'), 'utf8');
    await store.place({ name: 'tux', quantity: 3, key: 'first' });
    await store.replaceUnderLoad(['order-1'], 'earlier');
    await store.orderUntilSnapshots(['order-1'], '"salesThrough"');

    await store.replaceUnderLoad(['order-1']);

    await store.expectEveryOrderOnce({ wasRolledBack: true });
    await until('only the other replicas have the first cost', async () => {
      const [lost, kept] = [await csv('order-1'), await csv('order-2')];
      return /^0,tux,3,,,?$/m.test(lost) && kept.includes('\n0,tux,3,,29.97,');
    });
  }, 600_000);
});

describe('a store whose catalog runs release 261264a', () => {
  it('rejects a delivery until the catalog is upgraded', async () => {
    const store = await UpgradedStore.start(release261264a, ['catalog']);
    const deliver = () => store.under.store.correctToy({ key: 'a', action: 'set', name: 'tux', add: 5 });
    await expect(deliver()).rejects.toThrow(/earlier release.*Nothing was changed/);

    await store.replaceUnderLoad(['catalog']);

    expect(await deliver()).toMatchObject({ replayed: false, endedRollback: true });
  }, 360_000);
});
