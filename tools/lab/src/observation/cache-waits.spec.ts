import { describe, expect, it } from '@jest/globals';
import { CatalogClient, OrderClient } from '@toystore/contracts';
import { MemoryTransport, type ScriptedPeer } from '@toystore/contracts/testing';
import type { ProcessState } from '../supervision/process-state.js';
import type { SupervisedService } from '../supervision/supervisor.js';
import { storeTopology } from '../topology/store-topology.js';
import { cacheWaitsOf } from './cache-waits.js';

const metrics = [
  '# HELP cache_publisher_ack_wait_seconds_max The longest of these waits since the start',
  '# TYPE cache_publisher_ack_wait_seconds_max gauge',
  'cache_publisher_ack_wait_seconds_bucket{le="5"} 12',
  'cache_publisher_ack_wait_seconds_count 12',
  'cache_publisher_ack_wait_seconds_max 5.125',
  'cache_publisher_ack_wait_running_seconds_max 2.25',
  'cache_publisher_ack_wait_running_seconds_total 2.5',
];

function catalog(state: ProcessState, response: ScriptedPeer) {
  const spec = storeTopology({ basePort: 8080, dataDir: '/d', repoRoot: '/r' })[0];
  const transport = new MemoryTransport(response, 'catalog');
  const clients = { orders: new OrderClient(transport), catalog: new CatalogClient(transport) };
  const peer = { spec, transport, internal: transport, ...clients } as Parameters<typeof cacheWaitsOf>[1];
  return [{ name: 'catalog', pid: state === 'dead' ? null : 4711, state, spec } as SupervisedService, peer] as const;
}

const responding =
  (lines: readonly string[]): ScriptedPeer =>
  () => ({ kind: 'answer', status: 200, body: Buffer.from(lines.join('\n')) });

describe('cacheWaitsOf, which reports how long sales waited for caches to acknowledge invalidations', () => {
  it("reads the waiting times from the catalog's metrics", async () => {
    expect(await cacheWaitsOf(...catalog('running', responding(metrics)))).toEqual({
      pid: 4711,
      waits: 12,
      longestMs: 5_125,
      longestRunningMs: 2_250,
      totalRunningMs: 2_500,
    });
  });

  it.each<[string, ProcessState, ScriptedPeer]>([
    ['is dead', 'dead', responding(metrics)],
    ['is paused', 'paused', responding(metrics)],
    ['does not respond', 'running', () => ({ kind: 'stay_silent' })],
    ['responds with 503', 'running', () => ({ kind: 'answer', status: 503, json: {} })],
  ])('returns undefined if the metrics cannot be fetched because the catalog %s', async (_, state, response) => {
    expect(await cacheWaitsOf(...catalog(state, response))).toBeUndefined();
  });

  it('rejects if the catalog has no wait metrics, instead of reporting zero waits', async () => {
    const without = catalog('running', responding(metrics.slice(0, -1)));

    await expect(cacheWaitsOf(...without)).rejects.toThrow(
      'no numeric value for cache_publisher_ack_wait_running_seconds_total',
    );
  });
});
