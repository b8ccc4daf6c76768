import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { AcknowledgedOrder, ServiceStatus } from '@toystore/lab';
import { Balancer } from './balancer.js';
import { readBack } from './read-back.js';
import { Shoppers } from './shoppers.js';
import { startStoreUnderTest, toys, until, type StoreUnderTest } from './store-under-test.js';

const replicas = ['order-1', 'order-2', 'order-3'] as const;
const frontends = ['frontend', 'frontend-2'] as const;
const highestPriority = 'order-3';
const takeoverStableMs = 3_000;
/** Much longer than the load balancer needs to notice that a frontend is shutting down. */
const shutdownDelayMs = 2_000;

/** The tests share one store behind a load balancer, under steady load. No shopper's request may fail. */
describe('a store whose processes are stopped and restarted under load', () => {
  let sut: StoreUnderTest;
  let balancer: Balancer;
  const acknowledged: AcknowledgedOrder[] = [];

  beforeAll(async () => {
    sut = await startStoreUnderTest({
      stock: 1_000_000,
      env: { TAKEOVER_STABLE_MS: String(takeoverStableMs), SHUTDOWN_DELAY_MS: String(shutdownDelayMs) },
      frontends: frontends.length,
    });
    balancer = await Balancer.start(sut.store.urls);
    await allFrontendsAreUp();
  }, 180_000);
  afterAll(async () => {
    await balancer?.stop();
    await sut?.stop();
  }, 60_000);

  function allFrontendsAreUp(): Promise<void> {
    return until('the balancer sends requests to every frontend', () =>
      Promise.resolve(balancer.up().length === frontends.length),
    );
  }

  /** Runs `meanwhile` while six shoppers place orders, read products and look up their orders. */
  async function shopping(meanwhile: (shoppers: Shoppers) => Promise<void>): Promise<void> {
    const shoppers = new Shoppers(balancer.url, toys, 6, { look: true });
    try {
      await served(shoppers);
      await meanwhile(shoppers);
      await served(shoppers);
    } finally {
      acknowledged.push(...(await shoppers.stop()));
    }
    expect(shoppers.failed).toEqual([]);
    const report = await sut.store.verify({ acknowledged });
    expect(report.violations).toEqual([]);
    expect(report.replicas).toHaveLength(replicas.length);
    expect(report.orders).toBe(acknowledged.length);
    await readBack(sut.shop, acknowledged);
  }

  async function served(shoppers: Shoppers): Promise<void> {
    const before = shoppers.acknowledged.length;
    await until('the shoppers are served', () => Promise.resolve(shoppers.acknowledged.length >= before + 20));
  }

  async function leads(name: string): Promise<ServiceStatus> {
    let found: ServiceStatus | undefined;
    await until(`${name} leads`, async () => {
      const { leader, services } = await sut.store.status();
      found = services.find((service) => service.name === name);
      return leader === name;
    });
    return found as ServiceStatus;
  }

  it('returns leadership to the highest-priority replica after a crash, but only once it has been running again for TAKEOVER_STABLE_MS', async () => {
    await leads(highestPriority);

    await shopping(async (shoppers) => {
      await sut.store.kill(highestPriority, 'SIGKILL');
      await served(shoppers);
      // If order-1 has won the election, there is briefly no leader while order-2 takes over from it.
      const { leader: successor, services } = await until('a successor leads', async () => {
        const status = await sut.store.status();
        return status.leader !== null && status;
      });
      const termBetween = Math.max(...services.map(({ kind, term }) => (kind === 'order' ? (term ?? 0) : 0)));
      const { pid } = sut.store.start(highestPriority);
      const startedAtMs = performance.now();
      const again = await leads(highestPriority);

      expect(replicas).toContain(successor);
      expect(successor).not.toBe(highestPriority);
      expect(performance.now() - startedAtMs).toBeGreaterThan(takeoverStableMs);
      expect(again.term ?? 0).toBeGreaterThan(termBetween);
      expect(sut.store.services).toEqual(
        expect.arrayContaining([expect.objectContaining({ name: highestPriority, pid, state: 'running' })]),
      );
    });

    expect(sut.exits).toEqual([]);
  }, 240_000);

  it.each([
    ['all replicas, the lowest priority first', replicas],
    ['the leader first, then the other replicas and every frontend', [...[...replicas].reverse(), ...frontends]],
  ])(
    'fails no request during a rolling restart with SIGTERM of %s',
    async (_, order) => {
      await leads(highestPriority);
      const before = sut.store.services.map(({ pid }) => pid);

      await shopping(async (shoppers) => {
        for (const name of order) {
          await sut.store.kill(name, 'SIGTERM');
          sut.store.start(name);
          await sut.store.waitUntilReady({ limitMs: 60_000, names: [name] });
          await allFrontendsAreUp();
          await served(shoppers);
        }
        await leads(highestPriority);
      });

      const renewed = sut.store.services.filter(({ pid }) => !before.includes(pid)).map(({ name }) => name);
      expect(renewed.sort()).toEqual([...order].sort());
    },
    360_000,
  );
});
