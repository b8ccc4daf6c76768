import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';

import { CacheModelCheck, keys, type Step } from '../../test/cache-model/cache-model-check.js';
import { coherenceRules, coherenceRulesOver, storeRule, type CoherenceRules } from './coherence-rules.js';
import { floorOf } from './floors.js';
import { compareVersions } from './version.js';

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

function satisfiesGuarantees(rules: CoherenceRules) {
  return fc.property(fc.array(stepOf(), { minLength: 1, maxLength: 120, size: 'max' }), (steps) => {
    const check = new CacheModelCheck(rules);
    for (const step of steps) {
      check.take(step);
      check.check();
    }
  });
}

describe(`the cache's core state machine compared with a naive reference model, seed ${seed}`, () => {
  it('never serves a version older than a write acknowledged before the read, keeps LRU order, and stays bounded', () => {
    try {
      fc.assert(satisfiesGuarantees(coherenceRules), { numRuns: 400, seed });
    } catch (error) {
      throw new Error(
        `Replay: CACHE_PROPERTY_SEED=${seed} npx jest libs/cache/src/core/cache-properties.spec.ts\n${String(error)}`,
        {
          cause: error,
        },
      );
    }
  }, 120_000);

  it.each([
    {
      rule: 'that decides what may be stored',
      change: { mayStore: () => 'stored', mayAnswer: () => true } satisfies Partial<CoherenceRules>,
    },
    {
      rule: 'that decides which requests may join a load',
      change: { invalidationEndsFlight: () => false, mayAnswer: () => true } satisfies Partial<CoherenceRules>,
    },
    {
      rule: 'that values older than the invalidation of their group are not stored',
      change: { floorOf: (floors, key) => floorOf(floors, key) } satisfies Partial<CoherenceRules>,
    },
    {
      rule: 'that decides which requests may join a load after a group is invalidated',
      change: { groupEndsFlights: () => false, mayAnswer: () => true } satisfies Partial<CoherenceRules>,
    },
    {
      rule: 'that invalidated entries are removed',
      change: { invalidatedMayLinger: () => true } satisfies Partial<CoherenceRules>,
    },
    {
      rule: 'that decides which entries satisfy a minimum version',
      change: { meetsMinimum: () => true } satisfies Partial<CoherenceRules>,
    },
    {
      rule: 'that decides which loads satisfy a minimum version',
      change: { joinedMeetsMinimum: () => true } satisfies Partial<CoherenceRules>,
    },
    {
      rule: 'that values older than the first lease are not stored',
      change: { firstLeaseRaisesFloor: () => false } satisfies Partial<CoherenceRules>,
    },
    { rule: 'that versions are compared by epoch', change: coherenceRulesOver((a, b) => a.sequence - b.sequence) },
    {
      rule: 'that an older value does not replace a newer one',
      change: { mayStore: storeRule(compareVersions, ['older-than-held']) } satisfies Partial<CoherenceRules>,
    },
    {
      rule: 'that a late invalidation does not remove a newer value',
      change: { outlives: () => false } satisfies Partial<CoherenceRules>,
    },
  ])(
    'fails the comparison when the cache is run without the rule $rule',
    ({ change }) => {
      const outcome = fc.check(satisfiesGuarantees({ ...coherenceRules, ...change }), {
        numRuns: 2_000,
        seed: 1,
        endOnFailure: true,
      });

      expect(outcome.failed).toBe(true);
    },
    120_000,
  );
});
