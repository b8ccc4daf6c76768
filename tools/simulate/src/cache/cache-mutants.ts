import { isDeepStrictEqual } from 'node:util';
import type { PlantedBug } from '@quorumkit/cache/internal/testing';
import type { Mutant } from '../mutants/mutant.js';
import { guaranteeOfViolation } from './guarantees.js';
import { plantedBugs, theAlgorithm } from './models.js';

/** The library's planted bugs, in the form in which the simulator lists and runs them. */
export const cacheMutants: readonly Mutant[] = plantedBugs.map((bug) => ({
  name: bug.name,
  description: bug.description,
  rule: bug.rule,
  source: 'docs/cache/services.md#invalidation-by-another-service',
  file: `libs/cache/src/${fileOf(bug)}`,
  breaks: guaranteeOf(bug),
  ...(bug.model === 'ledger' && { where: 'ledger' }),
  edits: [
    [
      'tools/simulate/dist/cache/rules-under-test.js',
      'plantedName = undefined',
      `plantedName = ${JSON.stringify(bug.name)}`,
    ],
  ],
}));

/** If a bug may violate several guarantees, the simulator looks for the last one in `guaranteeOfViolation`. */
function guaranteeOf({ name, breaks }: PlantedBug): string {
  const guarantee = Object.entries(guaranteeOfViolation).findLast(([violation]) => breaks.test(violation))?.[1];
  if (guarantee === undefined) throw new Error(`The mutant "${name}" violates no known guarantee: ${breaks}`);
  return guarantee;
}

function fileOf({ frontend, owner }: PlantedBug): string {
  if (!isDeepStrictEqual(frontend, theAlgorithm.frontend)) return 'core/coherence-rules.ts';
  return isDeepStrictEqual(owner, theAlgorithm.owner) ? 'testing/simulation/sim-owner.ts' : 'core/owner-rules.ts';
}
