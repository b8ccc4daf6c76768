import { describe, expect, it } from '@jest/globals';

import { createCoherentKeyv } from '../cache-manager/cache-manager-options.js';
import { cacheGroup } from '../core/cache-key.js';
import { createTestingCache } from '../testing/coherent-cache-testing.module.js';
import { createGate } from '../testing/gate.js';
import { versioned } from './loaded.js';

/**
 * Creates a cache in which a page is built from a cached price. The page's loader reports the data source's current
 * version, even if the cached price that it used is older.
 */
function subscriber(readWith = 'wrap') {
  const cache = createTestingCache();
  const owner = { price: 10, version: { epoch: 1, sequence: 1 } };
  const price = () => cache.wrap('prices/tux', () => versioned(owner.price, owner.version));
  const readers: Record<string, () => Promise<unknown>> = {
    wrap: price,
    get: async () => cache.get('prices/tux') ?? owner.price,
    CACHE_MANAGER: async () => (await createCoherentKeyv(cache).get<number>('prices/tux')) ?? owner.price,
  };
  const page = (afterPrice?: () => Promise<unknown>) =>
    cache.wrap('pages/tux', async () => {
      const part = await readers[readWith]?.();
      await afterPrice?.();
      return versioned(part, owner.version, { groups: ['pages'] });
    });
  const commit = (newPrice: number) => Object.assign(owner, { price: newPrice, version: { epoch: 1, sequence: 2 } });
  return { cache, owner, price, page, commit };
}

describe.each(['wrap', 'get', 'CACHE_MANAGER'])(
  'a cached page whose loader reads a separately cached price with %s',
  (readWith) => {
    it.each([
      ['before both invalidations', ['load', 'pages/tux', 'prices/tux']],
      ['between the two invalidations', ['pages/tux', 'load', 'prices/tux']],
      ['between the invalidations of its group and of the price', [cacheGroup('pages'), 'load', 'prices/tux']],
    ])(
      'is not left stale when one write invalidates both the page and the price, and the page loads %s',
      async (_, steps) => {
        const { cache, owner, price, page, commit } = subscriber(readWith);
        await price();

        commit(12);
        for (const step of steps) await (step === 'load' ? page() : cache.invalidate(step, owner.version));

        expect(await page()).toBe(12);
      },
    );

    it('is not left stale when one write invalidates both the page and the price while the page is loading', async () => {
      const { cache, owner, price, page, commit } = subscriber(readWith);
      const [hasRead, mayEnd] = [createGate(), createGate()];
      await price();
      const loading = page(() => (hasRead.open(), mayEnd.passed));
      await hasRead.passed;

      commit(12);
      for (const key of ['pages/tux', 'prices/tux']) cache.invalidate(key, owner.version);
      mayEnd.open();
      await loading;

      expect(await page()).toBe(12);
    });

    it.each(['pages/tux', cacheGroup('pages')])(
      'can be cached again even though the cached price predates the write that invalidated the page (invalidated key: %s)',
      async (key) => {
        const { cache, owner, price, page, commit } = subscriber(readWith);
        await price();

        commit(10);
        cache.invalidate(key, owner.version);
        await page();

        expect(cache.explain('pages/tux').wouldServe).toBe('hit');
        expect(cache.stats().regressions).toBe(0);
      },
    );
  },
);
