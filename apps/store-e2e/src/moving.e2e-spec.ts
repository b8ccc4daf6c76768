import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterEach, describe, expect, it } from '@jest/globals';
import { type OrderPlaced, UndiciTransport } from '@toystore/contracts';
import { hasEtcd, hasPostgres, startEtcd, startPostgres, type TestServer } from '@toystore/harness';
import { type LocalStore, startStore, type VerifyReport } from '@toystore/lab';
import { StallTolerantClient } from './stall-tolerant-client.js';
import { Shoppers } from './shoppers.js';
import { until } from './store-under-test.js';

/** Written by the first release that had `lab export`. It contains 32 orders, and order 0 has the key `fixture-0`. */
const firstExport = fileURLToPath(new URL('../fixtures/export-1.toystore', import.meta.url));

const ending: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const end of ending.splice(0).reverse()) await end();
});

function ends<T extends TestServer>(server: T): T {
  ending.push(() => server.dispose());
  return server;
}

async function placeOrder(store: LocalStore, key: string) {
  const transport = new UndiciTransport({ baseUrl: store.url, receiver: 'store', connections: 1 });
  const order = { name: 'tux', quantity: 1, key, deadlineMs: 60_000 } as const;
  return new StallTolerantClient(transport).placeOrder(order).finally(() => transport.close());
}

const engines = [
  ...(hasPostgres ? [async () => ends(await startPostgres()).url] : []),
  ...(hasEtcd ? [async () => ends(await startEtcd()).url] : []),
];
if (engines.length < 2)
  console.warn('NO PostgreSQL or etcd: no store moves there. Debian: apt-get install postgresql etcd-server.');

