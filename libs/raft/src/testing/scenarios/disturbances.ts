import { SimulatedCluster } from '../simulated-cluster.js';
import { expectThat, type Scenario } from './scenario.js';

/** Scenarios with link, disk and clock faults that have caused outages or data loss in other Raft groups. */
export const disturbances: readonly Scenario[] = [
  {
    name: 'a leader whose disk hangs transfers leadership, although the followers can still commit',
    run: () => {
      const cluster = new SimulatedCluster({ seed: 12, raft: { storageStallMs: 1000 } });
      const old = cluster.elect();
      old.disk.conditions = { syncMinMs: 60_000, syncMaxMs: 60_000 };
      cluster.propose(old.id);
      cluster.runFor(3000);
      expectThat(
        cluster.leader !== undefined && cluster.leader !== old,
        `${old.id} receives all messages but cannot write`,
      );
    },
  },
  {
    name: 'the leader is stable in a ring topology, where each replica reaches a different majority',
    run: () => {
      const cluster = new SimulatedCluster({ seed: 14, priorities: [5, 4, 3, 2, 1] });
      cluster.elect();
      for (const [left, right] of pairsOf(cluster)) if (!areNeighbours(left, right)) cluster.network.cut(left, right);
      cluster.runFor(10_000);
      const { leader } = cluster;
      expectThat(leader !== undefined, 'a replica that reaches a majority is the leader');
      const { term } = leader?.status ?? {};
      for (let second = 0; second < 60; second += 1) proposeAndWait(cluster, 1000);
      expectThat(cluster.leader === leader && leader?.status.term === term, 'replicas that cannot reach the leader do not depose it');
      expectThat(cluster.committed.commands.length === 60, 'the leader continues to commit');
    },
  },
  {
    name: 'a leader that reaches only one replica steps down, so that this replica can join the majority',
    run: () => {
      // Disable priority takeovers. Otherwise, the one follower that still reaches the old leader could be elected and
      // offer leadership back to it, because the old leader has the highest priority.
      const raft = { priorityTakeoverStableMs: 0 };
      const cluster = new SimulatedCluster({ seed: 17, priorities: [5, 4, 3, 2, 1], raft });
      const old = cluster.elect();
      const followers = cluster.replicas.filter((replica) => replica !== old).map(({ id }) => id);
      cluster.network.partition([old.id], followers.slice(1));
      cluster.network.partition(followers.slice(3), followers.slice(0, 3));
      cluster.runFor(5000);
      expectThat(
        cluster.leader !== undefined && cluster.leader !== old,
        'the heartbeats of the old leader do not prevent an election',
      );
      for (let second = 0; second < 30; second += 1) proposeAndWait(cluster, 1000);
      expectThat(cluster.committed.commands.length === 30, 'the old leader does not depose the new one');
    },
  },
  {
    name: 'transfers to a higher-priority replica that cannot reach a majority become less and less frequent',
    run: () => {
      const raft = { priorityTakeoverStableMs: 1000 };
      const cluster = new SimulatedCluster({ seed: 18, priorities: [5, 4, 3, 2, 1], raft });
      cluster.elect();
      cluster.kill('r1');
      cluster.runUntil(() => cluster.leader?.id === 'r2', { withinMs: 3000 });
      cluster.network.partition(['r1'], ['r3', 'r4', 'r5']);
      cluster.replica('r1').start();
      const before = cluster.leader?.status.term ?? 0;
      for (let second = 0; second < 300; second += 1) proposeAndWait(cluster, 1000);
      const offers = ((cluster.leader?.status.term ?? 0) - before) / 2;
      expectThat(offers >= 2 && offers <= 15, `each failed transfer doubles the time until the next; there were ${offers}`);
      cluster.network.heal();
      cluster.runUntil(() => cluster.leader?.id === 'r1', { withinMs: 33_000 });
    },
  },
  {
    name: 'the group recovers when its links fail one by one and are restored in a different order',
    run: () => {
      const cluster = new SimulatedCluster({ seed: 15, priorities: [5, 4, 3, 2, 1] });
      cluster.elect();
      for (let round = 0; round < 5; round += 1) {
        stopLinksOneByOne(cluster);
        proposeAndWait(cluster, 2000);
      }
      const before = cluster.committed.commands.length;
      proposeAndWait(cluster, 1000);
      expectThat(cluster.committed.commands.length === before + 1, 'the group commits when all links are restored');
      const isBehind = cluster.replicas.some(({ applied }) => applied.index < cluster.committed.lastIndex);
      expectThat(!isBehind, 'every replica learns of the commit');
    },
  },
  {
    name: 'clock jumps and clock drift cause no stale read',
    run: () => {
      const cluster = new SimulatedCluster({ seed: 16, noticesGoneProcesses: false });
      const old = cluster.elect();
      const others = cluster.replicas.filter((replica) => replica !== old);
      old.clock.setSpeed(0.5);
      for (const { clock } of others) clock.setSpeed(2);
      cluster.network.partition(
        [old.id],
        others.map(({ id }) => id),
      );
      for (const { clock } of others) clock.jump(3_600_000);
      cluster.runUntil(() => others.some(({ status }) => status.role === 'leader' && status.committedInTerm), {
        withinMs: 5000,
      });
      cluster.propose(cluster.leader?.id ?? '');
      cluster.runFor(5);
      expectThat(old.role === 'leader', 'by its own clock the old leader has not been alone for long');
      const read = cluster.read(old.id);
      cluster.runFor(10_000);
      expectThat(old.role !== 'leader' && cluster.readAnswers.get(read) === undefined, 'a lease does not replace the confirmation by a quorum');
    },
  },
];

/** Cuts all links one after the other, 100 ms apart. They recover in random order. */
function stopLinksOneByOne(cluster: SimulatedCluster): void {
  const links = pairsOf(cluster);
  const backAt = cluster.clock.now + links.length * 100;
  for (const [left, right] of links) {
    cluster.network.cut(left, right, backAt - cluster.clock.now + cluster.prng.between(0, 1000));
    proposeAndWait(cluster, 100);
  }
}

function proposeAndWait(cluster: SimulatedCluster, waitMs: number): void {
  if (cluster.leader !== undefined) cluster.propose(cluster.leader.id);
  cluster.runFor(waitMs);
}

function pairsOf({ replicas }: SimulatedCluster): readonly (readonly [string, string])[] {
  return replicas.flatMap(({ id }, offset) => replicas.slice(offset + 1).map((other) => [id, other.id] as const));
}

/** Returns whether two replicas are adjacent on the ring r1, r2, r3, r4, r5. */
function areNeighbours(left: string, right: string): boolean {
  const distance = Math.abs(Number(left.slice(1)) - Number(right.slice(1)));
  return distance === 1 || distance === 4;
}
