import { execFile, spawnSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, describe, expect, it } from '@jest/globals';
import { type AcknowledgedOrder, type LocalStore, startStore } from '@toystore/lab';
import { labMain } from '../lab-up.js';
import { until } from '../store-under-test.js';

const ending: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const end of ending.splice(0).reverse()) await end();
});

async function start(options: Parameters<typeof startStore>[0]): Promise<LocalStore> {
  const store = await startStore(options);
  ending.push(() => store.stop());
  return store;
}

/** Places orders concurrently until it is stopped. An order that fails is not retried. */
function shop({ url }: LocalStore) {
  const acknowledged: AcknowledgedOrder[] = [];
  let isOpen = true;
  const shoppers = ['tux', 'fox', 'whale'].map(async (name) => {
    while (isOpen) {
      const response = await fetch(`${url}/orders`, { method: 'POST', body: JSON.stringify({ name, quantity: 1 }) });
      const { data } = (await response.json()) as { readonly data?: { readonly order_number: number } };
      if (data !== undefined) acknowledged.push({ number: data.order_number, name, quantity: 1, source: 'shopper' });
      await sleep(data === undefined ? 200 : 5);
    }
  });
  const stop = async (): Promise<void> => {
    isOpen = false;
    await Promise.all(shoppers);
  };
  return { acknowledged, stop };
}

/** Starts a store, and waits until it has acknowledged some orders. */
async function busyStore(catalogs = 1) {
  const folder = await mkdtemp(join(tmpdir(), 'toystore-lost-files-'));
  ending.push(() => rm(folder, { recursive: true, force: true }));
  const dataDir = join(folder, 'store');
  const notices: string[] = [];
  const env = { RESTOCK_INTERVAL_MS: '200', ORDER_DEADLINE_MS: '2000' };
  const store = await start({ dataDir, catalogs, env, onNotice: (notice) => notices.push(notice) });
  const shoppers = shop(store);
  ending.push(() => shoppers.stop());
  await until('orders are placed', () => Promise.resolve(shoppers.acknowledged.length >= 20));
  const lab = (...command: string[]): Promise<{ readonly ok: boolean; readonly output: string }> =>
    new Promise((resolve) =>
      execFile(process.execPath, [labMain, ...command, '--data-dir', dataDir], (error, stdout, stderr) =>
        resolve({ ok: error === null, output: stdout + stderr }),
      ),
    );
  const reported = (text: string): Promise<void> =>
    until(`the lab reports "${text}"`, () => Promise.resolve(notices.some((notice) => notice.includes(text))));
  return { folder, dataDir, store, shoppers, lab, reported };
}

/** A member may write its loss marker during the deletion. `rm` then leaves that folder, but deletes everything else. */
const remove = (path: string): void => void spawnSync('rm', ['-rf', path]);

async function orderStatus({ url }: LocalStore): Promise<number> {
  return (await fetch(`${url}/orders`, { method: 'POST', body: '{"name":"lego","quantity":1}' })).status;
}

describe('a running store whose files are deleted [needs Linux]', () => {
  it.each([
    { what: 'the whole data folder', paths: [''], catalogs: 1 },
    { what: 'the folders of two order replicas', paths: ['order-1', 'order-2'], catalogs: 1 },
    { what: 'the folder of the only catalog', paths: ['catalog'], catalogs: 1 },
    { what: 'the whole data folder with three catalogs', paths: [''], catalogs: 3 },
  ])(
    'reports the loss of $what, acknowledges no further order, and exports every acknowledged one',
    async ({ paths, catalogs }) => {
      const { folder, dataDir, store, shoppers, lab, reported } = await busyStore(catalogs);
      const importFrom = join(folder, 'saved.toystore');

      for (const path of paths) remove(join(dataDir, path));

      expect([503, 504]).toContain(await orderStatus(store));
      await reported('Do not stop the store');
      expect((await lab('status')).output).toMatch(/Orders are refused.*DATA FILES ARE MISSING.*export/s);
      expect(await lab('verify')).toEqual({ ok: false, output: expect.stringContaining('data-on-disk') });
      const { services } = await store.status();
      for (const { url } of services.filter(({ storage }) => storage === 'missing'))
        expect((await fetch(`${url}/health/ready`)).status).toBe(503);
      expect(await lab('export', importFrom)).toMatchObject({ ok: true });
      await shoppers.stop();
      expect(await lab('down')).toMatchObject({ ok: true });

      if (paths.length === 1) await expect(start({ dataDir })).rejects.toThrow('log-was-lost');
      const restored = await start({ dataDir: join(folder, 'restored'), importFrom });
      expect(await restored.verify({ acknowledged: shoppers.acknowledged })).toMatchObject({ ok: true });
    },
    300_000,
  );

  it('names the members that may have later orders than its export', async () => {
    const { folder, dataDir, store, lab, reported } = await busyStore();
    await store.kill('order-1');

    remove(dataDir);

    await reported('Do not stop the store');
    expect((await lab('export', join(folder, 'saved.toystore'))).output).toContain('order-1 did not respond');
  }, 300_000);

  it('keeps selling without the folder of the order leader, which is then rebuilt', async () => {
    const { dataDir, store, shoppers, reported } = await busyStore();
    const lost = (await store.status()).leader ?? 'order-3';

    remove(join(dataDir, lost));

    await reported('rebuild-a-member');
    const placed = shoppers.acknowledged.length;
    await until('more orders are placed', () => Promise.resolve(shoppers.acknowledged.length >= placed + 20));
    expect((await store.status()).leader).not.toBe(lost);
    await store.kill(lost, 'SIGTERM');
    await rm(join(dataDir, lost), { recursive: true, force: true });
    await store.startAndWait();
    await shoppers.stop();
    expect(await store.verify({ acknowledged: shoppers.acknowledged })).toMatchObject({ ok: true });
  }, 300_000);
});
