import type { FailedSeed } from '@toystore/simulate/campaign/campaign';
import { isConsequence } from './findings.js';
import type { Job, JobResult } from './sandbox/run-job.js';
import type { Sandbox } from './sandbox/sandbox.js';
import { generateStage, type Stage } from './stages.js';

export interface StageVerdict {
  readonly stage: Stage;
  readonly schedules: number;
  readonly committed: number;
  readonly failures: readonly FailedSeed[];
  /** The reason why the test stage ran fewer seeds than requested. */
  readonly cutShort: string | undefined;
}

const failuresMax = 10;
/** A stage's failure limit while no failure names a specific Raft rule. It is higher, as a later seed may name one. */
const consequencesMax = 20;
/** A test stage ends after its sandbox process has hung or crashed this often, because each restart takes seconds. */
const sandboxesLostMax = 2;

/**
 * Runs one test stage with consecutive seeds. The first seed always runs.
 * @param endAt the deadline on the `performance.now()` clock
 */
export async function runStage(
  sandbox: Sandbox,
  stage: Stage,
  { seed: first, schedules: wanted, endAt }: { seed: number; schedules: number; endAt: number },
): Promise<StageVerdict> {
  const failures: FailedSeed[] = [];
  let committed = 0;
  let sandboxesLost = 0;
  for (let schedules = 1; ; schedules += 1) {
    const seed = first + schedules - 1;
    const job = { stage, plan: generateStage(stage, seed) };
    const response = await sandbox.run(job);
    if ('call' in response) {
      sandboxesLost += 1;
      failures.push({ seed, promise: response.promise, detail: response.detail });
    } else {
      committed += response.committed;
      if (response.breach !== undefined) failures.push({ seed, ...response.breach });
    }
    const end = (cutShort?: string): StageVerdict => ({ stage, schedules, committed, failures, cutShort });
    if (schedules === wanted) return end();
    if (failures.at(-1)?.promise === 'Loads') return end('the file does not load');
    const limit = failures.every(({ promise }) => isConsequence(promise)) ? consequencesMax : failuresMax;
    if (failures.length >= limit || sandboxesLost >= sandboxesLostMax) return end('enough failures');
    if (performance.now() >= endAt) return end('the time is up');
  }
}

/** Reruns a simulation to record it. A failing run is shrunk to the fewest faults that violate the same rule. */
export async function explain(sandbox: Sandbox, given: Job): Promise<JobResult | undefined> {
  const job: Job = { ...given, record: true };
  const whole = await sandbox.run(job);
  if ('call' in whole) {
    const before = whole.call === 0 ? whole : await sandbox.run({ ...job, stopAt: whole });
    return 'call' in before ? undefined : before;
  }
  if (whole.breach === undefined || 'scenario' in job || job.plan.faults.length === 0) return whole;
  const shrunk = await sandbox.run({ ...job, shrink: true });
  return 'call' in shrunk ? whole : shrunk;
}
