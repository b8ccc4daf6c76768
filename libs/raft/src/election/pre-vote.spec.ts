import { describe, expect, it } from '@jest/globals';
import { toReplicaId } from '../ids.js';
import { DrivenReplica } from '../testing/driven-replica.js';
import { SimulatedCluster } from '../testing/simulated-cluster.js';
import { electedLeader } from '../testing/driven-roles.js';

/** Tests the PreVote phase (Raft dissertation §9.6) and leader stickiness (§4.2.3). */
describe('a replica that requests pre-votes', () => {
  it('sends the next term in the request, without incrementing its own term', () => {
    const a = new DrivenReplica({ term: 3 });

    a.tick();

    expect(a.status).toMatchObject({ role: 'preCandidate', term: 3, votedFor: undefined });
    expect(a.latest('preVoteRequest', 'b')).toMatchObject({ term: 4 });
    expect(a.last?.persist).toBeUndefined();
  });

  it('starts no election without a majority of pre-votes, however long it waits', () => {
    const a = new DrivenReplica({ term: 3 });

    while (a.now < 60_000) a.tick();

    expect(a.status).toMatchObject({ role: 'preCandidate', term: 3 });
  });

  it('retries soon after a rejection, and then with increasing delays', () => {
    const a = new DrivenReplica({ raft: { campaignRetryMs: 30, electionTimeoutMinMs: 500 } });
    a.tick();
    const requestedAt = [a.now];
    while (requestedAt.length < 12) {
      a.answer('b', 'preVote', false);
      a.tick();
      requestedAt.push(a.now);
    }

    const pauses = requestedAt.slice(1).map((time, offset) => time - (requestedAt[offset] ?? 0));

    expect(pauses[0]).toBeGreaterThanOrEqual(30);
    expect(pauses[0]).toBeLessThanOrEqual(51);
    expect(Math.min(...pauses.slice(-3))).toBeGreaterThanOrEqual(500);
    expect(Math.max(...pauses)).toBeLessThanOrEqual(850);
  });

  it('counts a pre-vote that is granted after the next round of requests was sent', () => {
    const a = new DrivenReplica();
    a.tick();
    const first = a.latest('preVoteRequest', 'b');
    a.tick();
    a.tick();

    a.receive('b', { kind: 'preVoteResponse', requestId: first.requestId, term: a.status.term, granted: true });

    expect(a.status.role).toBe('candidate');
  });

  it('no longer counts a pre-vote that was granted long ago', () => {
    const a = new DrivenReplica({ voters: ['a', 'b', 'c', 'd', 'e'] });
    a.tick();
    a.answer('b', 'preVote', true);
    const late = a.latest('preVoteRequest', 'c');
    while (a.now < 2500 && a.messages('preVoteRequest', 'c').length < 10) a.tick();

    a.receive('c', { kind: 'preVoteResponse', requestId: late.requestId, term: a.status.term, granted: true });

    expect(a.status.role).toBe('preCandidate');
  });

  it('stops when it votes for another candidate, so that the new leader is not deposed', () => {
    const a = new DrivenReplica({ term: 2 });
    a.tick();
    expect(a.vote('b', { term: 2, last: [0, 0] })).toBe(true);

    a.answer('c', 'preVote', true);

    expect(a.status).toMatchObject({ role: 'follower', term: 2, votedFor: 'b' });
  });

  it('adopts a newer term from a rejection', () => {
    const a = new DrivenReplica({ term: 1 });
    a.tick();
    const { requestId } = a.latest('preVoteRequest', 'b');
    a.receive('b', { kind: 'preVoteResponse', requestId, term: 6 as typeof a.status.term, granted: false });

    a.tick();

    expect(a.latest('preVoteRequest', 'b')).toMatchObject({ term: 7 });
  });
});

