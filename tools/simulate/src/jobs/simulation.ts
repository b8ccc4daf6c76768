import { pathToFileURL } from 'node:url';
import type { Outcome, RunOptions, Simulation } from '../campaign/campaign.js';
import { digestOf } from '../campaign/digest.js';
import { shrinkList } from '../campaign/shrink-list.js';
import { inWorkspace } from '../workspace.js';
import { Prng } from '../world/prng.js';

interface Plan {
  readonly seed: number;
  readonly faults: readonly object[];
}

interface Witness {
  begin(now: () => number): void;
  trace(line: string): void;
  sent(member: string, text: string): (() => void) | undefined;
}

interface Model {
  generateJobPlan(seed: number, random: Prng): Plan;
  runJobPlan(plan: Plan, random: Prng, witness?: Witness): Pick<Outcome, 'breach' | 'counts'>;
}

// Imported by path, because the package exports neither its scheduler nor the model around it.
const model = (file: string) =>
  import(pathToFileURL(inWorkspace(`libs/leader/dist/group/jobs/testing/${file}`)).href) as Promise<Model>;
const { generateJobPlan } = await model('job-plan.js');
const { runJobPlan } = await model('job-world.js');

function run(plan: Plan, { record = false, recorder }: RunOptions = {}): Outcome {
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

export const simulation: Simulation<Plan> = {
  generate: (seed) => generateJobPlan(seed, new Prng(seed)),
  run,
  async shrink(plan) {
    const broken = run(plan).breach?.promise;
    const fails = (faults: Plan['faults']) => Promise.resolve(run({ ...plan, faults }).breach?.promise === broken);
    return { ...plan, faults: await shrinkList(plan.faults, fails) };
  },
  describe: ({ faults }) => faults.map((fault) => JSON.stringify(fault)),
};
