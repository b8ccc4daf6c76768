import { randomUUID } from 'node:crypto';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { StoreClient, UndiciTransport } from '@toystore/contracts';
import type { AcknowledgedOrder } from '@toystore/lab';
import { startStoreUnderTest, until, type StoreUnderTest } from '../store-under-test.js';

/** The cache lease is long, so that it does not expire early in the test if the machine stalls. */
const leaseMs = 10_000;
const renewGuardMs = 250;
const stock = 1_000;

describe('a store with INVALIDATION_MODE=background (sales do not wait for cache invalidation)', () => {
  let sut: StoreUnderTest;
  let transports: UndiciTransport[] = [];
  let shops: StoreClient[] = [];
  const acknowledged: AcknowledgedOrder[] = [];

  beforeAll(async () => {
    sut = await startStoreUnderTest({
      stock,
      faults: true,
      frontends: 3,
      env: { INVALIDATION_MODE: 'background', LEASE_MS: String(leaseMs), DEBIT_TIMEOUT_MS: '25000' },
    });
    transports = sut.store.urls.map((baseUrl) => new UndiciTransport({ baseUrl, receiver: 'store', connections: 2 }));
    shops = transports.map((transport) => new StoreClient(transport, { sessionId: 'e2e-background' }));
  }, 180_000);
  afterEach(() => sut?.store.heal().then(() => undefined));
  afterAll(async () => {
    for (const transport of transports) await transport.close();
    await sut?.stop();
  }, 60_000);

  /** Buys one toy. Returns the catalog version that includes the sale, and the time of the acknowledgement. */
  async function buy(name: string): Promise<{ version: string; acknowledgedAtMs: number }> {
    const key = randomUUID();
    const result = await sut.shop.placeOrder({ name, quantity: 1, key, deadlineMs: 15_000 });
    if (result.kind !== 'placed') throw new Error(`The order request returned ${JSON.stringify(result)}.`);
    if (result.version === undefined) throw new Error('The order response has no Min-Catalog-Seq header.');
    acknowledged.push({ number: result.orderNumber, name, quantity: 1, key, source: 'e2e' });
    return { version: result.version, acknowledgedAtMs: performance.now() };
  }

  /** Returns the stock that a frontend shows, or undefined if the frontend reports that it is unavailable. */
  async function stockAt(shop: StoreClient, name: string, minVersion?: string): Promise<number | undefined> {
    const result = await shop.product(name, { minVersion, deadlineMs: 15_000 });
    if (result.kind === 'unavailable') return undefined;
    if (result.kind !== 'product') throw new Error(`The product request returned ${JSON.stringify(result)}.`);
    return result.product.quantity;
  }

  async function cachedEverywhere(name: string): Promise<void> {
    await until(`${name} is in every cache`, async () => {
      for (const shop of shops) await stockAt(shop, name);
      const { frontends } = await sut.store.explain(name);
      return frontends.every((frontend) => frontend.kind === 'explained' && frontend.wouldServe === 'hit');
    });
  }

  async function waitsCounted(): Promise<{ pid: number; waits: number } | undefined> {
    const counted = await sut.store.cacheWaits();
    return counted && { pid: counted.pid, waits: counted.waits };
  }

  it('serves fresh stock to reads that send the sale’s version, and stale stock to others for at most one lease', async () => {
    const [first, partitioned, undelivered] = shops as [StoreClient, StoreClient, StoreClient];
    await cachedEverywhere('tux');
    const waitsBefore = await waitsCounted();
    await sut.store.cut('catalog', 'frontend-2');
    await sut.store.cut('catalog', 'frontend-3', { oneWay: true, refuse: true });

    const { version, acknowledgedAtMs } = await buy('tux');
    const shownToOthers = await stockAt(partitioned, 'tux');
    const shownToBuyer = await Promise.all(shops.map((shop) => stockAt(shop, 'tux', version)));

    expect(waitsBefore).toBeDefined();
    expect(await waitsCounted()).toEqual(waitsBefore);
    expect(shownToOthers).toBe(stock);
    // The buyer requires the version that includes the sale. The partitioned frontend cannot load it from the catalog,
    // so it is unavailable to the buyer. The other two frontends reload the product.
    expect(shownToBuyer).toEqual([stock - 1, undefined, stock - 1]);

    await until('the partitioned frontend no longer shows the old stock', async () => {
      const sentAtMs = performance.now();
      const shown = await stockAt(partitioned, 'tux');
      if (shown === stock) expect(sentAtMs - acknowledgedAtMs).toBeLessThanOrEqual(leaseMs + renewGuardMs);
      return shown !== stock;
    });
    expect([undefined, stock - 1]).toContain(await stockAt(partitioned, 'tux'));
    await until(
      'a heartbeat has invalidated the frontend that receives no DELETE',
      async () => (await stockAt(undelivered, 'tux')) === stock - 1,
    );
    expect(await stockAt(first, 'tux')).toBe(stock - 1);

    await sut.store.heal();
    await cachedEverywhere('tux');
    expect(await Promise.all(shops.map((shop) => stockAt(shop, 'tux')))).toEqual(shops.map(() => stock - 1));
    expect((await sut.store.verify({ acknowledged })).violations).toEqual([]);
  }, 240_000);

  it('always shows buyers the stock after their own purchase, while other clients’ reads keep filling the caches', async () => {
    await cachedEverywhere('lego');
    await sut.store.cut('catalog', 'frontend-3', { oneWay: true, refuse: true });
    const others = new AbortController();
    const filling = shops.map(async (shop) => {
      while (!others.signal.aborted) await stockAt(shop, 'lego');
    });
    try {
      for (let sold = 1; sold <= 30; sold++) {
        const { version } = await buy('lego');

        const shown = await Promise.all(shops.map((shop) => stockAt(shop, 'lego', version)));

        expect(shown).toEqual(shops.map(() => stock - sold));
      }
    } finally {
      others.abort();
      await Promise.all(filling);
    }
    await sut.store.heal();
    expect((await sut.store.verify({ acknowledged })).violations).toEqual([]);
  }, 240_000);
});
