import type { Sandbox } from './sandbox/sandbox.js';
import type { Scenario } from './scenarios/scenario.js';

export interface ScenarioVerdict {
  readonly name: string;
  readonly rule: string;
  /** `blocked` means that another bug in the student's code kept the scenario from reaching the rule it tests. */
  readonly result: 'passed' | 'failed' | 'blocked';
  readonly promise?: string;
  readonly detail?: string;
}

/** The remaining scenarios are skipped after this many sandbox hangs or crashes, as each restart takes seconds. */
const sandboxesLostMax = 2;

export async function runScenarios(sandbox: Sandbox, chosen: readonly Scenario[]): Promise<ScenarioVerdict[]> {
  const verdicts: ScenarioVerdict[] = [];
  let sandboxesLost = 0;
  for (const { name, rule } of chosen) {
    if (sandboxesLost >= sandboxesLostMax || verdicts[0]?.promise === 'Loads') {
      const detail = 'it was not run, because the program does not load or keeps ending its process';
      verdicts.push({ name, rule, result: 'blocked', promise: 'Scenario Setup', detail });
      continue;
    }
    const response = await sandbox.run({ scenario: name });
    if ('call' in response) sandboxesLost += 1;
    const breach = 'call' in response ? response : response.breach;
    if (breach === undefined) verdicts.push({ name, rule, result: 'passed' });
    else {
      const { promise, detail } = breach;
      verdicts.push({ name, rule, result: promise === 'Scenario Setup' ? 'blocked' : 'failed', promise, detail });
    }
  }
  return verdicts;
}
