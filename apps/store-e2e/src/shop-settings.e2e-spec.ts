import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { type LocalStore, startStore } from '@toystore/lab';
import { EarlierRelease, previousRelease } from './earlier-release/earlier-release.js';
import { allProcesses, stopUpgradedStore, UpgradedStore } from './earlier-release/upgraded-store.js';
import { labMain } from './lab-up.js';
import { until } from './store-under-test.js';

const euroShop = { CURRENCY: 'EUR', RESTOCK: 'off' };
/** What the lab of release 07f41ca writes to `last-settings.json` for that shop. */
const euroRecord = '{"isRestocking":false,"currency":"EUR"}';
const quickly = { RESTOCK_INTERVAL_MS: '10' };

let folder: string;
let store: LocalStore | undefined;

beforeEach(async () => void (folder = await mkdtemp(join(tmpdir(), 'toystore-settings-'))));
afterEach(async () => {
  await store?.stop();
  await stopUpgradedStore();
  await rm(folder, { recursive: true });
}, 60_000);

async function start(dataDir: string, env: Record<string, string> = {}): Promise<LocalStore> {
  await store?.stop();
  return (store = await startStore({ dataDir, env: { ...quickly, ...env } }));
}

/** Unpacks `fixtures/data-NAME.tar.gz`, and returns the data folder. */
async function unpack(name: string): Promise<string> {
  const dataDir = join(folder, name);
  const archive = fileURLToPath(new URL(`../fixtures/data-${name}.tar.gz`, import.meta.url));
  await mkdir(dataDir);
  await promisify(execFile)('tar', ['-xzf', archive, '-C', dataDir]);
  return dataDir;
}

const lab = (args: string[], env: Record<string, string> = {}) =>
  promisify(execFile)(process.execPath, [labMain, ...args], { env: { ...process.env, ...env } });

async function read({ url }: LocalStore, path: string) {
  return ((await (await fetch(url + path)).json()) as { data?: { currency?: string; quantity?: number } }).data;
}

async function sellOut({ url }: LocalStore): Promise<void> {
  const order = { method: 'POST', headers: { 'idempotency-key': 'all' }, body: '{"name":"tux","quantity":100}' };
  await until('the order is placed', async () => (await fetch(`${url}/orders`, order)).ok);
}

/** Gives the catalog the time for many rounds of restocking, and returns what shoppers then see. */
async function shown(running: LocalStore, toy = 'tux') {
  await sleep(500);
  let currency: string | undefined;
  await until('the currency is known', async () => Boolean((currency = (await read(running, '/store'))?.currency)));
  return { currency, quantity: (await read(running, `/products/${toy}`))?.quantity };
}

