import { afterEach, describe, expect, it } from '@jest/globals';
import { hasPostgres, startPostgres, type TestServer } from '@toystore/harness';
import { previousRelease } from './earlier-release/earlier-release.js';
import { allProcesses, stopUpgradedStore, UpgradedStore } from './earlier-release/upgraded-store.js';

let server: TestServer | undefined;

afterEach(async () => {
  await stopUpgradedStore();
  await server?.dispose();
  server = undefined;
}, 60_000);

describe('a store that runs the previous release', () => {
  it('is upgraded process by process, the frontend first, and rolled back: every order keeps its cost and its time', async () => {
    const store = await UpgradedStore.start(previousRelease, allProcesses);

    await store.replaceUnderLoad(allProcesses);
    await store.expectEveryOrderOnce();
    expect(await store.logVersion()).toBe(2);
    await store.replaceUnderLoad(allProcesses.toReversed(), 'earlier');

    await store.expectEveryOrderOnce();
    expect(await store.ordersWithoutTime()).toEqual([]);
    expect(store.acknowledged.filter(({ cost, quantity }) => cost !== (999 * quantity) / 100)).toEqual([]);
  }, 600_000);

  (hasPostgres ? it : it.skip)(
    'is upgraded process by process, the frontend last, with its log on PostgreSQL: no order is lost or duplicated',
    async () => {
      const processes = ['order-2', 'catalog', 'order-3', 'order-1', 'frontend'];
      server = await startPostgres();
      const store = await UpgradedStore.start(previousRelease, processes, { ENGINE: server.url });

      const deliver = () => store.under.store.correctToy({ key: 'a', action: 'set', name: 'tux', add: 5 });
      expect(await deliver()).toMatchObject({ replayed: false });

      await store.replaceUnderLoad(processes);

      expect(await deliver()).toMatchObject({ replayed: true });
      await store.expectEveryOrderOnce();
    },
    360_000,
  );
});
