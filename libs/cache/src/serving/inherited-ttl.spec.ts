import { beforeEach, describe, expect, it } from '@jest/globals';

import { inOneProcess } from '../../test/caches-in-memory.js';
import { createTestingCache } from '../testing/coherent-cache-testing.module.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';
import type { CoherentCache } from './coherent-cache.service.js';
import { absent, versioned } from './loaded.js';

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
  const route = (read: () => Promise<unknown>) =>
    cache.lookUp('rates/page', async () => ({ value: await read() }), { routeOptions: {} });
  const fail = () => Promise.reject(new Error('no rate'));
  const lifetime = () => cache.explain('rates/page').freshForMs;

  describe.each(['misses', 'is loading', 'has run before'])('if the inner read %s', (state) => {
    // A read that stores no entry runs again, so its time starts again too.
    const ageMs = state === 'has run before' ? 100 : 0;

    it.each<[number, string, () => Promise<unknown>]>([
      [300 - ageMs, 'a wrap with ttlMs', rate],
      [200 - ageMs, 'several', () => Promise.all([rate(), wrap('usd', 200), wrap('gbp', 400)])],
      [300 - ageMs, 'one inside a wrap without ttlMs', () => wrap('offer', undefined, rate)],
      [900 - ageMs, 'one inside a wrap with its own ttlMs', () => wrap('offer', 900, rate)],
      [300, 'one that fails', () => wrap('eur', 300, fail).catch(String)],
      [
        300 - ageMs,
        'one inside a wrap that fails',
        () => wrap('offer', undefined, () => rate().then(fail)).catch(String),
      ],
      [
        300 - ageMs,
        'one inside an uncopyable wrap',
        () => wrap('offer', undefined, () => rate().then(() => new WeakMap())),
      ],
      [300 - ageMs, 'one under a variant of its own key', () => wrap('page\neur', 300)],
      [60_000 - ageMs, 'a wrap without ttlMs', () => wrap('eur')],
      [60_000, 'a longer ttlMs', () => wrap('eur', 3_600_000)],
      [60_000, 'a ttlMs that is not a number', () => wrap('eur', NaN)],
      [5_000 - ageMs, 'an absence without ttlMs', () => wrap('eur', undefined, () => absent())],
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
    [200, 'a slow load', () => wrap('page', undefined, () => rate().then(() => time.advance(100)))],
    [
      200,
      'a route',
      () =>
        rate()
          .then(() => time.advance(100))
          .then(() => route(rate)),
    ],
    [
      200,
      'a get',
      () =>
        rate()
          .then(() => time.advance(100))
          .then(() => route(async () => cache.get('rates/eur'))),
    ],
  ])('is %i ms for %s', async (expectedMs, _, store) => {
    await store();

    expect(lifetime()).toBe(expectedMs);
  });

  it('has ended if the inner entry was served after its expiry', async () => {
    const old = () => cache.wrap('rates/eur', () => 1, { keep: { ttlMs: 300, staleWhileRevalidateMs: 1_000 } });
    await old();
    await time.advance(400);

    await wrap('page', undefined, old);

    expect(lifetime()).toBe(0);
  });

  it('follows an entry of another cache, whose clock shows another time', async () => {
    const scheduler = new ManualScheduler();
    await scheduler.advance(7_000);
    const other = createTestingCache({ scheduler });
    const load = () => versioned(1, { epoch: 1, sequence: 1 });

    await wrap(
      'page',
      undefined,
      async () => (await other.wrap('rates/eur', load, { keep: { ttlMs: 300 } }), time.advance(100)),
    );

    expect(lifetime()).toBe(200);
  });

  it('is not ended by an inner read that bypasses the cache because too many loads are in flight', async () => {
    for (let id = 1; id < 1_024; id++) void wrap(`${id}`, undefined, () => new Promise(() => undefined));

    await wrap('page', undefined, rate);

    expect([cache.get('rates/eur'), lifetime()]).toEqual([undefined, 300]);
  });
});
