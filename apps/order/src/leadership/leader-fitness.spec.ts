import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { CatalogClient, emptySoldDigest } from '@toystore/contracts';
import { MemoryTransport } from '@toystore/contracts/testing';
import { LeaderFitness } from './leader-fitness.js';

describe('LeaderFitness', () => {
  afterEach(() => void jest.useRealTimers());

  it('passes without waiting after a slow response, but only for a few seconds', async () => {
    jest.useFakeTimers();
    const audit = jest.fn<() => Promise<object>>(() => new Promise(() => undefined));
    audit.mockImplementationOnce(async () => (jest.advanceTimersByTime(1200), { kind: 'audit' }));
    const fitness = new LeaderFitness({ audit } as never);
    await fitness.catalogResponds();

    expect(await fitness.catalogResponds()).toBe(true);
    jest.advanceTimersByTime(3000);
    audit.mockResolvedValueOnce({ kind: 'unavailable' });
    expect(await fitness.catalogResponds()).toBe(false);
  });

  it('probes the catalog without requesting its products, of which there may be thousands', async () => {
    const paths: string[] = [];
    const transport = new MemoryTransport(async ({ path }) => {
      paths.push(path);
      const json = { epoch: 1, sequence: 1, products: [], soldDebits: 0, soldDigest: emptySoldDigest };
      return { kind: 'answer', status: 200, json };
    }, 'catalog');
    const fitness = new LeaderFitness(new CatalogClient(transport));

    expect(await fitness.catalogResponds()).toBe(true);
    expect(paths).toEqual(['/audit?products=false']);
  });
});
