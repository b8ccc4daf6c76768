import { describe, expect, it } from '@jest/globals';
import { CatalogEpoch } from '../opening/catalog-epoch.js';
import { ImmediateCatalog } from '../testing/immediate-catalog.js';
import { Restock } from './restock.js';

function shop(stock: Readonly<Record<string, number>>, { open = true } = {}) {
  const catalog = new ImmediateCatalog(stock);
  const { machine, log, publisher, proposals, invalidated } = catalog;

  const epoch = new CatalogEpoch();
  if (open) epoch.begin(1);
  const restock = new Restock(machine, log, publisher, epoch);
  const quantities = () => Object.fromEntries(machine.ledger.list().map(({ name, current }) => [name, current]));
  return { restock, catalog, proposals, invalidated, quantities };
}

describe('Restock (the periodic job that refills sold-out products)', () => {
  it('restocks and invalidates only the products that are out of stock', async () => {
    const { restock, invalidated, quantities } = shop({ tux: 0, fox: 3 });

    const round = await restock.round(100);

    expect(round).toEqual({ kind: 'restocked', names: ['tux'] });
    expect(quantities()).toEqual({ tux: 100, fox: 3 });
    expect(invalidated).toMatchObject([{ keys: ['products/tux'] }]);
  });

  it('writes nothing while no product is out of stock', async () => {
    const { restock, proposals } = shop({ tux: 1 });

    await restock.round(100);

    expect(proposals).toEqual([]);
  });

  it('restocks in the next run when a run has failed', async () => {
    const { restock, catalog, quantities } = shop({ tux: 0 });
    catalog.beforeCommit = () => Promise.reject(new Error('the disk is full'));
    expect(await restock.round(100)).toEqual({ kind: 'failed', error: new Error('the disk is full') });

    catalog.beforeCommit = undefined;
    await restock.round(100);

    expect(quantities()).toEqual({ tux: 100 });
  });

  it('invalidates the products that a failed run may have restocked without notifying the caches', async () => {
    const { restock, catalog, invalidated, quantities } = shop({ tux: 0 });
    catalog.beforeInvalidation = () => Promise.reject(new Error('the response was lost'));
    await restock.round(100);

    catalog.beforeInvalidation = undefined;
    await restock.round(100);

    expect(quantities()).toEqual({ tux: 100 });
    expect(invalidated).toMatchObject([{ keys: ['products/tux'] }]);
  });

  it('skips a run while the previous run is still in progress', async () => {
    const { restock, proposals, catalog } = shop({ tux: 0 });
    const { promise: held, resolve: release } = Promise.withResolvers<void>();
    catalog.beforeInvalidation = () => held;
    const first = restock.round(100);

    const second = await restock.round(100);
    release();
    await first;

    expect(second).toEqual({ kind: 'skipped' });
    expect(proposals).toHaveLength(1);
  });

  it('skips a run when the catalog is not yet serving', async () => {
    const { restock, proposals } = shop({ tux: 0 }, { open: false });

    expect(await restock.round(100)).toEqual({ kind: 'skipped' });
    expect(proposals).toEqual([]);
  });
});
