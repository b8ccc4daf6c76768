import { createHook } from 'node:async_hooks';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { MemoryLogStore } from '@quorumkit/leader/internal/testing';
import { jsonPost } from '@toystore/cluster/testing';
import { firstImportFile, toyListBytesMax, type ToyListReading } from '@toystore/contracts';
import { type InitialStock, initialStockToken } from '@toystore/domain/catalog';
import { CatalogApp } from '../testing/catalog-app.js';
import { longToyList } from '../testing/long-toy-list.js';

const list = 'Name,Stock,Depot stock,Price,SKU\nTop,3,4,2 €,T\n';
const bothStocks = { CURRENCY: 'EUR', TOYS_CSV_OPTIONS: '--column "quantity=*stock"' };
let folder: string;
let store: MemoryLogStore;
let catalog: CatalogApp | undefined;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'catalog-toys-'));
  store = new MemoryLogStore({ name: 'catalog' });
  await writeFile(join(folder, 'toys.csv'), list);
});

afterEach(async () => {
  await catalog?.stop();
  catalog = undefined;
  await rm(folder, { recursive: true });
});

async function start(env: Record<string, string>): Promise<CatalogApp> {
  await catalog?.stop();
  catalog = undefined;
  catalog = await CatalogApp.start({ store, folder, env });
  return catalog;
}

async function remove(app: CatalogApp, name: string): Promise<void> {
  const { statusCode } = await app.call(jsonPost('/toys/corrections', { key: 'k', action: 'remove', name }));
  expect(statusCode).toBe(200);
}

const savedReport = async (): Promise<unknown> => JSON.parse(await readFile(join(folder, firstImportFile), 'utf8'));

describe('a toy list (CSV) with an ambiguous column that may be a second stock count', () => {
  it('fails the catalog’s first start until TOYS_CSV_OPTIONS maps the column, and each attempt saves a report', async () => {
    await expect(start({})).rejects.toThrow(/"Depot stock" .* second stock[^]*TOYS_CSV_OPTIONS/);
    const stopped = await savedReport();
    const app = await start(bothStocks);

    expect(stopped).toEqual({ usable: false, text: expect.stringContaining('the column "Depot stock"') });
    expect(await savedReport()).toEqual({ usable: true, text: expect.stringContaining('Columns ignored: "SKU".') });
    expect(await app.quantityOf('Top')).toBe(7);
  });

  it('is ignored on a restart once the catalog has loaded its toys, so even invalid TOYS_CSV_OPTIONS do not fail that restart', async () => {
    await start(bothStocks);

    const app = await start({ ...bothStocks, TOYS_CSV_OPTIONS: '--unknown' });

    expect(await app.quantityOf('Top')).toBe(7);
  });

  it('is rejected by the import route until query parameters map the column', async () => {
    const app = await start(bothStocks);
    const drums = list.replace('Top', 'Drum');

    const stopped = await app.sendToys(drums, 'apply=true');
    const imported = await app.call({
      method: 'POST',
      url: '/toys/imports?apply=true&column=quantity%3DStock&column=quantity%3DDepot+stock',
      headers: { 'content-type': 'application/octet-stream' },
      payload: Buffer.from(drums),
    });

    expect(stopped).toMatchObject({
      status: 400,
      body: { detail: expect.stringContaining('the column "Depot stock"') },
    });
    expect(imported.json()).toMatchObject({ added: [{ name: 'Drum', quantity: 7 }], reading: { currency: 'EUR' } });
  });
});

describe('the currency of the prices in a toy list (CSV)', () => {
  it('fails the catalog’s first start until CURRENCY is that currency', async () => {
    await expect(start({ ...bothStocks, CURRENCY: '' })).rejects.toThrow(/prices in EUR: .* USD[^]*CURRENCY=EUR/);
    const app = await start(bothStocks);

    expect(await app.quantityOf('Top')).toBe(7);
  });

  it.each(['EUR', 'JPY'])('never fails a first start in %s with the sample list', async (currency) => {
    const sample = join(import.meta.dirname, '../../../../data/toys.csv');

    const app = await start({ CURRENCY: currency, TOYS_CSV: sample });

    expect(await app.quantityOf('tux')).toBe(100);
  });

  it('causes only a warning if it is a shared sign that the store’s currency does not use', async () => {
    const app = await start(bothStocks);
    const storeCurrencyFor = async (price: string) => {
      const { body } = await app.sendToys(`name,quantity,price\nDrum,1,${price}\n`, 'apply=false');
      return (body['reading'] as ToyListReading).storeCurrency;
    };

    expect(await Promise.all(['$2', '2 €', '2'].map(storeCurrencyFor))).toEqual(['EUR', undefined, undefined]);
  });
});

