import { attributionScenarios } from './attribution.js';
import { barrierScenarios } from './barrier.js';
import { brokenTriggerScenarios } from './broken-trigger.js';
import { inputScenarios } from './input.js';
import { jobScenarios } from './jobs.js';
import { schemaScenarios } from './schema.js';
import { sharingScenarios } from './sharing.js';
import { TestBed, type Build, type Server } from '../test-bed.js';
import type { Scenario } from './scenario.js';

export const scenarios: readonly Scenario[] = [
  ...barrierScenarios,
  ...attributionScenarios,
  ...sharingScenarios,
  ...jobScenarios,
  ...inputScenarios,
  ...schemaScenarios,
  ...brokenTriggerScenarios,
];

/** Runs a test case (`scenario`) against a build of the cache package, in a new database. */
export async function attempt(scenario: Scenario, build: Build, server: Server): Promise<void> {
  const bed = await TestBed.open(build, server);
  await scenario.run(bed).finally(() => bed.close());
}
