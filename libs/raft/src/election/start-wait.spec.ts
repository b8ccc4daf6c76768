import { describe, expect, it } from '@jest/globals';
import { SimulatedCluster } from '../testing/simulated-cluster.js';

const waitMs = 5000;
const seeds = Array.from({ length: 40 }, (_, offset) => offset + 1);

function clusterOf(seed: number, priorityWaitMs = waitMs): SimulatedCluster {
  return new SimulatedCluster({ seed, priorities: [3, 2, 1], raft: { campaignsAtStart: true, priorityWaitMs } });
}

/**
 * Starts each replica at a random time within 4 s, and at random times requests that r2 and r3 start an election, as a
 * client would. Returns the id of the first leader.
 */
function startSlowly(cluster: SimulatedCluster, ids = ['r1', 'r2', 'r3']): string {
  for (const id of ids) cluster.clock.after(cluster.prng.between(0, 4000), () => cluster.replica(id).start());
  for (const id of ['r2', 'r3'])
    cluster.clock.after(cluster.prng.between(0, 4000), () => {
      if (cluster.replica(id).isUp)
        cluster.give(id, { kind: 'nominate', observedTerm: cluster.replica(id).status.term });
    });
  cluster.runUntil(() => cluster.leader !== undefined, { withinMs: 4000 + waitMs + 1000 });
  return cluster.leader?.id ?? '';
}

function settleAndKill(cluster: SimulatedCluster, ...ids: string[]): void {
  cluster.runFor(500);
  for (const id of ids) cluster.kill(id);
}

describe('replicas that wait at startup for higher-priority replicas (priorityWaitMs)', () => {
  it('first elect the highest-priority replica, however their starts are staggered', () => {
    expect(new Set(seeds.map((seed) => startSlowly(clusterOf(seed))))).toEqual(new Set(['r1']));
    expect(seeds.map((seed) => startSlowly(clusterOf(seed, 0)))).toContain('r2');
  });

  it('elect the replica with the next priority after priorityWaitMs if the highest-priority replica stays down', () => {
    expect(new Set(seeds.map((seed) => startSlowly(clusterOf(seed), ['r2', 'r3'])))).toEqual(new Set(['r2']));
  });

  it.each(seeds.slice(0, 10))('fail over without waiting once they have had a leader (seed %i)', (seed) => {
    const cluster = clusterOf(seed);
    cluster.elect();
    settleAndKill(cluster, 'r1');

    expect(cluster.runUntil(() => cluster.leader !== undefined, { withinMs: waitMs })).toBeLessThan(200);
  });

  it.each(seeds.slice(0, 10))(
    'elect a restarted lower-priority replica without that wait if no other running replica has the whole log (seed %i)',
    (seed) => {
      const cluster = clusterOf(seed);
      cluster.elect();
      settleAndKill(cluster, 'r3');
      cluster.propose('r1');
      settleAndKill(cluster, 'r1', 'r2');

      cluster.replica('r3').start();
      cluster.runFor(2 * waitMs);
      cluster.replica('r2').start();

      expect(cluster.runUntil(() => cluster.leader?.id === 'r2', { withinMs: waitMs })).toBeLessThan(1500);
    },
  );

  it.each(seeds.slice(0, 10))(
    'make the highest-priority replica the leader soon after a restart of the whole group, even if its log was behind (seed %i)',
    (seed) => {
      const cluster = clusterOf(seed);
      cluster.elect();
      settleAndKill(cluster, 'r1');
      settleAndKill(cluster, 'r2', 'r3');

      cluster.startAll();

      expect(cluster.runUntil(() => cluster.leader?.id === 'r1', { withinMs: 20_000 })).toBeLessThan(1500);
    },
  );
});
