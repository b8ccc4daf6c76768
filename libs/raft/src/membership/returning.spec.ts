import { describe, expect, it } from '@jest/globals';
import type { Member } from '../configuration.js';
import { toLogIndex, toReplicaId, toTerm } from '../ids.js';
import { configurationEntry, DrivenReplica } from '../testing/driven-replica.js';
import { SimulatedCluster } from '../testing/simulated-cluster.js';
import { appendSuccess } from '../testing/messages.js';
import { drivenLeader, electedLeader } from '../testing/driven-roles.js';

const member = (id: string, about: Partial<Member> = {}): Pick<Member, 'id'> & Partial<Member> => ({
  id: toReplicaId(id),
  ...about,
});

/** Whether every replica is a voter, and the configuration lists its current `storeId`. */
function areAllVoters(cluster: SimulatedCluster): boolean {
  const status = cluster.leader?.status;
  return (
    status !== undefined &&
    status.pendingChange === undefined &&
    status.members.every(({ id, kind, storeId }) => kind === 'voter' && cluster.replica(id).disk.storeId === storeId)
  );
}

describe('a replica that has lost its log store', () => {
  it('does not vote, because it may have voted in this term and lacks entries that it acknowledged', () => {
    const b = new DrivenReplica({ voters: ['b', 'a', 'c'], storeId: 1 });

    expect(b.status).toMatchObject({ role: 'learner', recovering: true });
    expect(b.preVote('c', { term: 8, last: [100, 7] })).toBe(false);
    expect(b.vote('c', { term: 8, last: [100, 7] })).toBe(false);
    expect(b.vote('a', { term: 9, last: [100, 7], transfer: true })).toBe(false);
    expect(JSON.stringify(b.trace.at(-1))).toMatch(/voteRefused.*has not rejoined/);
  });

  it('does not vote from an empty store in a term in which it may already have voted', () => {
    const before = new DrivenReplica({ voters: ['b', 'a', 'c'] });
    expect(before.vote('c', { term: 7, last: [0, 0] })).toBe(true);

    const after = new DrivenReplica({ voters: ['b', 'a', 'c'], storeId: 1 });

    expect(after.vote('a', { term: 7, last: [0, 0] })).toBe(false);
  });

  it('never starts an election, even after an election timeout, an explicit request, a report that the leader is gone or TimeoutNow', () => {
    const b = new DrivenReplica({ voters: ['b', 'a', 'c'], storeId: 1 });
    b.heartbeat('a', { term: 3 });

    b.wait(60_000);
    b.give({ kind: 'tick' });
    b.give({ kind: 'nominate', observedTerm: toTerm(3) });
    b.give({ kind: 'peerGone', peer: toReplicaId('a') });
    b.timeoutNow('a', 3);

    expect(b.status).toMatchObject({ role: 'learner', term: 3, votedFor: undefined });
  });

  it('includes the id of its new log store in every response', () => {
    const b = new DrivenReplica({ voters: ['b', 'a', 'c'], storeId: 5 });

    expect(b.append('a', { term: 1, prev: [0, 0], entries: [1] })).toMatchObject({ matchIndex: 1, storeId: 5 });
    expect(b.append('a', { term: 1, prev: [9, 1] })).toMatchObject({ conflict: { index: 2 }, storeId: 5 });
    expect(b.heartbeat('a', { term: 1 })).toMatchObject({ storeId: 5 });
  });

  it('is traced once by the leader as a lost store (memberLostStore), not as a follower whose log became shorter (followerRegressed)', () => {
    const a = drivenLeader();
    a.propose('p');
    const { requestId, term } = a.latest('appendRequest', 'b');

    const conflict = { index: toLogIndex(1), term: undefined };
    a.receive('b', { kind: 'appendResponse', requestId, term, matchIndex: undefined, conflict, storeId: 7 });
    a.wait(100);
    a.tick();
    a.confirmHeartbeat('b', 7);

    const traced = a.trace.filter(({ kind }) => kind === 'memberLostStore' || kind === 'followerRegressed');
    expect(traced).toEqual([{ kind: 'memberLostStore', peer: 'b', storeId: 7 }]);
    expect(a.latest('appendRequest', 'b').prevLogIndex).toBe(0);
  });

  /**
   * Before replica b lost its log store, it had acknowledged 4 entries to leader a. Its new store then received
   * different entries at the same indexes from a deposed leader.
   */
  it('does not advance its commit index on a heartbeat that relies on acknowledgements from before the loss', () => {
    const b = new DrivenReplica({ voters: ['b', 'a', 'c'], storeId: 1 });
    b.append('c', { term: 2, prev: [0, 0], entries: [2, 2, 2, 2] });

    b.heartbeat('a', { term: 3, commit: 4 });

    expect(b.status.commitIndex).toBe(0);
  });

  it('is a voter again when the log lists its current store id as a voter, including after a restart', () => {
    const returned = configurationEntry({ index: 1, term: 1 }, [member('a'), member('b', { storeId: 1 }), member('c')]);

    const b = new DrivenReplica({ voters: ['b', 'a', 'c'], storeId: 1, log: [returned] });

    expect(b.status).toMatchObject({ role: 'follower', recovering: false });
    expect(b.vote('c', { term: 2, last: [1, 1] })).toBe(true);
    expect(b.vote('a', { term: 2, last: [1, 1] })).toBe(false);
  });

  it('remains a non-voter if the membership entry that makes it a voter names one of its previous log stores', () => {
    const returned = configurationEntry({ index: 1, term: 1 }, [member('a'), member('b', { storeId: 1 }), member('c')]);

    const b = new DrivenReplica({ voters: ['b', 'a', 'c'], storeId: 2, log: [returned] });

    expect(b.status).toMatchObject({ role: 'learner', recovering: true });
  });

  it('stays unavailable if it is the only member, because the contents of the log are unknown', () => {
    const a = new DrivenReplica({ voters: ['a'], storeId: 1 });

    a.wait(60_000);
    a.give({ kind: 'tick' });

    expect(a.status).toMatchObject({ role: 'learner', recovering: true });
  });
});

