import { randomUUID } from 'node:crypto';
import { afterEach, describe, expect, it } from '@jest/globals';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCoherence } from '@toystore/chaos';
import type { ProductList } from '@toystore/contracts';
import { findFreeBasePort, portBlock } from '@toystore/lab';
import { CatalogGate } from './catalog-gate.js';
import { startStoreUnderTest, until, type StoreUnderTest } from './store-under-test.js';

/** Reads the stock 20,000 times while faults are injected, and expects no read to be stale. */
async function readUnderFaults(store: { frontends: number; catalogs?: number; seed: number }) {
  const dataDir = await mkdtemp(join(tmpdir(), 'toystore-coherence-'));

  const report = await runCoherence({
    ...store,
    readers: 6,
    reads: 20_000,
    // Faults are frequent, so that a short run has several. Each one ends before the next begins.
    meanGapMs: 1000,
    secondsMax: 300,
    // An order may take this much longer than a cache lease, because the test machine may stall for seconds. The
    // catalog separately measures how long each sale waits for cache invalidation.
    saleSlackMs: 5000,
    dataDir,
  });

  expect(report.violations).toEqual([]);
  expect(report).toMatchObject({ ok: true, stale: 0 });
  expect(report.faults.length).toBeGreaterThan(0);
  await rm(dataDir, { recursive: true, force: true });
  return report;
}

describe('the stock that shoppers see', () => {
  let sut: StoreUnderTest | undefined;
  let gate: CatalogGate | undefined;
  afterEach(async () => {
    await sut?.stop();
    await gate?.close();
    sut = undefined;
    gate = undefined;
  }, 60_000);

  async function stockOf(name: string): Promise<number> {
    const result = await (sut as StoreUnderTest).shop.product(name, { deadlineMs: 15_000 });
    if (result.kind !== 'product') throw new Error(`The product request returned ${JSON.stringify(result)}.`);
    return result.product.quantity;
  }

  async function buy(name: string, quantity: number): Promise<void> {
    const result = await (sut as StoreUnderTest).shop.placeOrder({
      name,
      quantity,
      key: randomUUID(),
      deadlineMs: 15_000,
    });
    if (result.kind !== 'placed') throw new Error(`The order request returned ${JSON.stringify(result)}.`);
  }

  it('is not stale when a sale happens while the frontend is loading the product into its cache', async () => {
    const port = await findFreeBasePort();
    gate = await CatalogGate.open(portBlock(port).catalog, '/products/tux');
    sut = await startStoreUnderTest({ port, stock: 100, env: { CATALOG_URL: gate.url } });
    gate.hold();
    const overtaken = stockOf('tux');
    await gate.responseHeld();

    await buy('tux', 7);
    gate.release();

    expect([93, 100]).toContain(await overtaken);
    expect(await stockOf('tux')).toBe(93);
    expect(await stockOf('tux')).toBe(93);
  }, 240_000);

  it('is restocked to 100 after it has sold out', async () => {
    sut = await startStoreUnderTest({ stock: 100, env: { RESTOCK_INTERVAL_MS: '1500' } });
    expect(await stockOf('fox')).toBe(100);

    await buy('fox', 100);

    const shown = await stockOf('fox');
    expect([0, 100]).toContain(shown);
    await until('fox is in stock again', async () => (await stockOf('fox')) === 100);
    expect((await sut.store.verify()).violations).toEqual([]);
  }, 240_000);

  it('is never stale at any of three frontends while frontends and the catalog are killed, paused and partitioned', async () => {
    const report = await readUnderFaults({ frontends: 3, seed: 41 });

    expect(report.checked).toBeGreaterThanOrEqual(20_000);
    expect(report.cacheWaits.waits).toBeGreaterThan(0);
    expect(report.cacheWaits.longestRunningMs).toBeLessThanOrEqual(2_000 + 250 + 50);
    const frontends = Object.values(report.byFrontend);
    expect(frontends).toHaveLength(3);
    expect(frontends.reduce((hits, reads) => hits + reads.hits, 0)).toBeGreaterThan(1000);
  }, 600_000);

  it('is never stale at any frontend while three catalogs and the frontends are killed, paused and partitioned', async () => {
    await readUnderFaults({ frontends: 2, catalogs: 3, seed: 42 });
  }, 600_000);

  it('is never stale in a list, while the frontend is partitioned or paused, or the catalog is killed', async () => {
    sut = await startStoreUnderTest({ stock: 100, faults: true, frontends: 2 });
    const { store } = sut;
    const lists = ['/products', '/products?page=1'].map((path) => `${store.urls[1]}${path}`);
    const tags = new Map<string, string>();
    /** Returns the stock of the first toy in a list of the second frontend, or else the status. */
    const read = async (url: string): Promise<number | string | undefined> => {
      const response = await fetch(url, { headers: { 'if-none-match': tags.get(url) ?? '"none"' } });
      const body = await response.text();
      if (response.status !== 200) return `status ${response.status}`;
      tags.set(url, response.headers.get('etag') ?? '');
      return (JSON.parse(body) as ProductList).data[0]?.quantity;
    };
    const poll = (): Promise<unknown[]> => Promise.all(lists.map(read));
    const firstAvailable = (url: string): Promise<number | string> =>
      until(`${url} is available`, async () => {
        const shown = await read(url);
        return shown !== 'status 503' && shown;
      });
    const unavailable = ['status 503', 'status 503'];
    expect([await poll(), await poll()]).toEqual([
      [100, 100],
      ['status 304', 'status 304'],
    ]);

    await store.cut('frontend-2', 'catalog');
    await buy('tux', 1);
    expect(await poll()).toEqual(unavailable);
    await store.heal();
    // Right after a timeout, the frontend gives the catalog only 250 ms to send the same list.
    expect(await Promise.all(lists.map(firstAvailable))).toEqual([99, 99]);

    await store.pause('frontend-2');
    await buy('tux', 1);
    store.resume('frontend-2');
    expect(await poll()).toEqual([98, 98]);

    await store.kill('catalog');
    expect(await poll()).toEqual(unavailable);
    store.start('catalog');
    await store.waitUntilReady({ limitMs: 60_000 });
    await buy('tux', 1);
    expect(await poll()).toEqual([97, 97]);
  }, 240_000);

  it('is current immediately after the frontend or the catalog is killed and restarted', async () => {
    sut = await startStoreUnderTest({ stock: 1000 });
    expect(await stockOf('lego')).toBe(1000);
    await buy('lego', 1);
    await sut.store.kill('catalog');
    sut.store.start('catalog');
    await sut.store.waitUntilReady({ limitMs: 60_000 });

    await buy('lego', 2);

    expect(await stockOf('lego')).toBe(997);
    await sut.store.kill('frontend');
    sut.store.start('frontend');
    await sut.store.waitUntilReady({ limitMs: 60_000 });
    expect(await stockOf('lego')).toBe(997);
  }, 240_000);
});
