import { describe, expect, it } from '@jest/globals';
import { runSeeds } from '../campaign/run-seeds.js';
import { nestedLoadOpenings } from './nested-load-openings.js';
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

  it('violate no guarantee and behave deterministically with nested loads', async () => {
    const { failures, totals } = await runSeeds(simulation, { first: 1, count: 3, repeatEvery: 3, variant: 'nested' });

    expect(failures).toEqual([]);
    expect(totals['stock writes']).toBeGreaterThan(0);
  });

  it('violate no guarantee if requests read before their loads, which declare their groups late', async () => {
    const { failures } = await runSeeds(simulation, { first: 1, count: 40, repeatEvery: 40, variant: 'pages' });

    expect(failures).toEqual([]);
  });

  it.each(Object.keys(nestedLoadOpenings))('violate no guarantee in the scenario "%s"', async (variant) => {
    expect((await simulation.run(simulation.generate(1, variant))).breach).toBeUndefined();
  });
});
