import { describe, expect, it } from '@jest/globals';
import { CatalogClient, emptySoldDigest } from '@toystore/contracts';
import { MemoryTransport } from '@toystore/contracts/testing';
import type { LogVersion } from '@toystore/domain/upgrade';
import type { OrderLimits } from './domain.providers.js';
import { LeaderFitness } from './leader-fitness.js';

describe('LeaderFitness', () => {
  it('probes the catalog without requesting its products, of which there may be thousands', async () => {
    const paths: string[] = [];
    const transport = new MemoryTransport(async ({ path }) => {
      paths.push(path);
      const json = { epoch: 1, sequence: 1, products: [], soldDebits: 0, soldDigest: emptySoldDigest };
      return { kind: 'answer', status: 200, json };
    }, 'catalog');
    const limits = { catalogCalls: { probeTimeoutMs: 60_000 } } as OrderLimits;
    const fitness = new LeaderFitness(new CatalogClient(transport), limits, {} as LogVersion);

    expect(await fitness.catalogResponds()).toBe(true);
    expect(paths).toEqual(['/audit?products=false']);
  });
});
