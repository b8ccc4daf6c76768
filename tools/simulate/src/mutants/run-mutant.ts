import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Campaign, Catch, Scenario, Simulation } from '../campaign/campaign.js';
import { inWorkspace } from '../workspace.js';
import type { Mutant } from './mutant.js';
import { plant } from './plant.js';

export interface MutantLimits {
  /** The maximum number of random schedules, starting at `seed`. */
  readonly schedules: number;
  readonly seed: number;
  /** Even if a scripted scenario catches the mutant, also counts how many random schedules it takes to catch it. */
  readonly random?: boolean;
  /** Tries the seed that caught the mutant before, stops at the first failure, and skips `Simulation.lastResort`. */
  readonly quick?: boolean;
}

/**
 * Runs a suite of simulations or tests (`campaign`) against one mutant. Resolves to undefined if the mutant survives,
 * and rejects if nothing was tested.
 */
export async function runMutant(campaign: Campaign, mutant: Mutant, limits: MutantLimits): Promise<Catch | undefined> {
  if (campaign.runMutant !== undefined) return campaign.runMutant(mutant);
  const { stdout } = await promisify(execFile)(
    process.execPath,
    [inWorkspace('tools/simulate/dist/mutants/mutant-process.js'), JSON.stringify([campaign.name, mutant, limits])],
    { env: { ...process.env, ...plant(mutant) } },
  );
  return (JSON.parse(stdout.slice(stdout.lastIndexOf('\n') + 1)) as Catch | null) ?? undefined;
}

/** Runs in the mutated process. Tries scripted scenarios, then random schedules, then `simulation.lastResort`. */
export async function search(simulation: Simulation, mutant: Mutant, limits: MutantLimits): Promise<Catch | undefined> {
  const bySchedules = async (first: number, count: number): Promise<Catch | undefined> => {
    for (let schedules = 1; schedules <= count; schedules++) {
      const seed = first + schedules - 1;
      const { breach } = await simulation.run(simulation.generate(seed, mutant.where), { sought: mutant.breaks });
      if (breach !== undefined) return { ...breach, schedules, seed };
    }
    return undefined;
  };
  const { schedules, seed, random = false, quick = false } = limits;
  const directed = await byScenarios(simulation.scenarios);
  if (directed !== undefined) return { ...directed, ...(random && !quick && (await bySchedules(seed, schedules))) };
  return (
    (quick && mutant.likelySeed !== undefined ? await bySchedules(mutant.likelySeed, 1) : undefined) ??
    (await bySchedules(seed, schedules)) ??
    (quick ? undefined : await byScenarios(simulation.lastResort?.(seed)))
  );
}

async function byScenarios(scenarios: readonly Scenario[] = []): Promise<Catch | undefined> {
  for (const scenario of scenarios) {
    const breach = await scenario.run();
    if (breach !== undefined) return { ...breach, scenario: scenario.name };
  }
  return undefined;
}
