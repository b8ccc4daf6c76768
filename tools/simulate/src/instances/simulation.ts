import type { Simulation } from '../campaign/campaign.js';
import { shrinkList } from '../campaign/shrink-list.js';
import { generatePlan } from './generate-plan.js';
import type { InstancesPlan } from './plan.js';
import { runPlan } from './run-plan.js';

export const simulation: Simulation<InstancesPlan> = {
  generate: generatePlan,
  run: runPlan,
  variants: {
    interleaved: 'hold back every message, load and commit, and let the schedule choose which one proceeds',
    nested: 'read through loads that use other entries',
  },
  describe: ({ steps }) => steps.map((step) => JSON.stringify(step)),
  async shrink(plan) {
    const brokenBy = async (steps: InstancesPlan['steps']) => (await runPlan({ ...plan, steps })).breach?.promise;
    const promise = await brokenBy(plan.steps);
    return { ...plan, steps: await shrinkList(plan.steps, async (fewer) => (await brokenBy(fewer)) === promise) };
  },
};
