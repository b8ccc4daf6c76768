import { randomUUID } from 'node:crypto';
import { afterEach, describe, expect, it } from '@jest/globals';
import { UndiciTransport } from '@toystore/contracts';
import { type AcknowledgedOrder, type CacheWaits, type ServiceStatus, timerAllowanceMs } from '@toystore/lab';
import { startStoreUnderTest, until, type StoreUnderTest } from './store-under-test.js';
import { StallTolerantClient } from './stall-tolerant-client.js';
import { metStall } from './stalls.js';

/** The longest that caches may delay a sale: the default `leaseMs` and `renewGuardMs`, plus an allowance for timers. */
const cacheWaitMsMax = 2_000 + 250 + timerAllowanceMs;

const takeoverStableMs = 1000;
const highestPriority = 'order-3';

describe('a store during a network partition', () => {
  let sut: StoreUnderTest;
  let acknowledged: AcknowledgedOrder[];
  let started: StoreUnderTest | undefined;
  afterEach(async () => {
    await started?.stop();
    started = undefined;
  }, 60_000);

  async function startCuttable(stock: number): Promise<void> {
    acknowledged = [];
    started = await startStoreUnderTest({ stock, faults: true });
    sut = started;
  }

  /** Retries with the same key until the order is acknowledged. Returns the number of attempts. */
  async function buy(name: string, quantity: number): Promise<number> {
    const key = randomUUID();
    let attempts = 0;
    await until(`the order of ${quantity} ${name} is acknowledged`, async () => {
      attempts += 1;
      const response = await sut.rawShop.placeOrder({ name, quantity, key, deadlineMs: 15_000 });
      if (response.kind !== 'placed') return false;
      acknowledged.push({ number: response.orderNumber, name, quantity, key, source: 'e2e' });
      return true;
    });
    return attempts;
  }

  async function statusOf(name: string): Promise<ServiceStatus> {
    const { services } = await sut.store.status();
    const found = services.find((service) => service.name === name);
    if (found === undefined) throw new Error(`There is no ${name}.`);
    return found;
  }

  async function leaderOtherThan(previous: string | undefined): Promise<string> {
    let leader: string | null = null;
    await until('a replica leads', async () => {
      ({ leader } = await sut.store.status());
      return leader !== null && leader !== previous;
    });
    return leader ?? '';
  }

  /** Returns the product's quantity and whether it was a cache hit, or undefined if the store responds with 503. */
  async function readStock(name: string): Promise<{ quantity: number; hit: boolean } | undefined> {
    const response = await fetch(`${sut.store.url}/products/${name}`, { signal: AbortSignal.timeout(15_000) });
    const body = (await response.json()) as { data?: { quantity: number } };
    if (response.status === 503) return undefined;
    if (body.data === undefined)
      throw new Error(`The product request returned ${response.status} ${JSON.stringify(body)}.`);
    return { quantity: body.data.quantity, hit: (response.headers.get('cache-status') ?? '').includes('; hit') };
  }

  /** Ways to partition the leader from each follower, and whether the deposed leader still receives later orders. */
  const isolations: readonly (readonly [
    what: string,
    cut: (leader: string, follower: string) => Promise<unknown>,
    hears: boolean,
  ])[] = [
    [
      'is partitioned from every follower in both directions',
      (leader, follower) => sut.store.cut(leader, follower),
      false,
    ],
    ['cannot send to any follower', (leader, follower) => sut.store.cut(leader, follower, { oneWay: true }), true],
    [
      'cannot receive from any follower',
      (leader, follower) => sut.store.cut(follower, leader, { oneWay: true }),
      false,
    ],
    [
      'has its connections to and from every follower refused',
      (leader, follower) => sut.store.cut(leader, follower, { refuse: true }),
      false,
    ],
  ];

  it.each(isolations)(
    'places orders under a new leader when the leader %s, and the old leader catches up after the partition heals',
    async (_, cut, receives) => {
      await startCuttable(1000);
      await buy('tux', 1);
      const deposed = await leaderOtherThan(undefined);
      const followers = ['order-1', 'order-2', 'order-3'].filter((name) => name !== deposed);
      const { orders: ordersBefore } = await statusOf(deposed);

      for (const follower of followers) await cut(deposed, follower);
      await Promise.all(['tux', 'fox', 'lego'].map((name) => buy(name, 2)));
      const successor = await leaderOtherThan(deposed);
      await buy('whale', 3);

      expect((await statusOf(successor)).orders).toBe(5);
      if (!receives) expect((await statusOf(deposed)).orders).toBe(ordersBefore);
      expect(await sut.store.heal()).toEqual({ cut: [] });
      await until('the replica has caught up', async () => (await statusOf(deposed)).orders === 5);
      await buy('frisbee', 1);
      const report = await sut.store.verify({ acknowledged });
      expect(report.violations).toEqual([]);
      expect(report.orders).toBe(6);
    },
    240_000,
  );

  it.each([
    ['is partitioned from', {}],
    ['has its connections refused by', { refuse: true }],
  ])(
    'replaces an order leader that %s the catalog, and returns leadership to that highest-priority replica after the partition heals',
    async (_, how) => {
      acknowledged = [];
      sut = started = await startStoreUnderTest({
        stock: 1000,
        faults: true,
        env: { TAKEOVER_STABLE_MS: String(takeoverStableMs) },
      });
      await buy('tux', 1);
      await until('the replica of the highest priority leads', async () => {
        return (await sut.store.status()).leader === highestPriority;
      });

      await sut.store.cut(highestPriority, 'catalog', how);
      await Promise.all(['tux', 'fox', 'lego'].map((name) => buy(name, 2)));
      await leaderOtherThan(highestPriority);
      // Keep buying for five times as long as a higher-priority replica waits before it takes over leadership.
      const end = performance.now() + 5 * takeoverStableMs;
      while (performance.now() < end) await buy('whale', 1);
      await leaderOtherThan(highestPriority);

      await sut.store.heal();
      await until('the replica of the highest priority leads again', async () => {
        await buy('frisbee', 1);
        return (await sut.store.status()).leader === highestPriority;
      });
      const report = await sut.store.verify({ acknowledged });
      expect(report.violations).toEqual([]);
    },
    240_000,
  );

  it('places an order once when it fails at a frontend that cannot reach the leader and is retried at another', async () => {
    acknowledged = [];
    sut = started = await startStoreUnderTest({
      stock: 1000,
      faults: true,
      frontends: 2,
      env: { ORDER_DEADLINE_MS: '1500' },
    });
    const leader = await leaderOtherThan(undefined);
    const key = randomUUID();
    const order = { name: 'tux', quantity: 3, key, deadlineMs: 15_000 };
    const [, other] = sut.store.urls;
    if (other === undefined) throw new Error('There is one frontend only.');
    const transport = new UndiciTransport({ baseUrl: other, receiver: 'store', connections: 1 });
    const otherShop = new StallTolerantClient(transport, { sessionId: 'e2e-2' });
    try {
      await sut.store.cut('frontend', leader, { refuse: true });
      const failed = await sut.rawShop.placeOrder(order);
      const placed = await otherShop.placeOrder(order);
      await sut.store.heal();

      expect(['no_leader', 'outcome_unknown', 'unavailable']).toContain(failed.kind);
      if (placed.kind !== 'placed') throw new Error(`The order request returned ${JSON.stringify(placed)}.`);
      acknowledged.push({ number: placed.orderNumber, name: 'tux', quantity: 3, key, source: 'e2e' });
      await until('the first frontend has found the leader again', async () => {
        const again = await sut.rawShop.placeOrder(order);
        return again.kind === 'placed' && again.orderNumber === placed.orderNumber;
      });
      const report = await sut.store.verify({ acknowledged });
      expect(report.violations).toEqual([]);
      expect(report.orders).toBe(1);
    } finally {
      await transport.close();
    }
  }, 240_000);

  async function cacheWaits(): Promise<CacheWaits> {
    let found: CacheWaits | undefined;
    await until('the catalog reports how long sales waited for caches', async () => {
      found = await sut.store.cacheWaits();
      return found !== undefined;
    });
    return found as CacheWaits;
  }

  /**
   * Buys one toy, and returns how long the catalog waited for cache invalidation, excluding any time for which its
   * process was stalled. A stall may cause the sale to be sent again, so the result is the mean of the waits.
   */
  async function buyAndMeasure(name: string): Promise<number> {
    const before = await cacheWaits();
    const sentAtMs = performance.now();
    expect(await buy(name, 1)).toBe(1);
    const after = await cacheWaits();
    expect(after.pid).toBe(before.pid);
    const waits = after.waits - before.waits;
    if (metStall(sentAtMs)) expect(waits).toBeGreaterThan(0);
    else expect(waits).toBe(1);
    return (after.totalRunningMs - before.totalRunningMs) / waits;
  }

  it.each([
    ['cannot reach', { oneWay: true }],
    ['is partitioned in both directions from', {}],
    ['has its connections refused to and from', { refuse: true }],
  ])(
    'delays only the first sale, by at most one cache lease, and shows no stale stock when the catalog %s a frontend',
    async (_, how) => {
      await startCuttable(100);
      await until('the cache is in use', async () => (await readStock('tux'))?.hit === true);
      await until('the other cached product is in use', async () => (await readStock('fox'))?.hit === true);

      await sut.store.cut('catalog', 'frontend', how);
      const first = await buyAndMeasure('tux');
      const [atFrontend] = (await sut.store.explain('tux')).frontends;
      const [shown, again] = await Promise.all([readStock('tux'), readStock('tux')]);
      const second = await buyAndMeasure('tux');
      const ofAnother = await buyAndMeasure('fox');

      expect(first).toBeLessThanOrEqual(cacheWaitMsMax);
      expect((await cacheWaits()).longestRunningMs).toBeLessThanOrEqual(cacheWaitMsMax);
      // If the lease were still valid after the sale was acknowledged, the frontend could serve stale stock.
      expect(atFrontend).toMatchObject({ kind: 'explained', wouldServe: 'pass', leaseRemainingMs: 0 });
      expect([undefined, 99]).toContain(shown?.quantity);
      expect([undefined, 99]).toContain(again?.quantity);
      expect(second).toBeLessThanOrEqual(timerAllowanceMs);
      expect(ofAnother).toBeLessThanOrEqual(timerAllowanceMs);
      expect([undefined, 98]).toContain((await readStock('tux'))?.quantity);
      expect((await sut.store.status()).cut).toMatchObject([{ a: 'catalog', b: 'frontend', ...how }]);
      await sut.store.heal({ a: 'frontend', b: 'catalog' });
      await until('the cache is in use again', async () => (await readStock('tux'))?.hit === true);
      expect(await readStock('tux')).toMatchObject({ quantity: 98, hit: true });
      expect((await sut.store.verify({ acknowledged })).violations).toEqual([]);
    },
    240_000,
  );
});
