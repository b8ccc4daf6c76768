import { describe, expect, it } from '@jest/globals';
import { runSeeds } from '../campaign/run-seeds.js';
import { simulation } from './simulation.js';

describe('the caches of several application instances, simulated in virtual time', () => {
  it.each([undefined, 'interleaved', 'slow'])(
    'violate no coherence guarantee and behave deterministically (variant: %s)',
    async (variant) => {
      const { failures, totals } = await runSeeds(simulation, { first: 1, count: 5, repeatEvery: 5, variant });

      expect(failures).toEqual([]);
      expect(totals['hits']).toBeGreaterThan(0);
      expect(totals['acknowledged']).toBeGreaterThan(0);
    },
  );
});
