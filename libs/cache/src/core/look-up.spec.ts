import { describe, expect, it } from '@jest/globals';

import { createTestingCache } from '../testing/coherent-cache-testing.module.js';
import { lookUp, missOf } from './look-up.js';

const load = async () => ({ value: 'a toy', epoch: 1, sequence: 1 });

describe('a second cache lookup for a request whose first lookup missed', () => {
  it('finds an entry that was stored since the first lookup', async () => {
    const cache = createTestingCache();
    const miss = missOf(cache.runtime.state, 'toys/tux');

    await cache.fetch('toys/tux', load);

    expect(lookUp(cache.runtime.state, 'toys/tux', miss)?.kind).toBe('value');
  });

  it('does not reuse the first miss if the request now has a different cache key, and finds the entry for the new key', async () => {
    const cache = createTestingCache();
    await cache.fetch('toys/tux', load);

    const miss = missOf(cache.runtime.state, 'toys/fox');

    expect(lookUp(cache.runtime.state, 'toys/tux', miss)?.kind).toBe('value');
  });
});
