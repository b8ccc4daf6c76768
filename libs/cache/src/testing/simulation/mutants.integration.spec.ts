import { describe, expect, it } from '@jest/globals';

import { testMutant, testRedundantRule, mutantTable } from './mutant-table.js';
import { mutants } from './mutants.js';
import { redundantRules } from './redundant-rules.js';

const seedsForMutants = 400;

describe('the cache simulation with an injected bug', () => {
  it.each(mutants.map((mutant) => [mutant.name, mutant] as const))(
    'catches a cache that %s',
    (_name, mutant) => {
      const fate = testMutant(mutant, seedsForMutants);

      expect(fate.promise).toMatch(mutant.breaks);
      expect(mutantTable([fate])).toContain(fate.detail);
    },
    600_000,
  );

  it.each(redundantRules.map((rule) => [rule.alone.name, rule] as const))(
    'finds no violation if the cache %s, unless a second safeguard against that bug is removed too',
    (_name, rule) => {
      const { alone, together } = testRedundantRule(rule, { alone: 50, together: seedsForMutants });

      expect(alone.schedules).toBeUndefined();
      expect(together.promise).toMatch(rule.together.breaks);
    },
    600_000,
  );
});
