import { afterEach, describe, expect, it } from '@jest/globals';
import { createCache } from 'cache-manager';

import { variantOf } from '../core/cache-key.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { loadedFrom, versioned } from '../serving/loaded.js';
import { createTestingCache } from '../testing/coherent-cache-testing.module.js';
import { createGate } from '../testing/gate.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';
import { acrossTwo, inOneProcess, request, stopInstances } from '../../test/caches-in-memory.js';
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
afterEach(stopInstances);

function withOwner(scheduler: ManualScheduler) {
  const cache = createTestingCache({ scheduler });
  return { reader: cache, writer: cache };
}

async function start(caches: typeof inOneProcess) {
  const time = new ManualScheduler();
  const { reader, writer: cache } = caches(time);
  await time.advance(100);
  const value = (price: number) => (caches === withOwner ? versioned(price, { epoch: 1, sequence: price }) : price);
  const routeOf = (on: CoherentCache) => (variant: string, load: () => number | Promise<number>) =>
    request(() => on.fetch(variantOf(key, variant), async () => loadedFrom(value(await load()))));
  const manager = createCache(coherentCacheManagerOptions(cache));
  return { cache, reader, manager, value, route: routeOf(cache), otherRoute: routeOf(reader) };
}

describe.each([
  ['in one process', inOneProcess],
  ['across instances', acrossTwo],
  ['with an owner', withOwner],
])('the keys of CACHE_MANAGER %s', (_, caches) => {
  it.each(['set', 'mset', 'a miss and set'])('reach all variants and their loads with %s', async (write) => {
    const { manager, value, route, otherRoute } = await start(caches);
    const gate = createGate();
    const loading = route('headers=slow', () => gate.passed.then(() => 10));
    for (const each of [route, otherRoute]) await each('/toys/tux', () => 10);

    await request(async () => {
      if (write === 'a miss and set') await manager.get(key);
      await (write === 'mset' ? manager.mset([{ key, value: value(12) }]) : manager.set(key, value(12)));
    });
    gate.open();
    await loading;

    expect([await otherRoute('/toys/tux', () => 12), await route('headers=slow', () => 12)]).toEqual([12, 12]);
  });

  it("keep a route's variants apart and cached if its handler uses the same key", async () => {
    const { manager, value, route } = await start(caches);
    await route('headers=a', () => 10);

    await route(
      'headers=b',
      async () => (await manager.get<number>(key)) ?? manager.set(key, value(11)).then(() => 11),
    );

    expect([await route('headers=a', () => 99), await route('headers=b', () => 99)]).toEqual([10, 11]);
  });

  it('may be any string', async () => {
    const { reader, manager, value } = await start(caches);
    const other = createCache(coherentCacheManagerOptions(reader));

    for (const [offset, name] of names.entries()) await request(() => manager.set(name, value(offset)));
    const found = await manager.mget(names);
    const listed: string[] = [];
    for await (const [name] of manager.stores[0]?.iterator?.(undefined) as AsyncGenerator<[string]>) listed.push(name);
    await other.mdel(names);

    expect([found, listed]).toEqual([[...names.keys()], names]);
    expect(await manager.mget(names)).toEqual(names.map(() => undefined));
  });
});

it("keeps a variant that is newer than the owner's value in a set", async () => {
  const { manager, value, route } = await start(withOwner);
  await route('headers=a', () => 12);

  await manager.set(key, value(10));

  expect(await route('headers=a', () => 99)).toBe(12);
});

it('encodes keys as the instances of other releases do', () => {
  expect([key, 'toys:red fox'].map(entryKeyOf)).toEqual([key, '~keyv/toys:red%0020fox']);
});

it('stores no old value after so many other writes that the write of its key is forgotten', async () => {
  const { cache, manager } = await start(inOneProcess);
  await manager.get(key);

  cache.invalidate(key);
  for (let id = 1; id <= 20_000; id++) cache.invalidate(`toys/${id}`);
  await manager.set(key, 10);

  expect(cache.get(key)).toBeUndefined();
});
