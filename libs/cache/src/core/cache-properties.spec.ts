import { describe, it } from '@jest/globals';
import * as fc from 'fast-check';

import { CacheModelCheck, keys, type Step } from '../../test/cache-model/cache-model-check.js';

const stepOf = (): fc.Arbitrary<Step> => {
  const key = fc.constantFrom(...keys);
  const which = fc.nat({ max: 1_000 });
  return fc.oneof(
    { weight: 6, arbitrary: fc.record({ kind: fc.constant('request' as const), key, own: fc.boolean() }) },
    { weight: 4, arbitrary: fc.record({ kind: fc.constant('read' as const), which }) },
    { weight: 4, arbitrary: fc.record({ kind: fc.constant('answer' as const), which }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('fail' as const), which }) },
    { weight: 3, arbitrary: fc.record({ kind: fc.constant('sell' as const), key, present: fc.boolean() }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('restart-owner' as const) }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('read-aside' as const), key }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('offer' as const), which }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('sell-group' as const) }) },
    { weight: 3, arbitrary: fc.record({ kind: fc.constant('deliver' as const), which, again: fc.boolean() }) },
    { weight: 2, arbitrary: fc.record({ kind: fc.constant('renew' as const) }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('lose-session' as const) }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('wait' as const), ms: fc.integer({ min: 1, max: 40 }) }) },
  );
};

const seed = Number(process.env['CACHE_PROPERTY_SEED'] ?? Date.now() % 2_147_483_647);

function satisfiesGuarantees() {
  return fc.property(fc.array(stepOf(), { minLength: 1, maxLength: 120, size: 'max' }), (steps) => {
    const check = new CacheModelCheck();
    for (const step of steps) {
      check.take(step);
      check.check();
    }
  });
}

describe(`the cache's core state machine compared with a naive reference model, seed ${seed}`, () => {
  it('never serves a version older than a write acknowledged before the read, keeps LRU order, and stays bounded', async () => {
    try {
      await fc.assert(satisfiesGuarantees(), { numRuns: 400, seed });
    } catch (error) {
      throw new Error(
        `Replay: CACHE_PROPERTY_SEED=${seed} npx jest libs/cache/src/core/cache-properties.spec.ts\n${String(error)}`,
        {
          cause: error,
        },
      );
    }
  }, 120_000);
});
