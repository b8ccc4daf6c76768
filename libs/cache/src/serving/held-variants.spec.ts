import { describe, expect, it, jest } from '@jest/globals';

import { variantOf } from '../core/cache-key.js';
import { systemScheduler } from '../calls/scheduler.js';
import { chooseMode } from '../module/choose-mode.js';
import { createRuntime } from './cache-runtime.js';
import { createStore } from './cache-store.js';
import { CoherentCache } from './coherent-cache.service.js';
import { parseCacheOptions } from './parse-cache-options.js';

/** Fills a cache of capacity 4 until only `toys/8` and `toys/9` remain, each in two languages. */
async function fullCache() {
  const cacheStore = createStore(parseCacheOptions({ instances: 'one', metrics: false, capacity: 4 }), systemScheduler);
  const runtime = createRuntime(cacheStore, chooseMode(cacheStore));
  const cache = new CoherentCache(runtime);
  for (let toy = 0; toy < 10; toy += 1)
    for (const language of ['de', 'en']) await cache.wrap(variantOf(`toys/${toy}`, language), () => toy);
  return { cache, state: runtime.state };
}

describe('the cached variants of a key (such as one per language)', () => {
  it('are invalidated without scanning all entries', async () => {
    const { cache, state } = await fullCache();
    const walk = jest.spyOn(state.values, 'entries');

    cache.invalidate('toys/8');

    expect(walk).not.toHaveBeenCalled();
    expect(cache.stats().keys).toEqual([variantOf('toys/9', 'de'), variantOf('toys/9', 'en')]);
  });

  it.each([
    ['evicted', () => undefined, ['toys/8', 'toys/9']],
    ['invalidated', (cache: CoherentCache) => cache.invalidate('toys/8'), ['toys/9']],
    ['invalidated with their collection', (cache: CoherentCache) => cache.invalidate('toys/'), []],
    ['cleared', (cache: CoherentCache) => cache.clear(), []],
  ])('are removed from the index of variants when they are %s', async (_, act, left) => {
    const { cache, state } = await fullCache();

    act(cache);

    expect([...state.heldVariants.keys()]).toEqual(left);
  });
});
