import { execFile } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterEach, describe, expect, it } from '@jest/globals';
import { type OrderPlaced, UndiciTransport } from '@toystore/contracts';
import { type LocalStore, startStore } from '@toystore/lab';
import { StallTolerantClient } from './stall-tolerant-client.js';
import { until } from './store-under-test.js';

const deadlineMs = 30_000;
let dataDir: string;
let store: LocalStore;
let transport: UndiciTransport;
let shop: StallTolerantClient;

afterEach(async () => {
  await transport.close();
  await store.stop();
  await rm(dataDir, { recursive: true, force: true });
}, 60_000);

/** Starts a store on the data folder in `fixtures/data-NAME.tar.gz`. */
async function open(name: string): Promise<void> {
  dataDir = await mkdtemp(join(tmpdir(), `toystore-${name}-`));
  const archive = fileURLToPath(new URL(`../fixtures/data-${name}.tar.gz`, import.meta.url));
  await promisify(execFile)('tar', ['-xzf', archive, '-C', dataDir]);
  store = await startStore({ port: 'free', dataDir, env: { RESTOCK_INTERVAL_MS: '3600000' } });
  transport = new UndiciTransport({ baseUrl: store.url, receiver: 'store', connections: 1 });
  shop = new StallTolerantClient(transport);
}

async function place(key: string, name: string, quantity: number): Promise<OrderPlaced> {
  const result = await shop.placeOrder({ key, name, quantity, deadlineMs });
  if (result.kind !== 'placed') throw new Error(result.detail);
  return result;
}

async function timeOf(number: number): Promise<unknown> {
  const found = await shop.order(number, { deadlineMs });
  return found.kind === 'order' ? found.order.time : found;
}

function csvOf(replica: string): Promise<string> {
  return readFile(join(dataDir, replica, 'orders.csv'), 'utf8').catch(() => '');
}

async function expectValid(orders: number): Promise<void> {
  expect(await store.verify()).toMatchObject({ ok: true, violations: [], orders });
}

describe('a data folder of release ee1dd80, whose catalog was down when the last order was logged', () => {
  it('has that open intent completed once, without a retry by the client', async () => {
    await open('open-intent');

    await until('the order is placed', async () => (await store.status()).services.some(({ orders }) => orders === 2));

    expect(await place('left-open', 'fox', 2)).toMatchObject({ orderNumber: 1, replayed: true });
    expect(await place('before', 'tux', 1)).toMatchObject({ orderNumber: 0, replayed: true });
    expect(await shop.product('fox')).toMatchObject({ product: { quantity: 999_998 } });
    expect(await place('next', 'tux', 1)).toMatchObject({ orderNumber: 2, replayed: false });
    await expectValid(3);
  }, 240_000);
});

describe('a data folder that was rolled back to release 0bb942a, which has no costs', () => {
  it("keeps a sale that is unfinished in the catalog's snapshot, and computes no old cost from the new price", async () => {
    await open('open-sale');

    const [first, unfinished, rolledBack, next] = [
      await place('first', 'tux', 3),
      await place('still-open', 'tux', 3),
      await place('old', 'tux', 3),
      await place('next', 'tux', 3),
    ];

    expect([first, unfinished, rolledBack, next]).toMatchObject([
      { orderNumber: 0, replayed: true },
      { orderNumber: 1801, replayed: true },
      { orderNumber: 1802, replayed: true },
      { orderNumber: 1803, replayed: false, cost: 3.3 },
    ]);
    // A replica has lost these costs if release 0bb942a took a snapshot on it.
    for (const { cost } of [first, unfinished]) expect([29.97, undefined]).toContain(cost);
    expect(rolledBack.cost).toBeUndefined();
    await expectValid(1804);
  }, 240_000);

  it('passes verification although one replica has dropped the costs from its snapshot', async () => {
    await open('lost-costs');

    await expectValid(2099);

    await until('only the other replicas have the first cost', async () => {
      const [lost, kept] = [await csvOf('order-1'), await csvOf('order-2')];
      return /^0,tux,3,,,?$/m.test(lost) && kept.includes('\n0,tux,3,,29.97,');
    });
  }, 240_000);
});

describe('a data folder that was rolled back to release eb51999, which has dropped the times from its snapshots', () => {
  it('keeps every order, and records the times of new ones', async () => {
    await open('lost-times');

    expect(await place('next', 'tux', 1)).toMatchObject({ orderNumber: 3002, replayed: false });

    await expectValid(3003);
    const times = await Promise.all([0, 1801, 3002].map(timeOf));
    expect(times).toEqual([undefined, undefined, expect.stringMatching(/:00Z$/)]);
    await until('the file has times again', async () => /^3002,tux,1,.*,\d{4}-.*$/m.test(await csvOf('order-1')));
    expect(await readdir(join(dataDir, 'order-1'))).toContainEqual(expect.stringMatching(/^orders-.*\.csv$/));
  }, 240_000);
});

describe('a data folder that was rolled back to release 07f41ca, which has no Max-Cost', () => {
  it('replays the refusals from before the rollback, whose retries that release has not sold', async () => {
    await open('rolled-back');

    for (const key of ['refused', 'last'])
      expect(await shop.placeOrder({ key, name: 'fox', quantity: 3, deadlineMs })).toMatchObject({
        kind: 'price_too_high',
      });

    expect(await place('after', 'fox', 3)).toMatchObject({ orderNumber: 1, replayed: true });
    expect(await shop.product('fox')).toMatchObject({ product: { quantity: 94 } });
    await expectValid(3);
  }, 240_000);
});
