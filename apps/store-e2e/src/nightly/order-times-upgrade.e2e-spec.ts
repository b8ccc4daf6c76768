import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import { releaseEb51999 } from '../earlier-release/earlier-release.js';
import { allProcesses, stopUpgradedStore, UpgradedStore } from '../earlier-release/upgraded-store.js';
import { until } from '../store-under-test.js';

const replicas = ['order-1', 'order-2', 'order-3'];

afterEach(stopUpgradedStore, 60_000);

it('a store without times is upgraded, rolled back and upgraded again, with snapshots in between', async () => {
  const store = await UpgradedStore.start(releaseEb51999, allProcesses);
  const { shop, dataDir } = store.under;
  const place = (key: string) => store.place({ name: 'tux', quantity: 1, key });
  const timeOf = async (number: number) => {
    const found = await shop.order(number, { include: 'time', deadlineMs: 30_000 });
    return found.kind === 'order' ? found.order.time : found;
  };
  const hasRow = (pattern: RegExp) => async () => {
    const read = (name: string) => readFile(join(dataDir, name, 'orders.csv'), 'utf8').catch(() => '');
    return (await Promise.all(replicas.map(read))).every((csv) => pattern.test(csv));
  };
  const time = expect.stringMatching(/:00Z$/);

  const before = await place('before');
  await store.replaceUnderLoad(allProcesses);
  const upgraded = await place('upgraded');
  await store.orderUntilSnapshots(replicas, '"times"');
  expect([await timeOf(before), await timeOf(upgraded)]).toEqual([undefined, time]);
  await store.expectEveryOrderOnce();

  await store.replaceUnderLoad(allProcesses.toReversed(), 'earlier');
  // A new toy's name appears only in the snapshots that are taken from here on.
  await store.under.store.importToys({ list: Buffer.from('name,quantity,price\nyo-yo,1,1.00\n'), apply: true });
  const rolledBack = await store.place({ name: 'yo-yo', quantity: 1, key: 'rolled-back' });
  await store.orderUntilSnapshots(replicas, '"yo-yo"');
  await store.expectEveryOrderOnce();
  await until('the files have no times', hasRow(/^.*,cost\n/));

  await store.replaceUnderLoad(allProcesses);
  const last = await place('last');

  await store.expectEveryOrderOnce();
  expect(await Promise.all([upgraded, rolledBack, last].map(timeOf))).toEqual([undefined, undefined, time]);
  await until('the files have times again', hasRow(new RegExp(`^${last},tux,1,.*,\\d{4}-.*$`, 'm')));
  expect(await readdir(join(dataDir, 'order-1'))).toContainEqual(expect.stringMatching(/^orders-.*\.csv$/));
}, 1_200_000);
