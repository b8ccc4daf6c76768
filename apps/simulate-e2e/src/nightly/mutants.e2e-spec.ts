import { describe, expect, it } from '@jest/globals';
import { campaigns } from '@toystore/simulate/campaigns';
import { runMutant } from '@toystore/simulate/mutants/run-mutant';

const simulated = campaigns.filter(({ simulation, mutants }) => simulation !== undefined && mutants.length > 0);

describe.each(simulated)('the simulation $name', (campaign) => {
  it.each(campaign.mutants)('detects the injected bug $name', async (mutant) => {
    const caught = await runMutant(campaign, mutant, { schedules: 300, seed: 1, quick: true });

    expect(caught?.detail).toMatch(/./);
  });
});
