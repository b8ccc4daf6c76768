import { afterEach, describe, expect, it } from '@jest/globals';
import { hasEtcd, hasPostgres, startEtcd, startPostgres, type TestServer } from '@toystore/harness';
import { type ChaosCase, expectToSurvive } from './chaos-run.js';
import { Shoppers } from './shoppers.js';
import { startStoreUnderTest, type StoreUnderTest, toys, until } from './store-under-test.js';

describe('a store with three catalog replicas', () => {
  let sut: StoreUnderTest | undefined;
  afterEach(async () => {
    await sut?.stop();
    sut = undefined;
  }, 60_000);

  it('keeps selling and books each delivery once while the catalog leader is down, and the catalogs agree after it restarts', async () => {
    sut = await startStoreUnderTest({ stock: 100_000, catalogs: 3 });
    const { store } = sut;
    const shoppers = new Shoppers(store.url, toys, 4, { look: true });
    const sold = (): number => shoppers.acknowledged.length;
    await until('the shop is busy', async () => sold() > 50);

    const deliver = (add: number) => store.correctToy({ key: `add${add}`, action: 'set', name: 'tux', add });
    await deliver(1000);
    const [killed] = await Promise.all([store.kill('catalog-leader'), deliver(200), deliver(-30)]);
    expect(await deliver(1000)).toMatchObject({ replayed: true });
    const before = sold();
    await until('more orders are placed', async () => sold() > before + 50);
    const { catalogLeader } = await store.status();
    store.start(killed.name);
    await store.waitUntilReady({ limitMs: 60_000 });
    const acknowledged = await shoppers.stop();

    expect(catalogLeader).not.toBe(killed.name);
    expect(await store.verify({ acknowledged })).toMatchObject({
      ok: true,
      violations: [],
      orders: acknowledged.length,
      products: expect.arrayContaining([expect.objectContaining({ name: 'tux', adjusted: 1170 })]),
    });
  }, 240_000);

  const cases: ChaosCase[] = [
    { title: 'partitioned from the others', victims: ['catalog'], pauseShare: 0, cutShare: 1, seed: 33 },
    { title: 'killed, along with the order leader', victims: ['catalog', 'leader'], pauseShare: 0.3, seed: 34 },
  ];

  it.each(cases)(
    'neither loses nor duplicates orders, and shows no stale stock, while the catalog leader is $title',
    async (each) => {
      await expectToSurvive({ ...each, catalogs: 3 });
    },
    300_000,
  );
});

const engines: readonly [string, boolean, () => Promise<TestServer>][] = [
  ['PostgreSQL', hasPostgres, startPostgres],
  ['etcd', hasEtcd, startEtcd],
];

for (const [name, isInstalled, start] of engines) {
  (isInstalled ? describe : describe.skip)(`two catalogs that keep their log on ${name}`, () => {
    it('neither lose nor duplicate orders, and show no stale stock, while their leader is killed or paused', async () => {
      const server = await start();
      try {
        await expectToSurvive({
          victims: ['catalog'],
          pauseShare: 0.4,
          seed: 51,
          catalogs: 2,
          env: { ENGINE: server.url },
        });
      } finally {
        await server.dispose();
      }
    }, 300_000);
  });
}
