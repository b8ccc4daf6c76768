import { expect, it } from '@jest/globals';
import { firstSeedWithStandbys } from './schedule/generate-stand-bys.js';
import { runOrderPlan } from './schedule/run-order-plan.js';
import { simulation } from './simulation.js';

it.each([
  ['one catalog', 1],
  ['standby catalogs', firstSeedWithStandbys],
])(
  'each delivery applies once under faults and retries, with %s',
  async (_, firstSeed) => {
    let appliedCount = 0;

    for (let seed = firstSeed; seed < firstSeed + 8; seed++) {
      const { failure, sequence = [] } = await runOrderPlan(simulation.generate(seed, 'deliveries'), { record: true });
      expect({ seed, failure }).toEqual({ seed });
      appliedCount += sequence.filter((line) => /"deliver".*"corrected"/.test(line)).length;
    }

    expect(appliedCount).toBeGreaterThan(20);
  },
  120_000,
);
