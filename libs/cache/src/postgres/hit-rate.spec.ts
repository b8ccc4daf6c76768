import { describe, expect, it } from '@jest/globals';

import { HitRate, type PauseReason } from './hit-rate.js';

/** Simulates the traffic of one route against a `HitRate`. By default, `run` makes one load every 10 ms. */
function route() {
  const state = { now: 0, entries: 0, losses: [] as PauseReason[] };
  const hitRate = new HitRate(() => state.entries);
  const run = (loads: number, { hits = 0, everyMs = 10, isStored = false, table = '' } = {}) => {
    for (let load = 0; load < loads && !hitRate.isPaused(state.now); load++, state.now += everyMs) {
      const loss = hitRate.loaded(state.now, false);
      if (loss !== undefined) return void state.losses.push(loss);
      if (isStored) state.entries += 1;
      if (table !== '') hitRate.lostTo(table);
      for (let hit = Math.floor(load * hits); hit < Math.floor((load + 1) * hits); hit++) hitRate.hit();
    }
  };
  const waitOutPause = () => {
    const start = state.now;
    while (hitRate.isPaused(state.now)) state.now += 1000;
    return state.now - start;
  };
  return { state, hitRate, run, waitOutPause };
}

describe('HitRate, which pauses the caching of a route that rarely hits', () => {
  it.each([
    ['a cold start', 50_000, { isStored: true }],
    ['a test suite that writes before each of 150 reads', 150, { everyMs: 1000 }],
    ['a burst of writes that lasts 4 s', 4000, { everyMs: 1 }],
    ['three hits for every two misses', 50_000, { hits: 3 / 2 }],
  ])('does not pause caching if the misses are temporary or at least half of requests hit: %s', (_, loads, traffic) => {
    const { state, run } = route();

    run(loads, traffic);

    expect(state.losses).toEqual([]);
  });

  it('pauses a route with 45 % hits, and then caches only about 50 of its loads between two pauses', () => {
    const { state, run, waitOutPause } = route();
    run(1000, { hits: 45 / 55 });
    waitOutPause();
    const resumedAt = state.now;

    run(1000, { hits: 45 / 55 });

    expect([state.losses.length, (state.now - resumedAt) / 10]).toEqual([2, 50]);
  });

  it('does not reset the length of the pause because of a few hits right after it', () => {
    const { run, waitOutPause } = route();
    run(1000);
    waitOutPause();

    run(60, { hits: 1.1 });
    run(1000);

    expect(waitOutPause()).toBe(20_000);
  });

  it('reports the table whose writes caused the low hit rate', () => {
    const { state, run } = route();

    run(1000, { hits: 1 / 4, table: 'public.likes' });

    expect(state.losses).toEqual([{ hitRate: 0.2, table: 'public.likes', isUncacheable: false }]);
  });

  it('pauses a route whose hit rate drops after a long period of hits', () => {
    const { state, hitRate, run } = route();
    run(1);
    for (let hit = 0; hit < 1e6; hit++) hitRate.hit();

    run(1500);

    expect(state.losses).toHaveLength(1);
  });

  it('pauses a route without hits soon after its first 1,000 entries have started to expire', () => {
    const { state, run } = route();
    run(1000, { isStored: true });

    run(450);

    expect(state.losses).toHaveLength(1);
  });

  it('doubles the pause up to five minutes, and resets it to 10 s once the hit rate has recovered', () => {
    const { run, waitOutPause } = route();
    const lose = () => (run(2000), waitOutPause() / 1000);

    const pauses = Array.from({ length: 7 }, lose);
    run(300, { hits: 2 });

    expect([...pauses, lose()]).toEqual([10, 20, 40, 80, 160, 300, 300, 10]);
  });
});
