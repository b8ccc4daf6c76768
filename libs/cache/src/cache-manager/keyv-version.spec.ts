import { expect, it } from '@jest/globals';
import { createCache } from 'cache-manager';

import { versioned } from '../serving/loaded.js';
import { createTestingCache } from '../testing/coherent-cache-testing.module.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';
import { coherentKeyv, type KeyvClass } from './coherent-keyv.js';

it.each([
  ['4, which has no named export', undefined],
  ['5.1, which always prefixes keys', class {}],
])('the cache-manager adapter requires keyv 5.2 or later, and throws for version %s', (_version, installed) => {
  expect(() => coherentKeyv(installed as unknown as KeyvClass, createTestingCache())).toThrow(/keyv 5.2 or later/);
});

it("serves hits and skips a stale set with keyv 6, without using Keyv's own reads and writes", async () => {
  class Keyv6 {
    get serialization(): undefined {
      return undefined;
    }
  }
  const cache = createTestingCache({ scheduler: new ManualScheduler() });
  const old = versioned(10, { epoch: 1, sequence: 1 });
  const manager = createCache({ stores: [coherentKeyv(Keyv6 as unknown as KeyvClass, cache)] });

  await manager.mset([{ key: 'toys/tux', value: old, ttl: 5_000 }]);
  await manager.wrap('toys/fox', () => (cache.invalidate('toys/fox', { epoch: 1, sequence: 2 }), old));

  expect([await manager.wrap('toys/tux', () => 99), cache.explain('toys/tux').freshForMs]).toEqual([old, 5_000]);
  expect(await manager.mget(['toys/tux', 'toys/fox'])).toEqual([10, undefined]);
});
