import type { FailedSeed } from '../campaign/campaign.js';
import type { Job, JobResult } from './sandbox/run-job.js';
import type { Sandbox } from './sandbox/sandbox.js';
import { drawStage, type Stage } from './stages.js';

export interface StageVerdict {
  readonly stage: Stage;
  /** How many were run. */
  readonly schedules: number;
  readonly committed: number;
  readonly failures: readonly FailedSeed[];
  /** Why fewer were run than were asked for. */
  readonly cutShort: string | undefined;
}

const failuresMax = 10;
/** Each costs seconds. */
const sandboxesLostMax = 2;

/** Runs the schedules of one stage. @param endAt by `performance.now()`; the first schedule runs in any case. */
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
    const job = { stage, plan: drawStage(stage, seed) };
    const answer = await sandbox.run(job);
    if ('call' in answer) {
      sandboxesLost += 1;
      failures.push({ seed, promise: answer.promise, detail: answer.detail });
    } else {
      committed += answer.committed;
      if (answer.breach !== undefined) failures.push({ seed, ...answer.breach });
    }
    const end = (cutShort?: string): StageVerdict => ({ stage, schedules, committed, failures, cutShort });
    if (schedules === wanted) return end();
    if (failures.at(-1)?.promise === 'Loads') return end('the file does not load');
    if (failures.length >= failuresMax || sandboxesLost >= sandboxesLostMax) return end('enough failures');
    if (performance.now() >= endAt) return end('the time is up');
  }
}

/** Runs one schedule again and records it; if it fails, with as few faults as break the same promise. */
export async function explain(sandbox: Sandbox, stage: Stage, seed: number): Promise<JobResult | undefined> {
  const job: Job = { stage, plan: drawStage(stage, seed), record: true };
  const whole = await sandbox.run(job);
  if ('call' in whole) {
    const before = whole.call === 0 ? whole : await sandbox.run({ ...job, stopAt: whole });
    return 'call' in before ? undefined : before;
  }
  if (whole.breach === undefined || job.plan.faults.length === 0) return whole;
  const shrunk = await sandbox.run({ ...job, shrink: true });
  return 'call' in shrunk ? whole : shrunk;
}
