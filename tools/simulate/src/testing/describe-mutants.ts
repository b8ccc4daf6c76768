import { existsSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import type { Campaign } from '../campaign/campaign.js';
import { plant } from '../mutants/plant.js';
import { inWorkspace } from '../workspace.js';

/** Defines the tests that check, without running a mutant, that its edits still apply to the built code. */
export function describeMutants(campaigns: readonly Campaign[]): void {
  describe.each(campaigns.filter(({ mutants }) => mutants.length > 0))(
    'the mutants of $name',
    ({ mutants, guarantees }) => {
      it.each(mutants)('$name: applies to the code, and names its guarantee and its source', (mutant) => {
        const page = /^docs\/[\w/-]+\.md/.exec(mutant.source)?.[0];

        expect(() => plant(mutant)).not.toThrow();
        expect(Object.keys(guarantees)).toContain(mutant.breaks);
        expect(page === undefined ? mutant.source !== '' : existsSync(inWorkspace(page))).toBe(true);
      });

      it('have different names', () => {
        expect(new Set(mutants.map(({ name }) => name)).size).toBe(mutants.length);
      });
    },
  );
}