describe('a shop in euros without restocking', () => {
  it('keeps both settings in a restart, a live export and an offline export, until they are set again', async () => {
    const [shop, live, offline] = ['shop', 'live', 'offline'].map((name) => join(folder, name)) as [
      string,
      string,
      string,
    ];
    await sellOut(await start(shop, euroShop));

    expect(await shown(await start(shop))).toEqual({ currency: 'EUR', quantity: 0 });

    await store?.export(`${live}.toystore`);
    await store?.stop();
    await lab(['export', `${offline}.toystore`, '--offline', '--data-dir', shop]);
    for (const dataDir of [live, offline]) {
      const importing = ['import', `${dataDir}.toystore`, '--data-dir', dataDir];
      await expect(lab(importing, { CURRENCY: 'USD' })).rejects.toThrow(/are in EUR.*Nothing was changed/);
      await expect(lab(importing, { RESTOCK: 'on' })).rejects.toThrow(/had restocking off.*Nothing was changed/);
      const dryRun = lab([...importing, '--replace', '--dry-run'], { RESTOCK: 'on' });
      await expect(dryRun).rejects.toThrow('had restocking off');
      await lab(importing);
      await rm(join(dataDir, 'last-settings.json'));

      expect(await shown(await start(dataDir))).toEqual({ currency: 'EUR', quantity: 0 });
    }

    const changed = await start(offline, { CURRENCY: 'CHF', RESTOCK: 'on' });
    await until('the toy is restocked', async () => (await read(changed, '/products/tux'))?.quantity === 100);
    expect(await shown(changed)).toMatchObject({ currency: 'CHF' });
  }, 600_000);

  it('invents no stock in a rolling upgrade and a rollback, and needs no variables after the upgrade', async () => {
    const processes = ['catalog', 'order-1', 'frontend', 'order-3', 'order-2'];
    const upgraded = await UpgradedStore.start(previousRelease, processes, { ...euroShop, ...quickly });
    const { store: running, dataDir } = upgraded.under;
    await running.importToys({ list: Buffer.from('name,quantity,price\nowl,0,5\n'), apply: true });

    await upgraded.replaceUnderLoad(processes);
    await upgraded.replaceUnderLoad(['catalog'], 'earlier');
    expect(await shown(running, 'owl')).toEqual({ currency: 'EUR', quantity: 0 });
    await upgraded.replaceUnderLoad(['catalog']);
    await upgraded.expectEveryOrderOnce();
    await running.stop();

    expect(await shown(await start(dataDir), 'owl')).toEqual({ currency: 'EUR', quantity: 0 });
    await store?.stop();
  }, 600_000);
});

describe('a sold-out shop in euros without restocking, whose data is from release 07f41ca, which stores no settings', () => {
  it.each([
    ['its variables', euroShop, false],
    ['the lab’s record', {}, true],
  ])(
    'takes both settings from %s at the first start, and needs neither afterwards',
    async (_, env, hasRecord) => {
      const dataDir = await unpack('unstored-settings');
      const record = join(dataDir, 'last-settings.json');
      if (hasRecord) await writeFile(record, euroRecord);

      await (await start(dataDir, env)).stop();
      await rm(record, { force: true });

      expect(await shown(await start(dataDir))).toEqual({ currency: 'EUR', quantity: 0 });
    },
    300_000,
  );
});

describe('a shop in pounds with restocking, which has changed both settings during a rollback to release 07f41ca', () => {
  it('keeps the changed ones after the next upgrade', async () => {
    const dataDir = await unpack('rolled-back');
    await writeFile(join(dataDir, 'last-settings.json'), euroRecord);

    expect(await shown(await start(dataDir))).toEqual({ currency: 'EUR', quantity: 0 });
  }, 300_000);
});

describe('a shop in euros without restocking, after a rollback on an export of this release', () => {
  it('keeps both settings without its variables', async () => {
    const [file, restored] = [join(folder, 'shop.toystore'), join(folder, 'restored')];
    await sellOut(await start(join(folder, 'shop'), euroShop));
    await store?.export(file);
    await lab(['import', file, '--data-dir', restored]);
    await rm(join(restored, 'last-settings.json'));
    const earlier = await EarlierRelease.install(previousRelease, allProcesses);
    try {
      expect(await shown(await start(restored, earlier.env))).toEqual({ currency: 'EUR', quantity: 0 });
    } finally {
      await store?.stop();
      await earlier.remove();
    }
  }, 300_000);
});

describe('a store that never had a setting', () => {
  it('restocks after an import, whose verification has restocked nothing', async () => {
    const [file, restored] = [join(folder, 'shop.toystore'), join(folder, 'restored')];
    await sellOut(await start(join(folder, 'shop'), { RESTOCK_INTERVAL_MS: '1h' }));
    await store?.export(file);
    await store?.stop();

    await lab(['import', file, '--data-dir', restored], quickly);

    const idle = await start(restored, { RESTOCK_INTERVAL_MS: '1h' });
    expect(await shown(idle)).toEqual({ currency: 'USD', quantity: 0 });
    const running = await start(restored);
    await until('the toy is restocked', async () => (await read(running, '/products/tux'))?.quantity === 100);
  }, 300_000);
});
