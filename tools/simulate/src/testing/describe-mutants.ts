import { describe, expect, it } from '@jest/globals';
import type { Campaign } from '../campaign/campaign.js';
import { chooseMutants, mutantCalled } from '../mutants/choose.js';
import { plant } from '../mutants/plant.js';

/** Defines the tests that check, without running a mutant, that its edits still apply to the built code. */
export function describeMutants(campaigns: readonly Campaign[]): void {
  describe.each(campaigns.filter(({ mutants }) => mutants.length > 0))(
    'the injected bugs (mutants) of the simulation $name',
    ({ mutants, guarantees }) => {
      it.each(mutants)(
        '$name still applies to the built code, and names the guarantee that it violates and where it is documented',
        (mutant) => {
          expect(() => plant(mutant)).not.toThrow();
          expect(Object.keys(guarantees)).toContain(mutant.breaks);
          expect(mutant.source).not.toBe('');
        },
      );

      it('can each be selected by their name', () => {
        for (const mutant of mutants) {
          expect(mutantCalled(mutants, mutant.name)).toBe(mutant);
          expect(chooseMutants(mutants, mutant.name)).toEqual([mutant]);
        }
      });

      it('have unique names', () => {
        expect(new Set(mutants.map(({ name }) => name)).size).toBe(mutants.length);
      });
    },
  );
}
