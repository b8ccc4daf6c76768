import { expect, it } from '@jest/globals';
import { firstSeedWithStandbys } from './schedule/generate-stand-bys.js';
import { runOrderPlan } from './schedule/run-order-plan.js';
import { simulation } from './simulation.js';

it.each([
  ['one catalog', 1],
  ['standby catalogs', firstSeedWithStandbys],
])(
  'sales continue, and each order is sold at most once, while %s refuse batches among the other faults',
  async (_, firstSeed) => {
    let refusalCount = 0;

    for (let seed = firstSeed; seed < firstSeed + 15; seed++) {
      const plan = simulation.generate(seed, 'refused batches');
      const { failure, sequence = [] } = await runOrderPlan(plan, { record: true });
      expect({ seed, failure }).toEqual({ seed });
      refusalCount += sequence.filter((line) => line.includes('"refusal"')).length;
    }

    expect(refusalCount).toBeGreaterThan(30);
  },
  120_000,
);
