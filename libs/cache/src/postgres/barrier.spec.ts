import { describe, expect, it } from '@jest/globals';
import { setImmediate } from 'node:timers/promises';

import { Prng } from '../testing/prng.js';
import { Barrier } from './barrier.js';

/**
 * Runs commits, requests and the steps of database polls in a random order. A poll takes its snapshot some time before
 * it returns.
 */
async function simulate(seed: number) {
  const random = new Prng(seed);
  const world = { tick: 0, committed: 0, applied: 0, stale: 0, waiting: 0, served: 0, pollsInFlight: 0, overlaps: 0 };
  const steps: (() => void)[] = [];
  const step = () => new Promise<void>((resolve) => steps.push(resolve));
  const poll = async () => {
    if (++world.pollsInFlight > 1) world.overlaps += 1;
    await step();
    const snapshot = world.committed;
    await step();
    world.pollsInFlight -= 1;
    if (random.chance(0.1)) return false;
    world.applied = snapshot;
    return true;
  };
  const barrier = new Barrier(poll, { tick: () => ++world.tick, now: () => 0 });
  const request = async () => {
    const [since, mustSee] = [++world.tick, world.committed];
    world.waiting += 1;
    if (random.chance(0.5)) await step();
    const isConfirmed = await barrier.pass(since, 0);
    world.waiting -= 1;
    if (isConfirmed) world[world.applied < mustSee ? 'stale' : 'served'] += 1;
  };
  const advance = () => steps.splice(random.integer(0, steps.length - 1), 1)[0]?.();
  const events = [() => (world.committed += 1), request, request, advance, advance, advance, () => barrier.nextPoll()];
  for (let turn = 0; turn < 300; turn++) {
    void random.pick<() => unknown>(events)();
    await setImmediate();
  }
  for (let turn = 0; turn < 300; turn++) await setImmediate(advance());
  return world;
}

describe("the read barrier, which holds a request until a poll of PostgreSQL's change log has been applied", () => {
  it.each(Array.from({ length: 20 }, (_, seed) => seed + 1))(
    'releases every request, and none before the commits that preceded the request are applied (seed %i)',
    async (seed) => {
      const world = await simulate(seed);

      expect(world).toMatchObject({ stale: 0, waiting: 0, overlaps: 0 });
      expect(world.served).toBeGreaterThan(20);
    },
  );

  it('lets a request pass without a new poll only while the last poll is younger than maxStalenessMs', async () => {
    let now = 0;
    const barrier = new Barrier(() => Promise.resolve(true), { tick: () => 1, now: () => now });
    await barrier.nextPoll();

    now = 100;

    expect([barrier.pass(2, 101), barrier.pass(2, 100)]).toEqual([true, expect.any(Promise)]);
  });
});
