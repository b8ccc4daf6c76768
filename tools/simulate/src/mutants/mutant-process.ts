import { simulationCalled } from '../campaigns.js';
import { type MutantLimits, search } from './run-mutant.js';
import type { Mutant } from './mutant.js';

// The child process that runs one mutant. The last line of its output is the result as JSON.
const [campaign, mutant, limits] = JSON.parse(process.argv[2] ?? '') as [string, Mutant, MutantLimits];
const caught = await search(await simulationCalled(campaign), mutant, limits);
process.stdout.write(`\n${JSON.stringify(caught ?? null)}`, () => process.exit(0));
