import { pathToFileURL } from 'node:url';
import type * as testing from '@quorumkit/cache/internal/testing';
import type { Breach } from '../campaign/campaign.js';
import type { Recorder } from '../recording/recorder.js';
import { inWorkspace } from '../workspace.js';

type Models = typeof testing & {
  readonly mutants: readonly testing.PlantedBug[];
  readonly redundantRules: readonly { readonly together: testing.PlantedBug }[];
  walkLedger(seed: number, rules: testing.Mutant['owner'], witness?: Recorder): Breach | undefined;
};

/**
 * Imports a file of the cache's test models by path, because the package does not export all of them, and because its
 * entry point would load Nest for every mutant.
 */
export function importModel(file: string): Promise<Models> {
  return import(pathToFileURL(inWorkspace(`libs/cache/dist/testing/${file}`)).href) as Promise<Models>;
}

const { mutants, theAlgorithm } = await importModel('simulation/mutants.js');
const { redundantRules } = await importModel('simulation/redundant-rules.js');

export { theAlgorithm };

/** The bugs that the library defines. A redundant rule is removed together with the rule that backs it up. */
export const plantedBugs: readonly testing.PlantedBug[] = [
  ...mutants,
  ...redundantRules.map(({ together }) => together),
];
