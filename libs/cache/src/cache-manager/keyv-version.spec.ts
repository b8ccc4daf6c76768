import { expect, it } from '@jest/globals';

import { createTestingCache } from '../testing/coherent-cache-testing.module.js';
import { coherentKeyv, type KeyvClass } from './coherent-keyv.js';

it.each([
  ['4, which has no named export', undefined],
  ['5.1, which always prefixes keys', class {}],
])('the cache-manager adapter requires keyv 5.2 or later, and throws for version %s', (_version, installed) => {
  expect(() => coherentKeyv(installed as unknown as KeyvClass, createTestingCache())).toThrow(/keyv 5.2 or later/);
});