describe('a store that is exported and imported', () => {
  it('keeps orders, idempotency keys and stock when an old export moves through local disk, PostgreSQL and etcd', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'toystore-moving-'));
    ending.push(() => rm(folder, { recursive: true, force: true }));
    const inFolders = () => Promise.resolve('');
    let importFrom = firstExport;
    let orders = 32;

    for (const [place, engine] of [inFolders, ...engines, inFolders].entries()) {
      const dataDir = join(folder, `store-${place}`);
      const env = { ENGINE: await engine(), RESTOCK_INTERVAL_MS: '3600000' };
      const store = await startStore({ port: 'free', dataDir, importFrom, env });
      ending.push(() => store.stop());

      expect(await placeOrder(store, 'fixture-0')).toMatchObject({ kind: 'placed', orderNumber: 0, replayed: true });
      expect(await placeOrder(store, `new-${place}`)).toMatchObject({ kind: 'placed', orderNumber: orders });
      expect(await placeOrder(store, 'new-0')).toMatchObject({ orderNumber: 32, replayed: true, cost: 25.99 });
      expect(await store.verify()).toMatchObject({ ok: true, orders: (orders += 1) });
      importFrom = join(folder, `${place}.toystore`);
      expect(await store.export(importFrom, { withoutOrders: true })).toMatchObject({ orders });
      await store.stop();
      // An import into an existing store is always rejected, so the data of two stores is never mixed.
      await expect(startStore({ port: 'free', dataDir, importFrom, env })).rejects.toMatchObject({
        code: 'store-exists',
      });
    }
  }, 600_000);

  it.each([
    ['0bb942a', 'export-0bb942a.toystore', 'data-7.json', undefined],
    ['f488cf2', 'export-f488cf2.toystore', 'data-9.json', undefined],
    ['aecdfe7', 'export-aecdfe7.toystore', 'data-10.json', undefined],
    ['90fe840', 'export-2.toystore', 'data-11.json', undefined],
    ['ff3c7a8', 'export-3.toystore', 'data-12.json', undefined],
    ['261264a', 'export-4.toystore', 'data-13.json', undefined],
    ['4c524f4', 'export-5.toystore', 'data-14.json', undefined],
    ['eb51999', 'export-6.toystore', 'data-15.json', undefined],
    ['ecfd655', 'export-7.toystore', 'data-16.json', '2027-01-04T12:50:00Z'],
    ['07f41ca', 'export-8.toystore', 'data-17.json', '2027-01-05T05:03:00Z'],
    ['5dda80c', 'export-9.toystore', 'data-18.json', '2027-01-08T19:48:00Z'],
  ])(
    'has the orders, idempotency keys and stock of the data folder that release %s exported',
    async (release, exported, verified, time) => {
      const dataDir = await mkdtemp(join(tmpdir(), 'toystore-moving-'));
      ending.push(() => rm(dataDir, { recursive: true, force: true }));
      const importFrom = fileURLToPath(new URL(`../fixtures/${exported}`, import.meta.url));
      const report = await readFile(new URL(`../fixtures/${verified}`, import.meta.url), 'utf8');
      const { orders, products, replicas } = JSON.parse(report) as VerifyReport;

      const store = await startStore({ port: 'free', dataDir, importFrom, env: { RESTOCK_INTERVAL_MS: '3600000' } });
      ending.push(() => store.stop());

      expect(await store.verify()).toMatchObject({
        ok: true,
        orders,
        products,
        replicas: replicas.map(({ hash }) => ({ hash })),
      });
      const cost = release === '0bb942a' ? undefined : 25.99;
      const replayed = await placeOrder(store, 'stored-0');
      expect(replayed).toMatchObject({ orderNumber: 0, replayed: true });
      expect((replayed as OrderPlaced).cost).toBe(cost);
      const first = await fetch(`${store.url}/orders/0`);
      expect(await first.json()).toEqual({ data: { number: 0, name: 'tux', quantity: 1, cost, time } });
      expect(await placeOrder(store, 'next')).toMatchObject({ orderNumber: orders, replayed: false });
    },
    240_000,
  );

  it('has the orders of each replica read once by the import command', async () => {
    const dataDir = await mkdtemp(join(tmpdir(), 'toystore-moving-'));
    ending.push(() => rm(dataDir, { recursive: true, force: true }));
    const lab = fileURLToPath(new URL('../../../tools/lab/dist/main.js', import.meta.url));
    const args = [lab, 'import', firstExport, '--data-dir', dataDir, '--json'];

    const { stdout } = await promisify(execFile)(process.execPath, args, {
      env: { ...process.env, LOG_LEVEL: 'debug' },
    });

    const log = await readFile(join(dataDir, 'order-1', 'service.log'), 'utf8');
    expect(JSON.parse(stdout)).toMatchObject({ orders: 32 });
    expect(log.match(/"\/orders[?"]/g)).toHaveLength(1);
  }, 240_000);

  it('is backed up under load without a failed request, and the backup has every order acknowledged before it', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'toystore-backup-'));
    ending.push(() => rm(folder, { recursive: true, force: true }));
    const env = { RESTOCK_INTERVAL_MS: '200' };
    const store = await startStore({ port: 'free', dataDir: join(folder, 'store'), env });
    ending.push(() => store.stop());
    const shoppers = new Shoppers(store.url, ['tux', 'fox', 'whale'], 8);
    await until('many orders are placed', () => Promise.resolve(shoppers.acknowledged.length >= 50));

    const importFrom = join(folder, 'backup.toystore');
    const before = [...shoppers.acknowledged];
    const { orders } = await store.export(importFrom);
    await shoppers.stop();

    expect(shoppers.failed).toEqual([]);
    expect(orders).toBeGreaterThanOrEqual(before.length);
    const restored = await startStore({ port: 'free', dataDir: join(folder, 'restored'), importFrom, env });
    ending.push(() => restored.stop());
    expect(await restored.verify({ acknowledged: before })).toMatchObject({ ok: true, orders });
    expect(await store.verify({ acknowledged: shoppers.acknowledged })).toMatchObject({ ok: true });
  }, 300_000);
});
