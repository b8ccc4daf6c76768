import { describe, expect, it } from '@jest/globals';

import { variantOf, type CacheKey } from './cache-key.js';
import { createCache, type Entry, type EntryScope } from './cache-state.js';
import { classifyMiss, variantsScannedMax } from './variant-miss.js';

const tux: CacheKey = 'products/tux';
const [german, english] = [variantOf(tux, '"de"'), variantOf(tux, '"en"')];

function entry(scope: EntryScope = 'shared'): Entry<number> {
  const version = { epoch: 1, sequence: 1 };
  const times = { readAt: 0, freshUntil: 9, revalidatedUntil: 9, onErrorUntil: 9 };
  return { kind: 'value', value: 1, version, groups: [], scope, ...times };
}

function cacheOf(...held: readonly (readonly [CacheKey, Entry<number>])[]) {
  const cache = createCache<number>({
    capacity: 1_000,
    negativeCapacity: 10,
    privateCapacity: 10,
    maxTtlMs: 9,
    negativeTtlMs: 9,
    floorsMax: 9,
    fillsInFlightMax: 9,
    leaseMarginMs: 0,
  });
  for (const [key, each] of held) (each.scope === 'private' ? cache.privates : cache.values).set(key, each);
  return cache;
}

describe('the Cache-Status miss reason for a key that has no entry', () => {
  it.each([
    { because: 'uri-miss', circumstance: 'the cache is empty', cache: cacheOf(), key: german },
    {
      because: 'vary-miss',
      circumstance: 'another variant of the key is cached',
      cache: cacheOf([english, entry()]),
      key: german,
    },
    {
      because: 'uri-miss',
      circumstance: 'the base key is requested and only a variant is cached',
      cache: cacheOf([english, entry()]),
      key: tux,
    },
    {
      because: 'uri-miss',
      circumstance: 'a variant is requested and only the base key is cached',
      cache: cacheOf([tux, entry()]),
      key: german,
    },
    {
      because: 'uri-miss',
      circumstance: 'only private variants of other users are cached',
      cache: cacheOf([english, entry('private')]),
      key: german,
    },
  ])(
    'is vary-miss only if a variant is requested and another shared variant is cached ($because when $circumstance)',
    ({ because, cache, key }) => {
      expect(classifyMiss(cache, key)).toBe(because);
    },
  );

  it('is "miss", not "uri-miss" or "vary-miss", when too many entries are cached to search for variants of the key', () => {
    const others = Array.from(
      { length: variantsScannedMax + 1 },
      (_, index) => [`products/${index}`, entry()] as const,
    );

    expect(classifyMiss(cacheOf(...others), german)).toBe('miss');
    expect(classifyMiss(cacheOf(...others.slice(1)), german)).toBe('uri-miss');
  });
});
