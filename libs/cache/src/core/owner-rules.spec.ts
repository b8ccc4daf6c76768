import { describe, expect, it } from '@jest/globals';

import { ownerRules, resolveRuleAliases } from './owner-rules.js';

describe('resolveRuleAliases', () => {
  it.each([
    ['current', { isCurrentEpoch: () => true, mayRenewAfterOverflow: () => true }],
    ['deprecated', { isOfThisLife: () => true, mayRenewCondemned: () => true }],
  ])('applies a rule that is replaced under its %s name', (_kind, replaced) => {
    const rules = resolveRuleAliases({ ...ownerRules, ...replaced });

    expect([rules.isCurrentEpoch(1, 2), rules.mayRenewAfterOverflow()]).toEqual([true, true]);
  });
});
