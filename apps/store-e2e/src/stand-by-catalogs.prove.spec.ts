import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import { hasEtcd, hasPostgres, startEtcd, startPostgres, type TestServer } from '@quorumkit/leader/internal/testing';
import { runCoherence } from '@toystore/chaos';
import { type ChaosCase, chaosRun } from './chaos-run.js';
import { Shoppers } from './shoppers.js';
import { startStoreUnderTest, type StoreUnderTest, toys, until } from './store-under-test.js';

describe('a store of three catalogs', () => {
  let under: StoreUnderTest | undefined;
  afterEach(async () => {
    await under?.stop();
    under = undefined;
  }, 60_000);

  it('sells on while the catalog that leads stays dead, and the catalogs agree when it is back', async () => {
    under = await startStoreUnderTest({ stock: 100_000, catalogs: 3 });
    const { store } = under;
    const shoppers = new Shoppers(store.url, toys, 4, { look: true });
    const sold = (): number => shoppers.acknowledged.length;
    await until('the shop is busy', async () => sold() > 50);

    const killed = await store.kill('catalog-leader');
    const before = sold();
    await until('orders go on', async () => sold() > before + 50);
    const { catalogLeader } = await store.status();
    store.start(killed.name);
    await store.waitUntilReady({ limitMs: 60_000 });
    const acknowledged = await shoppers.goHome();

    expect(catalogLeader).not.toBe(killed.name);
    expect(await store.verify({ acknowledged })).toMatchObject({
      ok: true,
      violations: [],
      orders: acknowledged.length,
    });
  }, 240_000);

  const cases: ChaosCase[] = [
    { title: 'killed', victims: ['catalog'], pauseShare: 0, seed: 31 },
    { title: 'paused', victims: ['catalog'], pauseShare: 1, seed: 32 },
    { title: 'cut off from the others', victims: ['catalog'], pauseShare: 0, cutShare: 1, seed: 33 },
    { title: 'killed, as is the leader of the orders', victims: ['catalog', 'leader'], pauseShare: 0.3, seed: 34 },
  ];

  it.each(cases)(
    'loses and doubles nothing, and shows no old stock, while the one that leads is $title',
    async (each) => {
      const report = await chaosRun({ ...each, catalogs: 3 });

      expect(report.violations).toEqual([]);
      expect(report.verify.ok).toBe(true);
      expect(report.acknowledged).toBeGreaterThan(0);
      expect(report.faults.length).toBeGreaterThan(0);
    },
    300_000,
  );

  it('is never older than an acknowledged sale at any frontend, while catalogs and frontends are killed, paused and cut off', async () => {
    const dataDir = await mkdtemp(join(tmpdir(), 'toystore-stand-bys-'));

    const report = await runCoherence({
      readers: 6,
      frontends: 2,
      catalogs: 3,
      reads: 20_000,
      meanGapMs: 1000,
      secondsMax: 300,
      // A machine may stall for seconds in the middle of an order. How long it waited for caches is judged exactly, in the catalog.
      saleSlackMs: 5000,
      seed: 42,
      dataDir,
    });

    expect(report.violations).toEqual([]);
    expect(report).toMatchObject({ ok: true, stale: 0 });
    expect(report.faults.length).toBeGreaterThan(0);
    await rm(dataDir, { recursive: true, force: true });
  }, 600_000);
});

const engines: readonly [string, boolean, () => Promise<TestServer>][] = [
  ['PostgreSQL', hasPostgres, startPostgres],
  ['etcd', hasEtcd, startEtcd],
];

for (const [name, isInstalled, start] of engines) {
  (isInstalled ? describe : describe.skip)(`two catalogs that keep their log on ${name}`, () => {
    it('lose and double nothing, and show no old stock, while the one that leads is killed or paused', async () => {
      const server = await start();
      try {
        const report = await chaosRun({
          title: name,
          victims: ['catalog'],
          pauseShare: 0.4,
          seed: 51,
          catalogs: 2,
          env: { ENGINE: server.url },
        });

        expect(report.violations).toEqual([]);
        expect(report.verify.ok).toBe(true);
        expect(report.acknowledged).toBeGreaterThan(0);
        expect(report.faults.length).toBeGreaterThan(0);
      } finally {
        await server.dispose();
      }
    }, 300_000);
  });
}
