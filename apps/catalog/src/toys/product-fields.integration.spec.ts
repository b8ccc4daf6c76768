import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { MemoryLogStore } from '@quorumkit/leader/internal/testing';
import { jsonPost } from '@toystore/cluster/testing';
import {
  FlagProperty,
  FreeTextProperty,
  IntegerProperty,
  logVersionMax,
  ProductDetails,
  productFieldVersions,
} from '@toystore/contracts';
import { StockStateMachine } from '@toystore/domain/catalog';
import { LogVersion } from '@toystore/domain/upgrade';
import { parseToys } from '@toystore/toy-list';
import { CatalogApp } from '../testing/catalog-app.js';

// Declares fields as product-details.ts would. The lists are short, so no worker thread parses them.
for (const [field, type, decorator] of [
  ['motto', String, FreeTextProperty({ lengthMax: 500, optional: true })],
  ['pieceCount', Number, IntegerProperty({ max: 99, optional: true })],
  ['status', Boolean, FlagProperty({ optional: true })],
] as const) {
  Reflect.defineMetadata('design:type', type, ProductDetails.prototype, field);
  decorator(ProductDetails.prototype, field);
  Object.assign(productFieldVersions, { [field]: logVersionMax });
}

const plain = 'name,quantity,price\ntux,5,1\n';
const detailed = 'name,quantity,price,Motto,Piece count,status\ntux,5,1,=1+1,0,no\n';
const tux = { name: 'tux', quantity: 5, priceCents: 100 };
const details = { motto: '=1+1', pieceCount: 0, status: false };
let folder: string;
let store: MemoryLogStore;
let catalog: CatalogApp;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'catalog-fields-'));
  store = new MemoryLogStore({ name: 'catalog' });
});

afterEach(async () => {
  await catalog?.stop();
  await rm(folder, { recursive: true });
});

async function start(list: string) {
  await writeFile(join(folder, 'toys.csv'), list);
  catalog = await CatalogApp.start({ store, folder });
}

const products = async () => (await catalog.get('/products')).body['products'];
const send = (list: string, query = '') => catalog.sendToys(list, `apply=true&${query}`);

describe('optional product fields', () => {
  it('survive a sale, a correction, a restart and a snapshot', async () => {
    await start(detailed);
    expect(catalog.app.get(LogVersion).current).toBe(logVersionMax);

    await catalog.debit([{ intent: 1, name: 'tux', quantity: 1 }]);
    await catalog.call(jsonPost('/toys/corrections', { key: 'k', action: 'set', name: 'tux', priceCents: 200 }));
    await catalog.stop();
    await start(plain);
    const machine = catalog.app.get(StockStateMachine);
    machine.restore(JSON.parse(JSON.stringify(machine.snapshot())));

    expect(await products()).toEqual([{ name: 'tux', quantity: 4, priceCents: 200, ...details }]);
  });

  it('are set by an import, kept by a list without their column, and removed by an empty cell', async () => {
    await start(plain);

    expect((await send(detailed)).body).toMatchObject({ updated: 1, unchanged: 0 });
    expect(catalog.app.get(LogVersion).current).toBe(logVersionMax);
    await send(plain);
    expect(await products()).toEqual([{ ...tux, ...details }]);
    await send('name,quantity,price,Slogan\ntux,5,1,\n', 'column=motto%3DSlogan');
    expect(await products()).toEqual([{ ...tux, pieceCount: 0, status: false }]);
  });

  it('are exported as text that imports without a change', async () => {
    await start(detailed);

    const list = String((await catalog.call({ method: 'GET', url: '/toys' })).body);

    expect(list).toContain("'=1+1,0,false");
    expect((await send(list)).body).toMatchObject({ unchanged: 1 });
  });

  it('leave the stored product and the log version alone while no product has a value', async () => {
    await start(plain);

    await send('name,quantity,price,motto\ntux,5,1,\n');

    expect(JSON.stringify(catalog.app.get(StockStateMachine).ledger.find('tux'))).toMatch(
      /^{"name":"tux","priceCents":100,"initial":5,"restocked":0,"sold":0,"current":5,"changedAt":\d+}$/,
    );
    expect(catalog.app.get(LogVersion).current).toBe(0);
  });

  it.each([
    ['motto', 'x'.repeat(501)],
    ['pieceCount', '100'],
    ['pieceCount', 'many'],
    ['status', 'perhaps'],
  ])('reject a list with an invalid %s before the commit, or skip its row', async (field, cell) => {
    await start(plain);
    const list = `name,quantity,price,${field}\nowl,1,1,\nfox,1,1,${cell}\n`;

    expect(await send(list)).toMatchObject({
      status: 400,
      body: { detail: expect.stringContaining(`line 3: ${field}`) },
    });
    expect(await products()).toEqual([tux]);
    expect((await send(list, 'skip-invalid=true')).body).toMatchObject({ added: [{ name: 'owl' }] });
  });

  it('are rejected while a catalog does not support them', async () => {
    await start(plain);
    jest
      .spyOn(catalog.app.get(LogVersion), 'upgradeBlockerFor')
      .mockImplementation(async (version) => (version > 0 ? 'catalog-2 is of an earlier release' : undefined));

    expect(await send(detailed)).toMatchObject({ status: 400, body: { detail: expect.stringContaining('catalog-2') } });
    expect((await send(plain)).status).toBe(200);
    expect(await products()).toEqual([tux]);
  });

  it('cannot make an import exceed one log entry', async () => {
    await start(plain);
    const rows = Array.from({ length: 8000 }, (_, index) => `toy ${index},1,1,${'x'.repeat(500)}\n`);

    const parsed = parseToys(`name,quantity,price,motto\n${rows.join('')}`);

    expect(parsed).toMatchObject({ kind: 'invalid', problems: [{ wanted: expect.stringContaining('split') }] });
  });
});
