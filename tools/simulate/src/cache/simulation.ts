import { pathToFileURL } from 'node:url';
import type * as testing from '@quorumkit/cache/internal/testing';
import type { Recorder } from '../recording/recorder.js';
import type { Breach, Simulation } from '../campaign/campaign.js';
import { digestOf } from '../campaign/digest.js';
import { inWorkspace } from '../workspace.js';
import type { cacheGuarantees } from './guarantees.js';

type Models = typeof testing & {
  walkLedger(seed: number, rules: testing.Mutant['owner'], witness?: Recorder): Breach | undefined;
};

// The cache's test models are imported by path, because the package does not export `ledger-model`, and because its
// entry point would load Nest for every mutant.
const model = (file: string) =>
  import(pathToFileURL(inWorkspace(`libs/cache/dist/testing/${file}`)).href) as Promise<Models>;
const { simulate } = await model('simulation/sim-world.js');
const { theAlgorithm } = await model('simulation/mutants.js');
const { walkLedger } = await model('ledger-model/walk-ledger.js');

/** Maps the violation names of the cache's test models to the guarantee names that the simulator reports. */
const guarantees: Readonly<Record<string, keyof typeof cacheGuarantees>> = {
  'S1 acknowledged invalidation': 'Fresh Reads',
  'S2 acknowledged order': 'Fresh Reads',
  'S4 own order': 'Fresh Reads',
  'order wait': 'Bounded Wait',
  'waits of a cut': 'One Wait a Cut',
  'newest kept': 'Newest Kept',
  sessions: 'One Session',
  bounds: 'Bounds',
  liveness: 'Liveness',
};

export const simulation: Simulation<{ readonly seed: number; readonly model: string }> = {
  variants: { ledger: 'run only the owner’s ledger, with modelled caches' },
  generate: (seed, variant = 'store') => ({ seed, model: variant }),
  run(plan, { sought, recorder } = {}) {
    const { breaches, ...counts } =
      plan.model === 'ledger' ? inLedger(plan.seed, recorder) : inStore(plan.seed, recorder);
    const breach = breaches
      .map((each) => ({ ...each, promise: guarantees[each.promise] ?? each.promise }))
      .find(({ promise }) => promise === (sought ?? promise));
    // Pass the time of the violation explicitly, because the model has kept running since then.
    if (breach !== undefined) recorder?.broken(breach.promise, breach.detail, breach.atMs);
    return { breach, digest: digestOf([breaches, counts]), counts };
  },
};

function inStore(seed: number, recorder?: Recorder): { readonly breaches: readonly Breach[] } {
  const { seed: _, violations, ...counts } = simulate(seed, theAlgorithm, recorder);
  const breaches = violations.map(({ promise, at, detail }) => ({
    promise,
    detail: `at ${at} ms: ${detail.replaceAll('\n', ' for ')}`,
    atMs: at,
  }));
  return { breaches, ...counts };
}

function inLedger(seed: number, recorder?: Recorder): { readonly breaches: readonly Breach[] } {
  return { breaches: [walkLedger(seed, theAlgorithm.owner, recorder) ?? []].flat() };
}