describe('when a replica has lost its log store', () => {
  /** Replica a leads term 1. Tests simulate b's data loss by responding with a `storeId` that a does not expect. */
  function leader(): DrivenReplica {
    const a = electedLeader();
    a.confirmAppend('c');
    a.wait(100);
    a.give({ kind: 'tick' });
    return a;
  }

  it("a candidate does not count that replica's vote, even if it is granted", () => {
    const a = new DrivenReplica();
    a.tick();
    a.answer('b', 'preVote', true, 1);
    expect(a.status.role).toBe('preCandidate');
    a.answer('c', 'preVote', true);

    a.answer('b', 'vote', true, 1);
    expect(a.status.role).toBe('candidate');

    a.answer('c', 'vote', true);
    expect(a.status.role).toBe('leader');
  });

  it("the leader does not count that replica's acknowledgements, because the replica may have forgotten a later term", () => {
    const a = leader();
    a.confirmAppend('b');
    a.propose('x');
    expect(a.latest('appendRequest', 'b').entries).toHaveLength(1);

    a.confirmAppend('b', 1);

    expect(a.status).toMatchObject({ lastLogIndex: 3, commitIndex: 1 });
  });

  it('a new leader that only that replica acknowledges commits nothing, and steps down for lack of a quorum', () => {
    const a = electedLeader();

    a.confirmAppend('b', 1);
    expect(a.status).toMatchObject({ commitIndex: 0, voters: ['a', 'b', 'c'] });

    for (let time = 0; time < 12; time += 1) {
      a.wait(100);
      a.give({ kind: 'tick' });
      if (a.status.role === 'leader') a.confirmHeartbeat('b', 1);
    }
    expect(a.status).toMatchObject({ role: 'follower', commitIndex: 0 });
  });

  it("that replica's heartbeat responses neither confirm reads nor count for CheckQuorum", () => {
    const a = leader();
    a.give({ kind: 'readIndex', id: 1 });
    a.confirmHeartbeat('b', 1);
    expect(a.reads).toEqual([]);

    for (let time = 0; time < 12; time += 1) {
      a.wait(100);
      a.give({ kind: 'tick' });
      if (a.status.role === 'leader') a.confirmHeartbeat('b', 1);
    }
    expect(a.status.role).toBe('follower');
    expect(a.reads).toMatchObject([{ id: 1, index: undefined }]);
  });

  it('the leader immediately removes that replica from the voters, in a change that the other voters commit', () => {
    const a = leader();

    a.confirmHeartbeat('b', 1);
    expect(a.status).toMatchObject({ voters: ['a', 'c'], learners: ['b'], pendingChange: 2 });
    expect(a.status.members[1]).toMatchObject({ id: 'b', kind: 'returning', storeId: 1 });

    a.confirmAppend('c');
    expect(a.status).toMatchObject({ commitIndex: 2, pendingChange: undefined });
  });

  it('the leader delays removing that replica from the voters while another membership change is pending', () => {
    const a = leader();
    a.changeMembership({ kind: 'addLearner', member: toReplicaId('d'), priority: 1, context: '' });

    a.confirmHeartbeat('b', 1);
    expect(a.status.lastLogIndex).toBe(2);

    a.confirmAppend('c');
    expect(a.status).toMatchObject({ lastLogIndex: 3, pendingChange: 3 });
  });

  it('the leader makes that replica a voter again once it has caught up', () => {
    const a = leader();
    a.confirmHeartbeat('b', 1);
    a.confirmAppend('c');

    // The new store is empty, so the leader probes for the index at which to start.
    const { requestId } = a.latest('appendRequest', 'b');
    const conflict = { index: toLogIndex(1), term: undefined };
    a.receive('b', { kind: 'appendResponse', requestId, term: toTerm(1), matchIndex: undefined, conflict, storeId: 1 });
    expect(a.latest('appendRequest', 'b')).toMatchObject({ prevLogIndex: 0 });
    a.confirmAppend('b', 1);

    expect(a.status).toMatchObject({ voters: ['a', 'b', 'c'], pendingChange: 3 });
    expect(a.status.members[1]).toMatchObject({ id: 'b', kind: 'voter', storeId: 1 });
  });

  it('the leader drops a late response that was sent before the store was lost', () => {
    const a = leader();
    a.propose('x');
    const late = a.latest('appendRequest', 'b');
    a.confirmHeartbeat('b', 1);

    a.receive('b', appendSuccess(late, 1));

    expect(JSON.stringify(a.trace.at(-1))).toMatch(/messageDropped.*responding store may have been replaced/);
    expect(a.status.learners).toEqual(['b']);
  });

  it("the leader treats the store id in that replica's latest response as current even if it is lower, because ids come from a clock that can go back", () => {
    const a = leader();
    a.confirmHeartbeat('b', 7);
    a.confirmAppend('c');
    expect(a.status.members[1]).toMatchObject({ kind: 'returning', storeId: 7 });

    a.wait(100);
    a.give({ kind: 'tick' });
    a.confirmHeartbeat('b', 3);

    a.confirmAppend('c');
    expect(a.status.members[1]).toMatchObject({ kind: 'returning', storeId: 3 });
  });

  it('the leader ignores a different store id in a late response to an old request, because that store may since have been replaced', () => {
    const a = leader();
    const early = a.latest('heartbeatRequest', 'b');
    a.confirmAppend('b');

    a.receive('b', { kind: 'heartbeatResponse', requestId: early.requestId, term: early.term, storeId: 9 });

    expect(JSON.stringify(a.trace.at(-1))).toMatch(/messageDropped.*responding store may have been replaced/);
    expect(a.status.learners).toEqual([]);
  });

  it('the leader does not transfer leadership to that replica', () => {
    const a = leader();
    a.confirmHeartbeat('b', 1);

    a.give({ kind: 'transferLeadership', target: toReplicaId('b') });

    expect(a.trace.at(-1)).toMatchObject({ kind: 'transferAborted' });
  });
});

