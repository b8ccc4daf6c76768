import { describe, expect, it } from '@jest/globals';
import { createCache } from 'cache-manager';

import { variantOf } from '../core/cache-key.js';
import { versioned } from '../serving/loaded.js';
import { createTestingCache } from '../testing/coherent-cache-testing.module.js';
import { createGate } from '../testing/gate.js';
import { coherentCacheManagerOptions } from './cache-manager-options.js';
import { entryKeyOf } from './entry-key.js';

const key = 'toys/tux';
const long = 'x/'.repeat(400);
const names = [
  'toys:tux',
  '~keyv/toys:tux',
  '',
  '/toys',
  'toys/',
  'groups/1',
  '\n',
  '%000a',
  '\ud800',
  long,
  `${long}y`,
];

function start() {
  const cache = createTestingCache();
  const value = (price: number) => versioned(price, { epoch: 1, sequence: price });
  const route = (variant: string, load: () => number | Promise<number>) =>
    cache.wrap(variantOf(key, variant), async () => value(await load()));
  return { cache, manager: createCache(coherentCacheManagerOptions(cache)), value, route };
}

describe('the keys of CACHE_MANAGER', () => {
  it.each(['set', 'mset', 'a miss and set'])('reach all variants and their loads with %s', async (write) => {
    const { manager, value, route } = start();
    const gate = createGate();
    const loading = route('headers=slow', () => gate.passed.then(() => 10));
    await route('/toys/tux', () => 10);

    if (write === 'a miss and set') await manager.get(key);
    await (write === 'mset' ? manager.mset([{ key, value: value(12) }]) : manager.set(key, value(12)));
    gate.open();
    await loading;

    expect([await route('/toys/tux', () => 12), await route('headers=slow', () => 12)]).toEqual([12, 12]);
  });

  it("keep a route's variants apart and cached if its handler uses the same key", async () => {
    const { manager, value, route } = start();
    await route('headers=a', () => 10);

    await route(
      'headers=b',
      async () => (await manager.get<number>(key)) ?? manager.set(key, value(11)).then(() => 11),
    );

    expect([await route('headers=a', () => 99), await route('headers=b', () => 99)]).toEqual([10, 11]);
  });

  it('may be any string', async () => {
    const { manager, value } = start();

    for (const [offset, name] of names.entries()) await manager.set(name, value(offset));
    const found = await manager.mget(names);
    const listed: string[] = [];
    for await (const [name] of manager.stores[0]?.iterator() as AsyncGenerator<[string]>) listed.push(name);
    await manager.mdel(names);

    expect([found, listed]).toEqual([[...names.keys()], names]);
    expect(await manager.mget(names)).toEqual(names.map(() => undefined));
  });
});

it("keeps a variant that is newer than the owner's value in a set", async () => {
  const { manager, value, route } = start();
  await route('headers=a', () => 12);

  await manager.set(key, value(10));

  expect(await route('headers=a', () => 99)).toBe(12);
});

it('encodes keys as the instances of other releases do', () => {
  expect([key, 'toys:red fox'].map(entryKeyOf)).toEqual([key, '~keyv/toys:red%0020fox']);
});

it('stores a page whose load misses a key and sets it, until that key is invalidated', async () => {
  const { cache, manager, value } = start();

  await cache.wrap('pages/tux', async () => (await manager.get(key), manager.set(key, value(10))));
  const before = cache.get('pages/tux');
  cache.invalidate(key, { epoch: 1, sequence: 11 });

  expect([before, cache.get('pages/tux')]).toEqual([10, undefined]);
});

it('keeps the values of two keys that differ only in letter case', async () => {
  const { manager, value } = start();

  for (const name of ['links/aB', 'links/Ab']) await manager.set(name, value(10));

  expect(await manager.mget(['links/aB', 'links/Ab'])).toEqual([10, 10]);
});
