import { expect, it } from '@jest/globals';

import { createTestingCache } from '../testing/coherent-cache-testing.module.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';
import { versioned } from './loaded.js';

it.each([
  [{}, 0],
  [{ fillsInFlightMax: 1_024 }, 476],
])('with the options %j, rejects %i of 1,500 concurrent loads and stores 1,024', async (options, rejected) => {
  const cache = createTestingCache({ ...options, capacity: 2_000, scheduler: new ManualScheduler() });

  const results = await Promise.allSettled(
    Array.from({ length: 1_500 }, (_, id) =>
      cache.wrap(`makers/${id}`, () => versioned(id, { epoch: 1, sequence: 1 })),
    ),
  );

  expect(results.filter(({ status }) => status === 'rejected').length).toBe(rejected);
  expect(cache.stats().keys.length).toBe(1_024);
});
