import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { CoherentCache } from '@quorumkit/cache';
import { holdLease } from '@quorumkit/cache/testing';
import { PRODUCT_CACHE } from '../cache/product-cache.module.js';
import { MemoryCatalog, publicApp } from '../testing/public-app.js';

const catalog = new MemoryCatalog()
  .set('tux', { priceCents: 2599, quantity: 100 })
  .set('fox', { priceCents: 100, quantity: 1 });
let application: NestFastifyApplication;

beforeAll(async () => {
  application = await publicApp({ catalog });
  holdLease(application.get<CoherentCache>(PRODUCT_CACHE), { epoch: catalog.epoch });
  await application.listen(0, '127.0.0.1');
});

afterAll(() => application.close());

/**
 * Requests a product and counts the cache lookups. The lookup after the catalog's response is counted separately,
 * because it only prevents the response from replacing a newer entry.
 */
async function query(name: string) {
  const slots = application.get<CoherentCache>(PRODUCT_CACHE).runtime.state.values;
  const peek = slots.peek.bind(slots);
  const requestsBefore = catalog.requestCount;
  const searches = { lookUps: 0, whenStoring: 0, suggestions: 0 };
  const counting = jest.spyOn(slots, 'peek').mockImplementation((key) => {
    if (key.endsWith('suggestion')) searches.suggestions += 1;
    else searches[catalog.requestCount === requestsBefore ? 'lookUps' : 'whenStoring'] += 1;
    return peek(key);
  });
  const response = await fetch(`${await application.getUrl()}/products/${name}`);
  await response.text();
  counting.mockRestore();
  return { ...searches, cacheStatus: response.headers.get('cache-status') };
}

describe('a product request', () => {
  it('makes no redundant cache lookups on a miss: one for the product, one for a similar-name suggestion and one when storing the response', async () => {
    expect(await query('tux')).toEqual({
      lookUps: 1,
      whenStoring: 1,
      suggestions: 1,
      cacheStatus: 'frontend; fwd=uri-miss; stored',
    });
  });

  it('makes one cache lookup for a cached product', async () => {
    await query('fox');

    expect(await query('fox')).toEqual({
      lookUps: 1,
      whenStoring: 0,
      suggestions: 0,
      cacheStatus: expect.stringContaining('; hit;'),
    });
  });
});
