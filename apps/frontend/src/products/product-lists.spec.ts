import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { ConnectionFailedError, type ProductList } from '@toystore/contracts';
import { CatalogReader, pagesMax } from '../catalog/catalog-reader.js';
import { MemoryCatalog } from '../testing/public-app.js';
import { ProductLists } from './product-lists.js';
import { RebuildBudget } from './rebuild-budget.js';

type Pages = readonly (number | undefined)[];

const wholeList: Pages = [undefined];
const allPages: Pages = Array.from({ length: pagesMax }, (_, offset) => offset + 1);
const tickMs = 10;
/** Ends a test early that would otherwise rebuild thousands of lists before it fails. */
const rebuildsInTestMax = 150;

/** A store on a manual clock, with an order in flight. The quantity of its first toy is the number of writes so far. */
class Store {
  readonly catalog = new MemoryCatalog();
  readonly budget = new RebuildBudget();
  readonly lists = new ProductLists(new CatalogReader(this.catalog), this.budget);
  writeCount = 0;
  staleCount = 0;
  longestWaitMs = 0;
  private readonly writeCounts = new WeakMap<Buffer, number>();

  constructor(toyCount: number) {
    void this.budget.during(new Promise(() => undefined));
    for (let number = 0; number < toyCount; number++) this.catalog.set(`toy ${number}`, { priceCents: 1, quantity: 0 });
  }

  write(): void {
    this.catalog.set('toy 0', { priceCents: 1, quantity: ++this.writeCount });
  }

  /** Reads the pages in sequence, as one client does. */
  async read(pages: Pages): Promise<void> {
    for (const page of pages) {
      const [startMs, acknowledged] = [performance.now(), this.writeCount];
      const response = await this.lists.current(page);
      if (response.kind !== 'list') throw new Error(response.detail);
      this.longestWaitMs = Math.max(this.longestWaitMs, performance.now() - startMs);
      if ((page ?? 1) === 1 && this.writeCountIn(response.list.json) < acknowledged) this.staleCount += 1;
    }
  }

  /** Writes in every tick. Each client, which starts one tick after the previous one, reads again as soon as it can. */
  async pollDuringWrites(clients: readonly Pages[], durationMs: number): Promise<void> {
    const reading = new Set<number>();
    for (let tick = 0; tick < durationMs / tickMs; tick++) {
      this.write();
      for (const [client, pages] of clients.slice(0, tick + 1).entries()) {
        if (reading.has(client)) continue;
        reading.add(client);
        void this.read(pages).then(() => reading.delete(client));
      }
      await jest.advanceTimersByTimeAsync(tickMs);
      expect(this.catalog.sentListCount).toBeLessThan(rebuildsInTestMax);
    }
  }

  async durationMsOf(pages: Pages): Promise<number> {
    const startMs = performance.now();
    const endMs = this.read(pages).then(() => performance.now());
    await jest.runAllTimersAsync();
    return (await endMs) - startMs;
  }

  private writeCountIn(json: Buffer): number {
    const count = this.writeCounts.get(json) ?? (JSON.parse(json.toString()) as ProductList).data[0]?.quantity ?? 0;
    this.writeCounts.set(json, count);
    return count;
  }
}

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

describe('ProductLists during continuous writes', () => {
  const times = (count: number, pages: Pages): Pages[] => Array.from({ length: count }, () => pages);

  // Three seconds and the burst pay for 80,000 toys in the whole list, and as many in pages. Each list may exceed that once.
  it.each<[string, Pages[], { rebuildsMax: number; waitMsMax: number }]>([
    ['one client polls all toys', [wholeList], { rebuildsMax: 9, waitMsMax: 500 }],
    ['50 clients poll all toys', times(50, wholeList), { rebuildsMax: 9, waitMsMax: 500 }],
    ['one client polls the first page', [[1]], { rebuildsMax: 81, waitMsMax: 50 }],
    ['one client polls every page', [allPages], { rebuildsMax: 90, waitMsMax: 500 }],
    ['50 clients poll every page', times(50, allPages), { rebuildsMax: 90, waitMsMax: 500 }],
    ['clients poll all toys and every page', [wholeList, allPages], { rebuildsMax: 99, waitMsMax: 500 }],
  ])('limits the rebuilds, and serves no stale list, when %s', async (_, clients, { rebuildsMax, waitMsMax }) => {
    const store = new Store(10_000);

    await store.pollDuringWrites(clients, 3000);

    expect(store.catalog.sentListCount).toBeLessThanOrEqual(rebuildsMax);
    expect(store.longestWaitMs).toBeLessThanOrEqual(waitMsMax);
    expect(store.staleCount).toBe(0);
  });

  it('serves a client that reads every page within a second while 50 others do so', async () => {
    const store = new Store(10_000);
    await store.pollDuringWrites(times(50, allPages), 3000);
    let isDone = false;

    void store.read(allPages).then(() => (isDone = true));
    await store.pollDuringWrites(times(50, allPages), 1000);

    expect(isDone).toBe(true);
  });

  it('never delays a short list', async () => {
    const store = new Store(250);

    for (let count = 0; count < 200; count++) {
      store.write();
      expect(await store.durationMsOf([undefined, 1])).toBe(0);
    }
  });

  it('does not delay an occasional reader of pages because another client polls all toys', async () => {
    const store = new Store(10_000);
    await store.read(allPages);
    await store.pollDuringWrites([wholeList], 3000);

    expect(await store.durationMsOf(allPages)).toBe(0);
  });

  it('does not delay storefronts that keep reading the first page because another client polls all toys', async () => {
    const store = new Store(10_000);
    await store.pollDuringWrites([wholeList], 3000);

    for (let count = 0; count < 10; count++) {
      store.write();
      const [startMs, read] = [performance.now(), store.read([1]).then(() => performance.now())];
      await store.pollDuringWrites([wholeList], 100);

      expect(await Promise.race([read, Promise.resolve(Infinity)])).toBe(startMs);
    }
  });

  it('reports a catalog that became unreachable during the delay, and recovers with it', async () => {
    const store = new Store(10_000);
    for (let count = 0; count < 3; count++) {
      store.write();
      await store.read(wholeList);
    }
    const target = { method: 'GET', path: '/products', receiver: 'catalog' };

    const delayed = store.lists.current();
    store.catalog.failure = new ConnectionFailedError(target, { definite: true, cause: new Error('ECONNREFUSED') });
    await jest.runAllTimersAsync();
    store.catalog.failure = undefined;

    expect(await delayed).toMatchObject({ kind: 'unavailable' });
    expect(await store.durationMsOf(wholeList)).toBe(0);
  });
});

describe('ProductLists between writes', () => {
  it('delays no read of the longest list or of its pages, before or after a write', async () => {
    const store = new Store(10_000);
    const reads = Array.from({ length: 5 }, () => [...wholeList, ...allPages]).flat();

    const beforeMs = await store.durationMsOf(reads);
    await jest.advanceTimersByTimeAsync(1000);
    store.write();
    const afterMs = await store.durationMsOf(reads);

    expect([beforeMs, afterMs, store.catalog.sentListCount]).toEqual([0, 0, 22]);
  });
});
