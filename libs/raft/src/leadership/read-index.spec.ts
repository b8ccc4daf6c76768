import { describe, expect, it } from '@jest/globals';
import { toReplicaId, toTerm } from '../ids.js';
import { DrivenReplica, type DrivenOptions } from '../testing/driven-replica.js';
import { SimulatedCluster } from '../testing/simulated-cluster.js';
import { drivenLeader, electedLeader } from '../testing/driven-roles.js';

function leader(options: DrivenOptions = {}): DrivenReplica {
  const a = drivenLeader(options);
  for (const peer of a.peers) if (a.messages('heartbeatRequest', peer).length > 0) a.confirmHeartbeat(peer);
  return a;
}

/** Tests the ReadIndex protocol for linearizable reads (Raft dissertation §6.4). */
describe('a ReadIndex request', () => {
  it('returns the commit index from the time of the request once a quorum confirms leadership', () => {
    const a = leader();
    a.give({ kind: 'readIndex', id: 1 });
    expect(a.last?.reads).toEqual([]);

    a.confirmHeartbeat('b');

    expect(a.last?.reads).toEqual([{ id: 1, index: 1, term: 1 }]);
  });

  it('returns immediately in a single-voter group', () => {
    const a = leader({ voters: ['a'] });

    expect(a.give({ kind: 'readIndex', id: 1 }).reads).toEqual([{ id: 1, index: 1, term: 1 }]);
  });

  it('fails (returns no index) on a follower', () => {
    const a = new DrivenReplica();

    expect(a.give({ kind: 'readIndex', id: 1 }).reads).toEqual([{ id: 1, index: undefined, term: 0 }]);
  });

  it('shares one heartbeat round with concurrent reads, and waits for the next round if it arrives during a round', () => {
    const a = leader();
    const before = a.messages('heartbeatRequest', 'b').length;
    for (const id of [1, 2, 3]) a.give({ kind: 'readIndex', id });
    expect(a.messages('heartbeatRequest', 'b')).toHaveLength(before + 1);

    a.confirmHeartbeat('b');
    expect(a.last?.reads.map((read) => read.id)).toEqual([1]);
    expect(a.messages('heartbeatRequest', 'b')).toHaveLength(before + 2);

    a.confirmHeartbeat('b');
    expect(a.last?.reads.map((read) => read.id)).toEqual([2, 3]);
  });

  it('uses the next periodic heartbeat while an earlier round is still in flight', () => {
    const a = leader();
    for (const id of [1, 2]) a.give({ kind: 'readIndex', id });
    a.wait(100);
    a.give({ kind: 'tick' });
    a.give({ kind: 'readIndex', id: 3 });

    a.confirmHeartbeat('b');

    expect(a.last?.reads.map((read) => read.id)).toEqual([1, 2]);
  });

  it('is not confirmed by the response to a heartbeat that was sent before the read (etcd#20418)', () => {
    const a = leader();
    a.wait(100);
    a.give({ kind: 'tick' });
    const old = a.latest('heartbeatRequest', 'b');
    a.give({ kind: 'readIndex', id: 1 });

    a.receive('b', { kind: 'heartbeatResponse', requestId: old.requestId, term: toTerm(1) });
    a.receive('b', { kind: 'heartbeatResponse', requestId: old.requestId, term: toTerm(1) });

    expect(a.last?.reads).toEqual([]);
    expect(a.trace.at(-1)).toMatchObject({ kind: 'messageDropped', messageKind: 'heartbeatResponse' });
  });

  it('is not confirmed by a duplicate of the heartbeat response that confirmed an earlier read', () => {
    const a = leader();
    a.give({ kind: 'readIndex', id: 1 });
    const { requestId } = a.latest('heartbeatRequest', 'b');
    a.receive('b', { kind: 'heartbeatResponse', requestId, term: toTerm(1) });
    a.give({ kind: 'readIndex', id: 2 });

    a.receive('b', { kind: 'heartbeatResponse', requestId, term: toTerm(1) });

    expect(a.last?.reads).toEqual([]);
  });

  it('survives lost heartbeats, because the next periodic heartbeat confirms it', () => {
    const a = leader();
    a.give({ kind: 'readIndex', id: 1 });
    const lost = a.latest('heartbeatRequest', 'b');

    while (a.latest('heartbeatRequest', 'b') === lost && a.now < 10_000) a.tick();
    a.confirmHeartbeat('b');

    expect(a.last?.reads).toEqual([{ id: 1, index: 1, term: 1 }]);
  });

  it('is also confirmed by the response to an AppendEntries request that was sent after the read', () => {
    const a = leader();
    a.give({ kind: 'readIndex', id: 1 });
    a.propose('x');

    a.confirmAppend('c');

    expect(a.last?.reads).toEqual([{ id: 1, index: 1, term: 1 }]);
  });

  it('needs confirmations from two followers in a group of five', () => {
    const a = leader({ voters: ['a', 'b', 'c', 'd', 'e'] });
    a.give({ kind: 'readIndex', id: 1 });

    a.confirmHeartbeat('b');
    expect(a.last?.reads).toEqual([]);

    a.confirmHeartbeat('d');
    expect(a.last?.reads).toHaveLength(1);
  });

  it('fails (returns no index) if leadership ends while it is pending', () => {
    const a = leader();
    a.give({ kind: 'readIndex', id: 1 });
    a.give({ kind: 'readIndex', id: 2 });

    const { requestId } = a.latest('heartbeatRequest', 'b');
    a.receive('b', { kind: 'heartbeatResponse', requestId, term: toTerm(5) });

    expect(a.reads).toEqual([
      { id: 1, index: undefined, term: 5 },
      { id: 2, index: undefined, term: 5 },
    ]);
  });

  it('fails immediately (returns no index) once the maxPendingReads limit is reached', () => {
    const a = leader({ raft: { maxPendingReads: 2 } });
    a.give({ kind: 'readIndex', id: 1 });
    a.give({ kind: 'readIndex', id: 2 });

    expect(a.give({ kind: 'readIndex', id: 3 }).reads).toEqual([{ id: 3, index: undefined, term: 1 }]);
  });

  it('is not served by a leader that was replaced during a pause, even if old responses are duplicated', () => {
    const cluster = new SimulatedCluster({ seed: 21 });
    const old = cluster.elect();
    cluster.network.conditions = { ...cluster.network.conditions, duplication: 1, late: 0.5, lateMs: 3000 };
    cluster.runFor(500);
    cluster.read(old.id);
    old.pause();
    cluster.runUntil(() => cluster.leaders.some((replica) => replica !== old && replica.status.committedInTerm), {
      withinMs: 5000,
    });
    const successor = cluster.leader?.id ?? '';
    for (let count = 0; count < 10; count += 1) cluster.propose(successor);
    cluster.runFor(300);

    const read = cluster.read(old.id);
    old.resume();
    cluster.runFor(3000);

    expect(cluster.readAnswers.get(read)).toBeUndefined();
    expect(cluster.readAnswers.has(read)).toBe(true);
  });
});

