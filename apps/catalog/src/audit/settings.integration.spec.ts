import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import { MemoryLogStore } from '@quorumkit/leader/internal/testing';
import { CatalogApp } from '../testing/catalog-app.js';

const ending: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const end of ending.splice(0).reverse()) await end();
});

async function start(toy: string, env: Record<string, string> = {}): Promise<CatalogApp> {
  const folder = await mkdtemp(join(tmpdir(), 'catalog-settings-'));
  ending.push(() => rm(folder, { recursive: true, force: true }));
  await writeFile(join(folder, 'toys.csv'), `name,quantity,price\n${toy},5,9.99\n`);
  const catalog = await CatalogApp.start({ store: new MemoryLogStore(), folder, env });
  ending.push(() => catalog.stop());
  return catalog;
}

const settingsOf = async (catalog: CatalogApp) => (await catalog.get('/audit/settings')).body;

describe("the catalog's GET /audit/settings", () => {
  it('reports the shop settings, and a digest that depends on the toy list but not on its path', async () => {
    const first = await settingsOf(await start('tux'));
    const same = await settingsOf(await start('tux', { CURRENCY: 'EUR', RESTOCK: 'off' }));
    const other = await settingsOf(await start('fox'));

    expect(first).toMatchObject({ currency: 'USD', isRestocking: true, restockLevel: 100 });
    expect(same).toEqual({ currency: 'EUR', isRestocking: false, toyList: first['toyList'], frontends: [] });
    expect(other['toyList']).not.toBe(first['toyList']);
  });

  it('lists the frontends that have subscribed and have not unsubscribed, one for each address', async () => {
    const catalog = await start('tux');
    const session = (digit: number): string => `${String(digit).repeat(32)}.1`;
    const subscribe = (digit: number, callbackUrl: string) =>
      catalog.subscriber('POST', '/subscribers', { id: `frontend-${digit}`, session: session(digit), callbackUrl });

    await subscribe(1, 'http://127.0.0.1:1');
    await subscribe(2, 'http://127.0.0.1:2');
    await subscribe(3, 'http://127.0.0.1:2');
    await subscribe(4, 'not a URL');
    await catalog.call({ method: 'DELETE', url: `/subscribers/frontend-1?session=${session(1)}` });

    expect((await settingsOf(catalog))['frontends']).toEqual([{ id: 'frontend-3', url: 'http://127.0.0.1:2' }]);
  });
});