describe.each([
  ['on the main thread', ''],
  ['in a worker', '\n'.repeat(3_000)],
])('a toy list that is parsed %s', (_, padding) => {
  it.each([
    ['another currency', 'name,quantity,price\nDrum,1,1500 JPY\n', /prices in JPY.*CURRENCY/],
    ['an archived toy', 'name,quantity,price,status\nDrum,1,2,active\nTop,1,2,archived\n', /"Top".*toys remove/],
  ])('stops a dry run and an import if it has %s', async (_what, rows, message) => {
    const app = await start(bothStocks);

    for (const query of ['apply=false', 'apply=true'])
      expect(await app.sendToys(rows + padding, query)).toMatchObject({
        status: 400,
        body: { detail: expect.stringMatching(message) },
      });
    expect(await app.quantityOf('Drum')).toBeUndefined();
  });

  it('leaves a removed toy out and names it, also after a restart, until bring-back is set', async () => {
    await remove(await start(bothStocks), 'Top');
    const app = await start(bothStocks);
    const rows = `name,quantity,price\nTop,3,2\nDrum,1,5\n${padding}`;
    const top = { name: 'Top', quantity: 3, priceCents: 200 };

    for (const query of ['apply=false', 'apply=true', 'apply=true&bring-back=false'])
      expect((await app.sendToys(rows, query)).body).toMatchObject({
        leftOut: [top],
        reading: { warnings: [{ message: expect.stringMatching(/removed: "Top".*--bring-back/) }] },
      });
    expect((await app.sendToys(rows, 'apply=false&bring-back=true')).body).toMatchObject({ added: [top] });
    expect([await app.quantityOf('Top'), await app.quantityOf('Drum')]).toEqual([undefined, 1]);

    const { body } = await app.sendToys(rows, 'apply=true&bring-back=true');

    expect(body).not.toHaveProperty('leftOut');
    expect(await app.quantityOf('Top')).toBe(3);
  });

  it('changes nothing if it has only a removed toy, although that toy would now get another name', async () => {
    const app = await start(bothStocks);
    const header = 'Title,Option1 Value,Qty,Price\n';
    await app.sendToys(`${header}Red kite,red,1,2\nRed kite,blue,1,2\n`, 'apply=true');
    await remove(app, 'Red kite (red)');

    const { body } = await app.sendToys(`${header}Red kite,red,1,2\n${padding}`, 'apply=true');

    expect(body).toMatchObject({ applied: true, added: [], leftOut: [{ name: 'Red kite (red)' }] });
  });

  it.each([
    [{ TOYS_CSV_OPTIONS: '--encoding windows-1252' }, 'N\xf5ia \x80', 'Nõia €'],
    [{ TOYS_CSV_ENCODING: 'shift_jis' }, '\x82\xb1\x82\xdc', 'こま'],
  ])('in a code page fails the first start without %j', async (env, bytes, name) => {
    await writeFile(join(folder, 'toys.csv'), `name,quantity,price\n${bytes},3,2\n${padding}`, 'latin1');

    await expect(start({})).rejects.toThrow(/line 2 .*"CSV UTF-8".*--encoding[^]*TOYS_CSV_OPTIONS/);
    const app = await start(env);

    expect(await app.quantityOf(encodeURIComponent(name))).toBe(3);
  });
});

describe('likely mistakes in a toy list', () => {
  it('cause warnings at the first start, whose options may include the encoding', async () => {
    await writeFile(join(folder, 'toys.csv'), 'Name,Quantity,Cost\nchèvre,1,0.0001\nChevre,1,2\n', 'latin1');

    await start({ TOYS_CSV_OPTIONS: '--encoding windows-1252 --round-prices' });

    expect(await savedReport()).toMatchObject({
      text: expect.stringMatching(/Warning: .* 1 of 2 .* free.*\nWarning: .*"Chevre" and the new "chèvre"/),
    });
  });

  it('include a new name that resembles an existing one, until both exist', async () => {
    const app = await start(bothStocks);
    const warningsOf = async (query: string): Promise<unknown> =>
      ((await app.sendToys('name,quantity,price\nTOP,1,2\nTop,1,2\n', query)).body['reading'] as ToyListReading)
        .warnings;
    const similar = [{ message: expect.stringContaining('the new "TOP" and the existing "Top"') }];

    expect(await warningsOf('apply=false')).toEqual(similar);
    expect(await warningsOf('apply=true')).toEqual(similar);
    expect(await warningsOf('apply=true')).toBeUndefined();
  });
});

describe('a long toy list', () => {
  /** Counts the worker threads that start during `action`. Unlike a measured delay, this does not depend on load. */
  async function workersDuring(action: () => Promise<unknown>): Promise<number> {
    let count = 0;
    const hook = createHook({ init: (_id, type) => void (count += type === 'WORKER' ? 1 : 0) }).enable();
    await action().finally(() => hook.disable());
    return count;
  }

  it('is parsed off the main thread in a dry run and in an import', async () => {
    const app = await start(bothStocks);
    const long = longToyList(300);

    expect(await workersDuring(() => app.sendToys(long, 'apply=false'))).toBe(1);
    expect(await app.quantityOf('block-0')).toBeUndefined();
    expect(await workersDuring(() => app.sendToys(long, 'apply=true'))).toBe(1);
    expect(await app.quantityOf('block-299')).toBe(5);
  });

  it('is parsed off the main thread at the first start, and not again for a later term', async () => {
    await writeFile(join(folder, 'toys.csv'), longToyList(300));

    expect(await workersDuring(() => start({}))).toBe(1);
    expect(await catalog?.quantityOf('block-299')).toBe(5);
    expect(await workersDuring(async () => catalog?.app.get<InitialStock>(initialStockToken).read())).toBe(0);
  });

  it('is rejected without being parsed if it exceeds the size limit', async () => {
    const app = await start(bothStocks);

    const response = await app.sendToys(longToyList(1).padEnd(toyListBytesMax + 1, '\n'), 'apply=true');

    expect(response).toMatchObject({
      status: 400,
      body: { detail: expect.stringMatching(/nothing was changed: it has 4194305 bytes, .* at most 4194304/) },
    });
  });
});
