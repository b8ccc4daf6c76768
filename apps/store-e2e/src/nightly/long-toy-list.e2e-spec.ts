import { afterEach, describe, expect, it } from '@jest/globals';
import { productsMax, toyListBytesMax } from '@toystore/contracts';
import { Shoppers } from '../shoppers.js';
import { metStall } from '../stalls.js';
import { startStoreUnderTest, type StoreUnderTest, toys, until } from '../store-under-test.js';

const count = productsMax - toys.length;

/** As many toys as the store has room for. Empty columns, which are slow to parse, fill the list to its size limit. */
function longestList(): Buffer {
  const padding = ','.repeat(Math.floor(toyListBytesMax / count) - 30);
  const rows = Array.from({ length: count }, (_, offset) => `building block ${offset},5,2.50`);
  return Buffer.from(['name,quantity,price', ...rows].map((row) => `${row}${padding}\n`).join(''));
}

describe('a store with three catalogs and shoppers', () => {
  let sut: StoreUnderTest | undefined;
  afterEach(() => sut?.stop(), 60_000);

  it('keeps its catalog leader through a dry run, an import and an export of the longest toy list', async () => {
    sut = await startStoreUnderTest({ stock: 100_000, catalogs: 3 });
    const { store } = sut;
    const catalogTerms = async (): Promise<readonly (number | null)[]> =>
      (await store.status()).services.filter(({ kind }) => kind === 'catalog').map(({ term }) => term);
    const list = longestList();
    const shoppers = new Shoppers(store.url, toys, 4, { look: true });
    await until('the shop is busy', async () => shoppers.acknowledged.length > 50);
    const termsBefore = await catalogTerms();
    const startedAtMs = performance.now();

    const preview = await store.importToys({ list, apply: false });
    const report = await store.importToys({ list, apply: true });
    const exported = await store.exportToys();
    const termsAfter = await catalogTerms();
    const acknowledged = await shoppers.stop();

    expect([preview.added.length, report.added.length]).toEqual([count, count]);
    expect(exported.list.trim().split('\n')).toHaveLength(productsMax + 1);
    // A stall of the whole machine causes an election whatever the catalog does.
    if (!metStall(startedAtMs)) expect(termsAfter).toEqual(termsBefore);
    expect(shoppers.failed).toEqual([]);
    expect(await store.verify({ acknowledged })).toMatchObject({ ok: true, violations: [] });
  }, 240_000);
});
