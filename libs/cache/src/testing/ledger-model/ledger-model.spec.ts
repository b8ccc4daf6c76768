import { describe, expect, it } from '@jest/globals';

import { ownerRules } from '../../core/owner-rules.js';
import { walkLedger } from './walk-ledger.js';

const onlySeed = process.env['CACHE_LEDGER_SEED'];
const seedCount = Number(process.env['CACHE_LEDGER_SEEDS'] ?? 1_000);

describe('SubscriberLedger (tracks which caches a write must wait for), model-checked with random walks', () => {
  it(`upholds every coherence guarantee in ${onlySeed === undefined ? `${seedCount} walks` : `the walk of seed ${onlySeed}`}`, () => {
    const seeds =
      onlySeed === undefined ? Array.from({ length: seedCount }, (_, index) => index + 1) : [Number(onlySeed)];

    for (const seed of seeds) {
      const broken = walkLedger(seed, ownerRules);
      if (broken !== undefined)
        throw new Error(
          `${broken.promise}, ${broken.detail}\nReplay: CACHE_LEDGER_SEED=${seed} npx jest libs/cache/src/testing/ledger-model/ledger-model.spec.ts`,
        );
    }
  }, 300_000);

  it('produces the same random walk for the same seed', () => {
    const faulty = { ...ownerRules, mustWaitFor: () => false };

    expect(walkLedger(3, faulty)).toEqual(walkLedger(3, faulty));
  });

  it.each([
    { rule: 'how long mutations wait for a lease', change: { mustWaitFor: () => false } },
    { rule: 'the grace period', change: { graceHolds: () => false } },
    { rule: 'what an acknowledgement covers', change: { covers: () => true } },
    { rule: 'ending a session that missed an invalidation', change: { forgetsWhoMissed: () => false } },
    { rule: 'renewGuardMs', change: { mayRenew: () => true } },
  ])('fails the model check when one of its safety rules is deliberately disabled: $rule', ({ change }) => {
    const seeds = Array.from({ length: 400 }, (_, index) => index + 1);

    expect(seeds.some((seed) => walkLedger(seed, { ...ownerRules, ...change }) !== undefined)).toBe(true);
  });
});
