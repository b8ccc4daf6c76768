import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { MemoryLogStore } from '@quorumkit/leader/internal/testing';
import { StockStateMachine } from '@toystore/domain/catalog';
import { RestockService } from '../restock/restock.service.js';
import { CatalogApp } from '../testing/catalog-app.js';

let home: string;
let folder: string;
let store: MemoryLogStore;

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'catalog-settings-'));
  folder = join(home, 'catalog');
  store = new MemoryLogStore();
  await mkdir(folder);
  await writeFile(join(folder, 'toys.csv'), 'name,quantity,price\ntux,0,9.99\n');
});
afterEach(() => rm(home, { recursive: true }));

/** Starts the catalog, runs one round of restocking unless `isIdle`, and stops it. */
async function run(env: Record<string, string>, { isIdle = false } = {}) {
  const catalog = await CatalogApp.start({ store, folder, env });
  if (!isIdle) await catalog.app.get(RestockService).round();
  const { settings } = catalog.app.get(StockStateMachine).ledger;
  const found = { settings, served: (await catalog.get('/store')).body, stock: await catalog.quantityOf('tux') };
  await catalog.stop();
  return found;
}

const shop = { CURRENCY: 'EUR', RESTOCK: 'off' };
const euroRecord = '{"isRestocking":false,"currency":"EUR"}';

describe("a catalog's CURRENCY and RESTOCK", () => {
  it.each([
    [{}, {}, {}, 100],
    [shop, {}, { currency: 'EUR', isRestocking: false }, 0],
    [shop, { CURRENCY: '', RESTOCK: '' }, { currency: 'EUR', isRestocking: false }, 0],
    [shop, { CURRENCY: 'USD' }, { currency: 'USD', isRestocking: false }, 0],
    [shop, { RESTOCK: 'on' }, { currency: 'EUR', isRestocking: true }, 100],
    [{}, { RESTOCK: 'off' }, { isRestocking: false }, 0],
    [{ CURRENCY: 'JPY' }, {}, { currency: 'JPY' }, 100],
  ])(
    'after starts with %j and %j are stored as %j, and a sold-out toy has %i',
    async (first, second, stored, stock) => {
      await run(first, { isIdle: true });

      const found = await run(second);

      expect(found).toEqual({
        settings: stored,
        served: { currency: (stored as { currency?: string }).currency },
        stock,
      });
    },
  );

  it.each([
    [euroRecord, {}, { currency: 'EUR', isRestocking: false }],
    [euroRecord, { CURRENCY: 'USD', RESTOCK: 'on' }, { currency: 'USD', isRestocking: true }],
    [euroRecord, { CURRENCY: 'JPY' }, { currency: 'JPY', isRestocking: false }],
    ['{"isRestocking":true,"currency":"USD"}', {}, {}],
    ['{"currency":"<b>"}', {}, {}],
    ['{"isRest', {}, {}],
    ['null', {}, {}],
  ])('with the record %s after a start with %j are stored as %j', async (record, earlier, stored) => {
    await run(earlier, { isIdle: true });
    await writeFile(join(home, 'last-settings.json'), record);
    await run({}, { isIdle: true });
    await rm(join(home, 'last-settings.json'));

    expect((await run({})).settings).toEqual(stored);
  });

  it('are not stored by a first start that rejects its toy list', async () => {
    await expect(run({ ...shop, TOYS_CSV: join(home, 'missing.csv') })).rejects.toThrow('missing.csv');

    expect((await run({})).settings).toEqual({});
  });
});
