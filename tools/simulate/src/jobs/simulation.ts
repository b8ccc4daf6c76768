import type { Outcome, RunOptions, Simulation } from '../campaign/campaign.js';
import { digestOf } from '../campaign/digest.js';
import { shrinkList } from '../campaign/shrink-list.js';
import { Prng } from '../world/prng.js';
import { generateJobPlan, type JobPlan } from './model/job-plan.js';
import { runJobPlan, type Witness } from './model/job-world.js';

function run(plan: JobPlan, { record = false, recorder }: RunOptions = {}): Outcome {
  const sequence: string[] = [];
  const clock = recorder ?? { now: () => 0 };
  const witness: Witness = {
    begin: (now) => (clock.now = now),
    trace(line) {
      if (record) sequence.push(`${clock.now()} ms: ${line}`);
      recorder?.note(line);
    },
    sent: (member, text) => recorder?.send(member, 'log', { topic: 'entries', isAnswer: false, text }),
  };
  const outcome = runJobPlan(plan, new Prng(plan.seed).fork(), record || recorder ? witness : undefined);
  return { ...outcome, digest: digestOf(outcome), sequence };
}

export const simulation: Simulation<JobPlan> = {
  generate: (seed) => generateJobPlan(seed, new Prng(seed)),
  run,
  async shrink(plan) {
    const broken = run(plan).breach?.promise;
    const fails = (faults: JobPlan['faults']) => Promise.resolve(run({ ...plan, faults }).breach?.promise === broken);
    return { ...plan, faults: await shrinkList(plan.faults, fails) };
  },
  describe: ({ faults }) => faults.map((fault) => JSON.stringify(fault)),
};
