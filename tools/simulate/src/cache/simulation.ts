import { Logger } from '@nestjs/common';
import { walkLedger } from '@quorumkit/cache/internal/testing';
import type { Outcome, RunOptions, Simulation } from '../campaign/campaign.js';
import { digestOf } from '../campaign/digest.js';
import { shrinkList } from '../campaign/shrink-list.js';
import { Prng } from '../world/prng.js';
import { RealStore, type Setup } from './real-store.js';
import { type Step, take, describeStep } from './step.js';
import type { Theme } from './theme.js';
import { themes } from './themes.js';

const stepsMin = 10;
const stepsMax = 60;
const shrinkRunsMax = 300;

interface StorePlan {
  readonly theme: string;
  readonly setup: Setup;
  readonly steps: readonly Step[];
}

/** A walk of the ledger's model check, which generates its own steps. */
interface LedgerPlan {
  readonly ledgerSeed: number;
}

export const simulation: Simulation<StorePlan | LedgerPlan> = {
  variants: { ledger: 'run only the owner’s ledger, with modelled caches' },
  generate: (seed, variant) => (variant === 'ledger' ? { ledgerSeed: seed } : generate(seed)),
  run: (plan, options) => ('steps' in plan ? runStore(plan, options) : runLedger(plan, options)),
  shrink: (plan) => ('steps' in plan ? shrink(plan) : plan),
  describe: (plan) =>
    'steps' in plan ? plan.steps.map((step, offset) => `${String(offset + 1).padStart(3)}. ${describeStep(step)}`) : [],
};

function generate(seed: number): StorePlan {
  const random = Prng.fromState(seed);
  // Discard the first random number, because it is similar for consecutive seeds.
  random.next();
  // Consecutive seeds take the themes in turn, so that a short campaign covers them evenly.
  const theme = themes[seed % themes.length] as Theme;
  const setup: Setup = {
    // A fast owner is the dangerous case, because it may consider a lease expired too early.
    fastClock: random.chance(1 / 3) ? random.pick(['owner', 'owner', 'owner', 'frontends'] as const) : undefined,
    eviction: random.pick(['lru', 'sieve']),
    appliesLateResponses: random.chance(0.25),
    ...theme.setup,
  };
  const steps = [...theme.opening(random)];
  const count = random.integer(stepsMin, theme.stepsMax ?? stepsMax);
  for (let left = count; left > 0; left -= 1) steps.push(generateStep(theme, random));
  return { theme: theme.name, setup, steps };
}

async function runStore({ theme, setup, steps }: StorePlan, { recorder, sought }: RunOptions = {}): Promise<Outcome> {
  Logger.overrideLogger(false);
  const store = new RealStore({ ...setup, recorder });
  const breach = () => store.broken.find(({ promise }) => promise === (sought ?? promise));
  await store.start();
  for (const step of steps) {
    await take(step, store);
    store.check();
    if (breach() !== undefined) break;
  }
  if (breach() === undefined) await store.checkRecovery();
  const counts = { steps: steps.length, reads: store.reads, ...store.counts(), themes: { [theme]: 1 } };
  return { breach: breach(), digest: digestOf([store.broken, counts]), counts };
}

function runLedger({ ledgerSeed }: LedgerPlan, { recorder, sought }: RunOptions = {}): Outcome {
  const found = walkLedger(ledgerSeed, recorder);
  const breach = found?.promise === (sought ?? found?.promise) ? found : undefined;
  return { breach, digest: digestOf([found]), counts: {} };
}

async function shrink(plan: StorePlan): Promise<StorePlan> {
  const { breach } = await runStore(plan);
  let runs = 0;
  const fails = async (steps: readonly Step[]): Promise<boolean> =>
    ++runs <= shrinkRunsMax && (await runStore({ ...plan, steps })).breach?.promise === breach?.promise;
  return { ...plan, steps: await shrinkList(plan.steps, fails) };
}

function generateStep({ weights }: Theme, random: Prng): Step {
  let left = random.next() * weights.reduce((sum, [weight]) => sum + weight, 0);
  for (const [weight, generate] of weights) {
    left -= weight;
    if (left < 0) return generate(random);
  }
  return (weights.at(-1) as Theme['weights'][number])[1](random);
}