describe('a replica that receives a PreVote request', () => {
  it.each([
    ['rejects the request if the proposed term is not newer than its own', { term: 3, last: [2, 2] as const }, false],
    ['rejects the request if the log of the candidate lacks an entry', { term: 4, last: [1, 2] as const }, false],
    ['grants the request for an equal log and a newer term', { term: 4, last: [2, 2] as const }, true],
  ])('%s', (_name, request, granted) => {
    const a = new DrivenReplica({ term: 3, log: [1, 2] });

    expect(a.preVote('b', request)).toBe(granted);
    expect(a.status).toMatchObject({ term: 3, votedFor: undefined });
  });

  it("rejects the request within the minimum election timeout after a leader's message, and grants it later", () => {
    const a = new DrivenReplica({ term: 1, raft: { electionTimeoutMinMs: 500 } });
    a.heartbeat('b', { term: 1 });

    a.wait(499);
    expect(a.preVote('c', { term: 2, last: [0, 0] })).toBe(false);

    a.wait(2);
    expect(a.preVote('c', { term: 2, last: [0, 0] })).toBe(true);
  });

  it('does not reset its election timeout when it grants the pre-vote (hashicorp/raft#609)', () => {
    const a = new DrivenReplica({ term: 1, raft: { electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1000 } });
    a.heartbeat('b', { term: 1 });
    a.wait(500);

    for (let request = 0; request < 20 && a.status.role === 'follower'; request += 1) {
      a.preVote('c', { term: 2, last: [0, 0] });
      a.wait(30);
      a.give({ kind: 'tick' });
    }

    expect(a.status.role).toBe('preCandidate');
  });

  it('rejects the request if it is a leader in contact with a quorum', () => {
    const a = electedLeader();

    expect(a.preVote('c', { term: 2, last: [9, 9] })).toBe(false);
  });
});

describe('a replica that receives a RequestVote request while in contact with a leader', () => {
  it('rejects the request and keeps its term, so that the candidate does not depose the leader', () => {
    const a = new DrivenReplica({ term: 1 });
    a.heartbeat('b', { term: 1 });

    expect(a.vote('c', { term: 8, last: [0, 0] })).toBe(false);
    expect(a.status).toMatchObject({ term: 1, leader: 'b' });
  });

  it('grants the vote if the election is part of a leadership transfer', () => {
    const a = new DrivenReplica({ term: 1 });
    a.heartbeat('b', { term: 1 });

    expect(a.vote('c', { term: 2, last: [0, 0], transfer: true })).toBe(true);
  });

  it('rejects a candidate for a term whose leader is already known', () => {
    const a = new DrivenReplica({ term: 2 });
    a.heartbeat('b', { term: 2 });
    a.wait(600);

    expect(a.vote('c', { term: 2, last: [0, 0] })).toBe(false);
  });
});

describe('in a group with PreVote', () => {
  it('a follower rejoins after a long partition without changing the term or the leader', () => {
    const cluster = new SimulatedCluster({ seed: 5 });
    const leader = cluster.elect();
    const { term } = leader.status;
    cluster.network.partition(['r3'], ['r1', 'r2']);
    cluster.runFor(30_000);

    cluster.network.heal();
    cluster.runFor(3000);

    expect(cluster.leader?.id).toBe(leader.id);
    expect(cluster.replicas.map((replica) => replica.status.term)).toEqual([term, term, term]);
  });

  it('a follower that stalled for seconds causes no election', () => {
    const cluster = new SimulatedCluster({ seed: 6 });
    const leader = cluster.elect();
    const { term } = leader.status;

    for (let stall = 0; stall < 10; stall += 1) {
      cluster.replica('r2').pause();
      cluster.runFor(2000);
      cluster.replica('r2').resume();
      cluster.runFor(500);
    }

    expect(leader.status).toMatchObject({ role: 'leader', term });
  });

  it('two followers of equal priority quickly elect a new leader when both learn that the leader is gone', () => {
    for (let seed = 1; seed <= 50; seed += 1) {
      const cluster = new SimulatedCluster({ seed, priorities: [1, 1, 1] });
      const leader = cluster.elect();
      const others = cluster.replicas.filter((replica) => replica !== leader);
      leader.crash();

      for (const other of others) other.give({ kind: 'peerGone', peer: toReplicaId(leader.id) });
      const tookMs = cluster.runUntil(() => cluster.leader?.status.committedInTerm === true, { withinMs: 2000 });

      expect(tookMs).toBeLessThan(150);
    }
  });
});
