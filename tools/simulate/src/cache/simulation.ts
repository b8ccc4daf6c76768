import type { Recorder } from '../recording/recorder.js';
import type { Breach, Simulation } from '../campaign/campaign.js';
import { digestOf } from '../campaign/digest.js';
import { guaranteeOfViolation } from './guarantees.js';
import { importModel } from './models.js';
import { rulesUnderTest } from './rules-under-test.js';

const { simulate } = await importModel('simulation/sim-world.js');
const { walkLedger } = await importModel('ledger-model/walk-ledger.js');

export const simulation: Simulation<{ readonly seed: number; readonly model: string }> = {
  variants: { ledger: 'run only the owner’s ledger, with modelled caches' },
  generate: (seed, variant = 'store') => ({ seed, model: variant }),
  run(plan, { sought, recorder } = {}) {
    const { breaches, ...counts } =
      plan.model === 'ledger' ? inLedger(plan.seed, recorder) : inStore(plan.seed, recorder);
    const breach = breaches
      .map((each) => ({ ...each, promise: guaranteeOfViolation[each.promise] ?? each.promise }))
      .find(({ promise }) => promise === (sought ?? promise));
    // Pass the time of the violation explicitly, because the model has kept running since then.
    if (breach !== undefined) recorder?.broken(breach.promise, breach.detail, breach.atMs);
    return { breach, digest: digestOf([breaches, counts]), counts };
  },
};

function inStore(seed: number, recorder?: Recorder): { readonly breaches: readonly Breach[] } {
  const { seed: _, violations, ...counts } = simulate(seed, rulesUnderTest, recorder);
  const breaches = violations.map(({ promise, at, detail }) => ({
    promise,
    detail: `at ${at} ms: ${detail.replaceAll('\n', ' for ')}`,
    atMs: at,
  }));
  return { breaches, ...counts };
}

function inLedger(seed: number, recorder?: Recorder): { readonly breaches: readonly Breach[] } {
  return { breaches: [walkLedger(seed, rulesUnderTest.owner, recorder) ?? []].flat() };
}
