import { describe, expect, it } from '@jest/globals';
import { CatalogClient, OrderClient } from '@toystore/contracts';
import { MemoryTransport, type ScriptedPeer } from '@toystore/contracts/testing';
import type { ProcessState } from '../supervision/process-state.js';
import type { SupervisedService } from '../supervision/supervisor.js';
import { storeTopology } from '../topology/store-topology.js';
import { explainAt, requireProductName } from './explain-product.js';
import type { ServicePeer } from './service-peers.js';

const spec = storeTopology({ basePort: 8080, frontends: 2, dataDir: '/d', repoRoot: '/r' }).at(-1);
if (spec === undefined) throw new Error('The topology is empty.');

function frontend(state: ProcessState, response: ScriptedPeer): { supervised: SupervisedService; peer: ServicePeer } {
  if (spec === undefined) throw new Error('The topology is empty.');
  const internal = new MemoryTransport(response, spec.name);
  const transport = new MemoryTransport(() => ({ kind: 'stay_silent' }), 'the public port');
  const peer = { spec, transport, internal, orders: new OrderClient(transport), catalog: new CatalogClient(transport) };
  return { supervised: { name: spec.name, pid: 1, state, spec } as SupervisedService, peer };
}

const held = {
  key: 'products/toy car',
  held: 'value',
  version: { epoch: 3, sequence: 41 },
  ageMs: 1200.4,
  leaseRemainingMs: 1700.2,
  wouldServe: 'hit',
  because: 'The entry is fresh.',
  pastRequests: [
    { outcome: 'hit', reason: 'fresh', because: 'It was fresh.', count: 12, lastAgoMs: 40.6 },
    { outcome: 'bypass', reason: 'no-lease', because: 'The cache had no valid lease.', count: 1, lastAgoMs: 9_000 },
  ],
};

describe('explainAt, which asks a frontend how its cache would serve a product', () => {
  it('queries the internal listener of the frontend and returns its explanation', async () => {
    const paths: string[] = [];
    const { supervised, peer } = frontend('running', ({ path }) => {
      paths.push(path);
      return { kind: 'answer', status: 200, json: held };
    });

    expect(await explainAt(supervised, peer, 'toy car')).toEqual({
      name: 'frontend-2',
      kind: 'explained',
      wouldServe: 'hit',
      version: '3.41',
      ageMs: 1200,
      leaseRemainingMs: 1700,
      because: 'The entry is fresh.',
      pastRequests: [
        { outcome: 'hit', because: 'It was fresh.', count: 12, lastAgoMs: 41 },
        { outcome: 'bypass', because: 'The cache had no valid lease.', count: 1, lastAgoMs: 9_000 },
      ],
    });
    expect(paths).toEqual(['/cache/explain/products/toy%20car']);
  });

  it('reports no version or age for a product that is not cached', async () => {
    const nothing = { wouldServe: 'pass', leaseRemainingMs: 0, because: 'The lease ran out.' };
    const { supervised, peer } = frontend('running', () => ({ kind: 'answer', status: 200, json: nothing }));

    expect(await explainAt(supervised, peer, 'tux')).toMatchObject({
      version: null,
      ageMs: null,
      wouldServe: 'pass',
      pastRequests: [],
    });
  });

  it.each<[string, ProcessState, ScriptedPeer, RegExp]>([
    ['is paused', 'paused', () => ({ kind: 'answer', status: 200, json: held }), /it is paused/],
    ['does not respond', 'running', () => ({ kind: 'stay_silent' }), /./],
    ['responds with 401', 'running', () => ({ kind: 'answer', status: 401, json: {} }), /responded with 401/],
  ])('gives the reason why there is no explanation from a frontend that %s', async (_, state, response, why) => {
    const { supervised, peer } = frontend(state, response);

    expect(await explainAt(supervised, peer, 'tux')).toMatchObject({ kind: 'silent', why: expect.stringMatching(why) });
  });
});

describe('requireProductName', () => {
  it('accepts valid product names and rejects invalid ones', () => {
    expect(requireProductName('toy car')).toBe('toy car');
    expect(() => requireProductName('..')).toThrow(expect.objectContaining({ code: 'invalid-command' }));
  });
});
