import { Logger } from '@nestjs/common';
import type { Outcome, RunOptions, Simulation } from '../../campaign/campaign.js';
import { digestOf } from '../../campaign/digest.js';
import { shrinkList } from '../../campaign/shrink-list.js';
import { Prng } from '../../world/prng.js';
import { RealStore } from './real-store.js';
import { type Step, take, describeStep } from './step.js';
import { type Theme, themes } from './themes.js';

const stepsMin = 10;
const stepsMax = 60;
const shrinkRunsMax = 300;

export interface Plan {
  readonly theme: string;
  readonly steps: readonly Step[];
}

export const simulation: Simulation<Plan> = {
  generate(seed) {
    const random = Prng.fromState(seed);
    // Discard the first random number, because it is similar for consecutive seeds.
    random.next();
    const theme = random.pick(themes);
    const steps = [...theme.opening(random)];
    for (let left = random.integer(stepsMin, stepsMax); left > 0; left -= 1) steps.push(generateStep(theme, random));
    return { theme: theme.name, steps };
  },
  run,
  async shrink(history) {
    const { breach } = await run(history);
    let runs = 0;
    const fails = async (steps: readonly Step[]): Promise<boolean> =>
      ++runs <= shrinkRunsMax && (await run({ ...history, steps })).breach?.promise === breach?.promise;
    return { ...history, steps: await shrinkList(history.steps, fails) };
  },
  describe: ({ steps }) => steps.map((step, offset) => `${String(offset + 1).padStart(3)}. ${describeStep(step)}`),
};

async function run({ theme, steps }: Plan, { recorder }: RunOptions = {}): Promise<Outcome> {
  Logger.overrideLogger(false);
  const store = new RealStore({ recorder });
  await store.start();
  for (const step of steps) {
    await take(step, store);
    store.checkBounds();
    if (store.broken.length > 0) break;
  }
  if (store.broken.length === 0) await store.checkRecovery();
  const counts = { steps: steps.length, reads: store.reads, themes: { [theme]: 1 } };
  return { breach: store.broken[0], digest: digestOf([store.broken, counts]), counts };
}

function generateStep({ weights }: Theme, random: Prng): Step {
  let left = random.next() * weights.reduce((sum, [weight]) => sum + weight, 0);
  for (const [weight, generate] of weights) {
    left -= weight;
    if (left < 0) return generate(random);
  }
  return (weights.at(-1) as Theme['weights'][number])[1](random);
}