describe('a group in which a member loses its log store', () => {
  it('has three voters again within a second, and no entry was lost', () => {
    const cluster = new SimulatedCluster({ seed: 1 });
    const { id } = cluster.elect();
    cluster.proposeMany(id, 500);
    cluster.runFor(100);

    cluster.loseStore('r3');
    cluster.runFor(200);
    cluster.replica('r3').start();
    const tookMs = cluster.runUntil(() => areAllVoters(cluster) && !cluster.replica('r3').status.recovering, {
      withinMs: 5000,
    });

    expect(tookMs).toBeLessThan(1000);
    expect(cluster.replica('r3').applied.count).toBe(500);
    expect(cluster.leader?.status).toMatchObject({ voters: ['r1', 'r2', 'r3'], term: 1 });
  });

  /**
   * r1 and r2 commit entries that r3 lacks. Then r2 loses its store and r1 dies, which leaves r2 and r3 as a majority.
   */
  it('loses no acknowledged entry when that member and a lagging follower form a majority', () => {
    const cluster = new SimulatedCluster({ seed: 2 });
    cluster.elect();
    cluster.network.partition(['r3'], ['r1', 'r2']);
    const proposed = cluster.proposeMany('r1', 10);
    cluster.runFor(50);
    cluster.loseStore('r2');
    cluster.kill('r1');
    cluster.network.heal();

    cluster.replica('r2').start();
    cluster.runFor(20_000);
    expect(cluster.leader).toBeUndefined();

    cluster.replica('r1').start();
    cluster.runUntil(() => areAllVoters(cluster), { withinMs: 10_000 });
    expect(proposed.every((id) => cluster.committed.has(`c${id}`))).toBe(true);
    expect(cluster.leader?.status.voters).toEqual(['r1', 'r2', 'r3']);
  });

  it('elects another leader if that member was the leader, and returns leadership once the member has caught up', () => {
    const cluster = new SimulatedCluster({ seed: 3, raft: { priorityTakeoverStableMs: 1000 } });
    cluster.elect();
    cluster.proposeMany('r1', 200);
    cluster.runFor(50);

    cluster.loseStore('r1');
    cluster.replica('r1').start();
    cluster.runUntil(() => cluster.leader?.id === 'r2', { withinMs: 2000 });
    cluster.runUntil(() => cluster.leader?.id === 'r1', { withinMs: 5000 });

    expect(areAllVoters(cluster)).toBe(true);
    expect(cluster.replica('r1').applied.count).toBe(200);
  });

  it('recovers the member even if it loses its store again during the recovery', () => {
    const raft = { trailingEntries: 0, snapshotChunkBytes: 40 };
    const cluster = new SimulatedCluster({ seed: 4, raft });
    for (const replica of cluster.replicas) replica.snapshotEvery = 20;
    cluster.elect();
    cluster.proposeMany('r1', 300);
    cluster.runFor(100);

    cluster.loseStore('r2');
    cluster.replica('r2').start();
    cluster.runUntil(() => cluster.leader?.status.learners.includes(toReplicaId('r2')) === true, { withinMs: 1000 });
    cluster.kill('r2');
    cluster.replica('r2').start();
    cluster.runFor(3);
    cluster.loseStore('r2');
    cluster.replica('r2').start();

    cluster.runUntil(() => areAllVoters(cluster), { withinMs: 5000 });
    expect(cluster.replica('r2').disk.storesLost).toBe(2);
    expect(cluster.replica('r2').applied.digest).toBe(cluster.committed.digest);
  });

  it('survives when all members lose their stores one after the other', () => {
    const cluster = new SimulatedCluster({ seed: 5 });
    cluster.elect();
    const proposed: number[] = [];

    for (const id of ['r3', 'r1', 'r2']) {
      proposed.push(...cluster.proposeMany(cluster.leader?.id ?? '', 20));
      cluster.runFor(50);
      cluster.loseStore(id);
      cluster.replica(id).start();
      cluster.runUntil(() => areAllVoters(cluster), { withinMs: 10_000 });
    }

    expect(proposed.every((id) => cluster.committed.has(`c${id}`))).toBe(true);
    expect(cluster.replicas.map(({ disk }) => disk.storesLost)).toEqual([1, 1, 1]);
  });

  it('completes the recovery under a new leader if the leader changes meanwhile', () => {
    const cluster = new SimulatedCluster({ seed: 6, raft: { priorityTakeoverStableMs: 0 } });
    cluster.elect();
    cluster.network.dropIf = ({ to, message }) => to === 'r3' && message.kind === 'appendRequest';
    cluster.proposeMany('r1', 50);
    cluster.loseStore('r3');
    cluster.replica('r3').start();
    cluster.runUntil(() => cluster.leader?.status.learners.length === 1, { withinMs: 2000 });

    cluster.give('r1', { kind: 'transferLeadership', target: toReplicaId('r2') });
    cluster.runUntil(() => cluster.leader?.id === 'r2', { withinMs: 2000 });
    cluster.network.dropIf = () => false;

    cluster.runUntil(() => areAllVoters(cluster), { withinMs: 5000 });
    expect(cluster.leader?.id).toBe('r2');
  });

  it('keeps that member a learner if it was a learner, and sends it the log again', () => {
    const cluster = new SimulatedCluster({ seed: 7, spares: 1 });
    const { id } = cluster.elect();
    cluster.changeMembership(id, { kind: 'addLearner', member: toReplicaId('r4'), priority: 1, context: '' });
    cluster.proposeMany(id, 30);
    cluster.runFor(100);

    cluster.loseStore('r4');
    cluster.replica('r4').start();
    cluster.runFor(1000);

    expect(cluster.replica('r4').applied.count).toBe(30);
    const { storeId } = cluster.replica('r4').disk;
    expect(storeId).not.toBe(0);
    expect(cluster.leader?.status.members[3]).toMatchObject({ id: 'r4', kind: 'learner', storeId });
  });

  it('recovers that member in a group of two if the intact member is the leader', () => {
    const cluster = new SimulatedCluster({ seed: 8, priorities: [2, 1] });
    cluster.elect();
    cluster.proposeMany('r1', 20);
    cluster.runFor(50);

    cluster.loseStore('r2');
    cluster.replica('r2').start();
    cluster.runUntil(() => areAllVoters(cluster), { withinMs: 5000 });

    expect(cluster.replica('r2').applied.count).toBe(20);
  });

  it('elects no leader if a majority has lost its stores, instead of starting a different history', () => {
    const cluster = new SimulatedCluster({ seed: 9 });
    cluster.elect();
    cluster.proposeMany('r1', 20);
    cluster.runFor(50);
    for (const id of ['r1', 'r2', 'r3']) cluster.kill(id);
    for (const id of ['r1', 'r2']) cluster.replica(id).disk.wipe();

    cluster.startAll();
    cluster.runFor(30_000);

    expect(cluster.leader).toBeUndefined();
    expect(cluster.replica('r3').status.term).toBe(1);
  });
});
