import { expect, it } from '@jest/globals';
import { firstSeedWithStandbys } from './schedule/generate-stand-bys.js';
import { runOrderPlan } from './schedule/run-order-plan.js';
import { simulation } from './simulation.js';

it.each([
  ['one catalog', 1],
  ['standby catalogs', firstSeedWithStandbys],
])(
  'no order costs more than it accepts, and each key has one outcome, under faults and price changes, with %s',
  async (_, firstSeed) => {
    let refusalCount = 0;

    for (let seed = firstSeed; seed < firstSeed + 10; seed++) {
      const { failure, sequence = [] } = await runOrderPlan(simulation.generate(seed, 'limits'), { record: true });
      expect({ seed, failure }).toEqual({ seed });
      refusalCount += sequence.filter((line) => /received .*price_too_high/.test(line)).length;
    }

    expect(refusalCount).toBeGreaterThan(20);
  },
  120_000,
);