describe('the leader lease', () => {
  it('starts when the confirmed heartbeat was sent, not when its response arrived', () => {
    const a = leader({ raft: { electionTimeoutMinMs: 500 } });
    a.wait(100);
    a.give({ kind: 'tick' });
    const sentAt = a.now;
    a.wait(80);

    a.confirmHeartbeat('b');

    expect(a.status.leaseUntil).toBe(sentAt + 500);
  });

  it('does not exist until a quorum has responded to the new leader', () => {
    const a = electedLeader({ voters: ['a', 'b', 'c', 'd', 'e'] });
    a.confirmAppend('b');

    expect(a.status.leaseUntil).toBe(0);
  });

  it('ends when a leadership transfer starts, because followers then vote before the lease expires', () => {
    const a = leader();
    expect(a.status.leaseUntil).toBeGreaterThan(a.now);

    a.give({ kind: 'transferLeadership', target: toReplicaId('b') });

    expect(a.status.leaseUntil).toBe(0);
  });

  it('never expires in a single-voter group', () => {
    expect(leader({ voters: ['a'] }).status.leaseUntil).toBe(Number.POSITIVE_INFINITY);
  });

  it('must expire before an election timeout can make another replica the leader', () => {
    for (let seed = 1; seed <= 30; seed += 1) {
      const cluster = new SimulatedCluster({ seed, noticesGoneProcesses: false });
      const old = cluster.elect();
      cluster.runFor(cluster.prng.between(0, 300));
      const { leaseUntil } = old.status;
      old.pause();
      cluster.runUntil(() => cluster.leaders.some((replica) => replica !== old), { withinMs: 5000 });

      expect(cluster.clock.now).toBeGreaterThanOrEqual(leaseUntil);
    }
  });
});
