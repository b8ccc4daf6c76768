import { describe, expect, it } from '@jest/globals';
import { SimulatedCluster } from '../testing/simulated-cluster.js';
import { calmNetwork, type NetworkConditions } from '../testing/simulated-network.js';

const runs = 200;
const electionTimeoutMaxMs = 1000;

interface Storm {
  readonly tookMs: number;
  readonly terms: number;
  readonly elections: number;
}

/**
 * All priorities are equal, and all surviving replicas start an election simultaneously without a pre-vote, so the
 * votes are split.
 */
function storm(seed: number, conditions: NetworkConditions): Storm {
  const cluster = new SimulatedCluster({ seed, priorities: [1, 1, 1, 1, 1], noticesGoneProcesses: false });
  const leader = cluster.elect();
  const { term } = leader.status;
  cluster.network.conditions = conditions;
  cluster.runFor(cluster.prng.between(0, 100));
  cluster.kill(leader.id);
  const before = cluster.events.length;

  const message = { kind: 'timeoutNowRequest', requestId: 1, term } as const;
  for (const { id } of cluster.replicas) cluster.give(id, { kind: 'message', from: leader.id, message });
  const tookMs = cluster.runUntil(() => cluster.leader?.status.committedInTerm === true, { withinMs: 30_000 });

  const elections = cluster.events.slice(before).filter(({ event }) => event.kind === 'electionStarted');
  return { tookMs, terms: (cluster.leader?.status.term ?? 0) - term, elections: elections.length };
}

describe('four surviving replicas of five, with equal priority, whose first election ends in a split vote', () => {
  it.each([
    // On this network, the election after the split vote succeeds, delayed only by `campaignRetryMs` (30 ms).
    { network: 'a reliable network', conditions: calmNetwork, withinMs: 100, termsMax: 2, electionsMax: 8 },
    // Responses take up to 250 ms on this network, so elections after the first can also end in a split vote.
    {
      network: 'a network of 75 ± 50 ms',
      conditions: { ...calmNetwork, delayMinMs: 25, delayMaxMs: 125 },
      withinMs: 5 * electionTimeoutMaxMs,
      termsMax: 6,
      electionsMax: 20,
    },
  ])('elect a leader on $network, with bounded p99 time and few elections in total', (about) => {
    const storms = Array.from({ length: runs }, (_unused, run) => storm(run + 1, about.conditions));
    const times = storms.map(({ tookMs }) => tookMs).sort((left, right) => left - right);

    expect(Math.min(...storms.map(({ terms }) => terms))).toBeGreaterThan(1);
    expect(times[Math.ceil(runs * 0.99) - 1]).toBeLessThan(about.withinMs);
    expect(Math.max(...storms.map(({ terms }) => terms))).toBeLessThanOrEqual(about.termsMax);
    expect(Math.max(...storms.map(({ elections }) => elections))).toBeLessThanOrEqual(about.electionsMax);
  });
});
