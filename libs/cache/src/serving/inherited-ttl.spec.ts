import { beforeEach, describe, expect, it } from '@jest/globals';

import { inOneProcess } from '../../test/caches-in-memory.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';
import type { CoherentCache } from './coherent-cache.service.js';
import { absent } from './loaded.js';

describe('the lifetime of an entry that is built from others', () => {
  let time: ManualScheduler;
  let cache: CoherentCache;
  beforeEach(() => {
    time = new ManualScheduler();
    cache = inOneProcess(time).reader;
  });
  const wrap = (name: string, ttlMs?: number, load: () => unknown = () => 1) =>
    cache.wrap(`rates/${name}`, load, { keep: { ttlMs } });
  const rate = () => wrap('eur', 300);
  const fail = () => Promise.reject(new Error('no rate'));
  const lifetime = () => cache.explain('rates/page').freshForMs;

  describe.each(['misses', 'is loading', 'has run before'])('if the inner read %s', (state) => {
    it.each<[number, string, () => Promise<unknown>]>([
      [300, 'a wrap with ttlMs', rate],
      [200, 'several', () => Promise.all([rate(), wrap('usd', 200), wrap('gbp', 400)])],
      [300, 'one inside a wrap without ttlMs', () => wrap('offer', undefined, rate)],
      [900, 'one inside a wrap with its own ttlMs', () => wrap('offer', 900, rate)],
      [300, 'one that fails', () => wrap('eur', 300, fail).catch(String)],
      [300, 'one inside a wrap that fails', () => wrap('offer', undefined, () => rate().then(fail)).catch(String)],
      [300, 'one inside an uncopyable wrap', () => wrap('offer', undefined, () => rate().then(() => new WeakMap()))],
      [300, 'one under a variant of its own key', () => wrap('page\neur', 300)],
      [60_000, 'a longer ttlMs', () => wrap('eur', 3_600_000)],
      [60_000, 'a ttlMs that is not a number', () => wrap('eur', NaN)],
      [60_000, 'an absence without ttlMs', () => wrap('eur', undefined, () => absent())],
    ])('is %i ms after %s', async (expectedMs, _, read) => {
      const earlier = state === 'misses' ? undefined : read();
      if (state === 'has run before') await earlier?.then(() => time.advance(100));

      await wrap('page', undefined, () => read().then(() => 'page'));

      expect(lifetime()).toBe(expectedMs);
    });
  });

  it.each<[number, string, () => Promise<unknown>]>([
    [900, 'an entry with its own ttlMs', () => wrap('page', 900, rate)],
    [300, 'an absence', () => wrap('page', undefined, () => rate().then(() => absent()))],
    [5_000, 'an absence that is shorter', () => wrap('page', undefined, () => wrap('eur', 9_000).then(() => absent()))],
  ])('is %i ms for %s', async (expectedMs, _, store) => {
    await store();

    expect(lifetime()).toBe(expectedMs);
  });
});
