import { describe, expect, it } from '@jest/globals';
import type { Envelope } from '../message.js';
import { SimulatedCluster, type ClusterOptions } from '../testing/simulated-cluster.js';

const runs = 60;

/**
 * Returns the times from the leader's failure until a new leader has committed in its term, in ms and in ascending
 * order.
 */
function failovers(
  { runs: count = runs, ...options }: Omit<ClusterOptions, 'seed'> & { readonly runs?: number },
  end: (cluster: SimulatedCluster, leader: string) => void,
): readonly number[] {
  const times = Array.from({ length: count }, (_unused, run) => {
    const cluster = new SimulatedCluster({ seed: run + 1, ...options });
    const leader = cluster.elect();
    cluster.runFor(cluster.prng.between(0, 100));
    end(cluster, leader.id);
    return cluster.runUntil(() => cluster.leaders.some((other) => other !== leader && other.status.committedInTerm), {
      withinMs: 10_000,
    });
  });
  return times.sort((left, right) => left - right);
}

describe('failover', () => {
  it('a new leader commits within 150 ms after the old leader is killed with SIGKILL', () => {
    const times = failovers({}, (cluster, leader) => cluster.kill(leader));

    expect(times.at(-1)).toBeLessThan(150);
  });

  it('is not delayed by waiting for a higher-priority replica that lacks the last entry', () => {
    const times = failovers({ raft: { priorityTakeoverStableMs: 0 } }, (cluster, leader) => {
      const [betterRanked] = cluster.replicas.filter((replica) => replica.id !== leader);
      cluster.network.dropIf = ({ to, message }) => to === betterRanked?.id && message.kind === 'appendRequest';
      const before = cluster.replica(leader).status.commitIndex;
      cluster.propose(leader);
      cluster.runUntil(() => cluster.replica(leader).status.commitIndex > before, { withinMs: 1000 });
      cluster.kill(leader);
      cluster.network.dropIf = () => false;
    });

    expect(times[Math.floor(runs / 2)]).toBeLessThan(40);
  });

  it('completes within 200 ms even if one follower learns of the leader’s crash 50 ms before the other', () => {
    const times = failovers({ noticesGoneProcesses: false }, (cluster, leader) => {
      cluster.replica(leader).crash();
      const [first, second] = cluster.replicas.filter((replica) => replica.id !== leader);
      first?.give({ kind: 'peerGone', peer: cluster.replica(leader).id });
      cluster.clock.after(50, () => second?.give({ kind: 'peerGone', peer: cluster.replica(leader).id }));
    });

    expect(times.at(-1)).toBeLessThan(200);
  });

  it.each(['pause', 'isolate'] as const)(
    'completes within two election timeouts after a fault (%s) that the followers can detect only by timeout',
    (how) => {
      const times = failovers({}, (cluster, leader) => {
        if (how === 'pause') cluster.replica(leader).pause();
        else
          cluster.network.partition(
            [leader],
            cluster.replicas.map(({ id }) => id).filter((id) => id !== leader),
          );
      });

      expect(times.at(-1)).toBeLessThan(2000);
    },
  );

  it('takes about one election timeout at p99 when all replicas have the same priority and notice the crash only by missing heartbeats', () => {
    const times = failovers(
      { priorities: [1, 1, 1, 1, 1], noticesGoneProcesses: false, runs: 200 },
      (cluster, leader) => cluster.kill(leader),
    );

    expect(times[Math.ceil(times.length * 0.99) - 1]).toBeLessThan(1200);
  });

  it('the running replica with the highest priority becomes the leader', () => {
    const cluster = new SimulatedCluster({ seed: 2, priorities: [1, 3, 2] });

    cluster.elect();
    expect(cluster.leader?.id).toBe('r2');

    cluster.kill('r2');
    cluster.runUntil(() => cluster.leader?.status.committedInTerm === true, { withinMs: 500 });
    expect(cluster.leader?.id).toBe('r3');
  });

  it('a replica of priority 0 leads if only it has the latest entries, and transfers leadership once others have them', () => {
    const cluster = new SimulatedCluster({ seed: 2, priorities: [3, 2, 0], raft: { priorityTakeoverStableMs: 1000 } });
    const leader = cluster.elect();
    cluster.network.partition(['r2'], ['r1', 'r3']);
    cluster.proposeMany('r1', 3);
    cluster.runFor(100);
    leader.crash();
    cluster.network.heal();

    cluster.runUntil(() => cluster.leader?.id === 'r3', { withinMs: 4000 });
    cluster.runUntil(() => cluster.leader?.id === 'r2', { withinMs: 4000 });

    expect(cluster.replica('r2').applied.count).toBe(3);
  });

  it('the highest-priority replica does not win with an empty disk, but takes over after it has caught up', () => {
    const cluster = new SimulatedCluster({ seed: 7, priorities: [3, 2, 1], raft: { priorityTakeoverStableMs: 1000 } });
    cluster.replica('r2').start();
    cluster.replica('r3').start();
    cluster.runUntil(() => cluster.leader?.status.committedInTerm === true, { withinMs: 3000 });
    cluster.proposeMany(cluster.leader?.id ?? '', 100);
    cluster.runFor(100);
    for (const id of ['r2', 'r3']) cluster.replica(id).crash();

    cluster.startAll();
    cluster.runUntil(() => cluster.leader !== undefined, { withinMs: 3000 });
    expect(cluster.leader?.id).not.toBe('r1');
    cluster.runUntil(() => cluster.leader?.id === 'r1', { withinMs: 5000 });

    expect(cluster.replica('r1').applied.count).toBe(100);
  });

  it('a group that starts without its highest-priority replica elects the next one within one election timeout', () => {
    const times = Array.from({ length: runs }, (_unused, run) => {
      const cluster = new SimulatedCluster({ seed: run + 1, priorities: [3, 2, 1] });
      for (const id of ['r2', 'r3']) cluster.replica(id).start();
      const tookMs = cluster.runUntil(() => cluster.leader?.status.committedInTerm === true, { withinMs: 10_000 });
      expect(cluster.leader?.status).toMatchObject({ id: 'r2', term: 1 });
      return tookMs;
    });

    expect(Math.max(...times)).toBeLessThan(1000);
  });

  it('a minority that starts alone elects no leader and does not increase its term', () => {
    const cluster = new SimulatedCluster({ seed: 7 });
    cluster.replica('r1').start();

    cluster.runFor(20_000);

    expect(cluster.replica('r1').status).toMatchObject({ role: 'preCandidate', term: 0 });
  });
});

