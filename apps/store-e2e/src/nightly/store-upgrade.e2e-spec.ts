import { afterEach, describe, expect, it } from '@jest/globals';
import { hasEtcd, hasPostgres, startEtcd, startPostgres, type TestServer } from '@toystore/harness';
import { previousRelease } from '../earlier-release/earlier-release.js';
import { allProcesses, stopUpgradedStore, UpgradedStore } from '../earlier-release/upgraded-store.js';

let server: TestServer | undefined;

afterEach(async () => {
  await stopUpgradedStore();
  await server?.dispose();
}, 60_000);

for (const [engine, isInstalled, startServer] of [
  ['PostgreSQL', hasPostgres, startPostgres],
  ['etcd', hasEtcd, startEtcd],
] as const) {
  (isInstalled ? describe : describe.skip)(`a store that runs the previous release on ${engine}`, () => {
    it('is upgraded process by process and rolled back: no order is lost or duplicated', async () => {
      server = await startServer();
      const store = await UpgradedStore.start(previousRelease, allProcesses, { ENGINE: server.url });

      await store.replaceUnderLoad(allProcesses);
      await store.expectEveryOrderOnce();
      await store.replaceUnderLoad(allProcesses.toReversed(), 'earlier');

      await store.expectEveryOrderOnce();
      expect(await store.ordersWithoutTime()).toEqual([]);
    }, 600_000);
  });
}