/**
 * The moment at which the leader dies determines whether its last entry survives. All replicas agree on the outcome.
 */
describe('when the leader is killed', () => {
  /**
   * Lets the leader r1 propose a command, and kills r1 when the `dies` callback calls `kill`.
   *
   * @returns Whether the command is in the final log.
   */
  function survives(dies: (cluster: SimulatedCluster, kill: () => void) => void): boolean {
    const cluster = new SimulatedCluster({ seed: 5, raft: { priorityTakeoverStableMs: 0 } });
    cluster.elect();
    cluster.proposeMany('r1', 3);
    cluster.runFor(50);
    let killed = false;
    dies(cluster, () => {
      if (!killed) cluster.kill('r1');
      killed = true;
    });

    const id = cluster.propose('r1');
    cluster.runUntil(() => killed, { withinMs: 1000 });
    cluster.network.dropIf = () => false;
    cluster.runUntil(() => cluster.leader !== undefined && cluster.leader.id !== 'r1', { withinMs: 3000 });
    cluster.proposeMany(cluster.leader?.id ?? '', 2);
    cluster.replica('r1').start();
    cluster.runFor(1000);

    for (const replica of cluster.replicas) expect(replica.applied.digest).toBe(cluster.committed.digest);
    return cluster.committed.has(`c${id}`);
  }

  const isFromLeader = ({ from, message }: Envelope) => from === 'r1' && message.kind === 'appendRequest';

  it('an entry that it appended but never sent is discarded, even from its own disk', () => {
    const inLog = survives((cluster, kill) => {
      cluster.network.dropIf = isFromLeader;
      cluster.clock.after(5, kill);
    });

    expect(inLog).toBe(false);
  });

  it('an uncommitted entry that one follower received is committed by the next leader', () => {
    const inLog = survives((cluster, kill) => {
      cluster.network.dropIf = (envelope) => isFromLeader(envelope) && envelope.to === 'r3';
      cluster.network.onSend = ({ to, message }) => {
        if (to === 'r1' && message.kind === 'appendResponse') kill();
      };
    });

    expect(inLog).toBe(true);
  });

  it('an entry that it committed but had not announced as committed is not lost', () => {
    const inLog = survives((cluster, kill) => {
      cluster.listeners.push({
        observe: ({ replica, effects }) => {
          if (replica.id === 'r1' && effects.committed.some((entry) => entry.kind === 'command')) kill();
        },
      });
    });

    expect(inLog).toBe(true);
  });
});
