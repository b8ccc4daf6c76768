import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { toReplicaId } from '../ids.js';
import { progressOf } from '../raft.js';
import { DrivenReplica } from '../testing/driven-replica.js';
import { SimulatedCluster } from '../testing/simulated-cluster.js';
import { appendConflict, appendSuccess } from '../testing/messages.js';
import { drivenLeader, electedLeader } from '../testing/driven-roles.js';

function conflictFrom(
  a: DrivenReplica,
  peer: string,
  requestId: number,
  conflict: { index: number; term?: number },
): void {
  a.receive(peer, appendConflict({ requestId, term: a.status.term }, conflict));
}

describe("the leader's replication pipeline to a follower", () => {
  it('has at most two requests in flight, and batches the entries that are proposed meanwhile', () => {
    const a = drivenLeader({ raft: { maxInflightBatches: 2 } });
    const before = a.messages('appendRequest', 'b').length;

    for (const text of ['p', 'q', 'r', 's']) a.propose(text);
    expect(a.messages('appendRequest', 'b')).toHaveLength(before + 2);

    a.confirmAppend('b');
    const batch = a.latest('appendRequest', 'b');
    expect(batch.entries.map((entry) => entry.index)).toEqual([4, 5]);
  });

  it('limits batches by entries and by bytes, and sends an oversized entry alone', () => {
    const a = drivenLeader({ raft: { maxBatchBytes: 1024, maxBatchEntries: 3, maxInflightBatches: 64 } });
    const sizes = [1, 1, 1, 1, 600, 600, 9000, 1];
    const proposals = sizes.map((size, offset) => ({ id: offset, data: new Uint8Array(size) }));
    const before = a.messages('appendRequest', 'b').length;

    a.give({ kind: 'propose', proposals });

    const batches = a
      .messages('appendRequest', 'b')
      .slice(before)
      .map((request) => request.entries.map((entry) => entry.data.byteLength));
    expect(batches).toEqual([[1, 1, 1], [1, 600], [600], [9000], [1]]);
  });

  it('probes with one request at a time until the logs are known to agree', () => {
    const a = electedLeader({ log: [1, 1, 1] });

    for (const text of ['p', 'q', 'r']) a.propose(text);

    expect(a.messages('appendRequest', 'b')).toHaveLength(1);
    expect(progressOf(a.raft)).toMatchObject([{ peer: 'b', state: 'probe', matchIndex: 0 }, { peer: 'c' }]);
    expect(progressOf(a.raft)[0]?.lastContactAt).toBeUndefined();
  });

  it("keeps sending AppendEntries to find the follower's log position until the latest request gets a response, even without new entries", () => {
    const a = electedLeader({ raft: { electionTimeoutMinMs: 60_000, electionTimeoutMaxMs: 90_000 } });
    const first = a.latest('appendRequest', 'b');
    const requestCount = (): number => a.messages('appendRequest', 'b').length;
    while (requestCount() < 2) a.tick();
    a.receive('b', appendSuccess(first, 1));

    for (let ticks = 0; requestCount() < 3 && ticks < 100; ticks += 1) a.tick();
    expect(requestCount()).toBe(3);
    a.confirmAppend('b');

    expect(progressOf(a.raft)[0]).toMatchObject({ peer: 'b', matchIndex: 1, state: 'replicate' });
  });

  it('resends a request that was rejected for arriving out of order only after the follower has acknowledged the request before it', () => {
    const a = drivenLeader({ raft: { maxInflightBatches: 2 } });
    a.propose('p');
    const first = a.latest('appendRequest', 'b');
    a.propose('q');
    const second = a.latest('appendRequest', 'b');
    const sent = a.messages('appendRequest', 'b').length;

    conflictFrom(a, 'b', second.requestId, { index: 2 });
    expect(a.messages('appendRequest', 'b')).toHaveLength(sent);

    a.receive('b', appendSuccess({ requestId: first.requestId, term: 1 }, 2));

    expect(a.messages('appendRequest', 'b')).toHaveLength(sent + 1);
    expect(a.latest('appendRequest', 'b').entries.map((entry) => entry.index)).toEqual([3]);
  });

  it('ignores a response from an earlier term in which the same replica was the leader', () => {
    const a = drivenLeader();
    a.propose('p');
    const old = a.latest('appendRequest', 'b');
    a.heartbeat('c', { term: 5 });
    a.wait(2000);
    a.becomeLeader();

    a.receive('b', appendSuccess({ requestId: old.requestId, term: 1 }, 2));

    expect(progressOf(a.raft).map(({ matchIndex }) => matchIndex)).toEqual([0, 0]);
    expect(a.trace.at(-1)).toMatchObject({ kind: 'messageDropped', messageKind: 'appendResponse' });
  });

  it('ignores a duplicated response', () => {
    const a = drivenLeader();
    a.propose('p');
    const { requestId } = a.latest('appendRequest', 'b');
    const reply = appendSuccess({ requestId, term: 1 }, 2);
    a.receive('b', reply);
    const sent = a.sent.length;

    a.receive('b', reply);

    expect(a.sent).toHaveLength(sent);
    expect(a.status.commitIndex).toBe(2);
  });

  it('throws an invariant violation for a matchIndex beyond the end of the log', () => {
    const a = drivenLeader();
    a.propose('p');
    const { requestId } = a.latest('appendRequest', 'b');

    expect(() => a.receive('b', appendSuccess({ requestId, term: 1 }, 9))).toThrow(/cannot match entry 9/);
  });

  it('detects a follower whose disk was replaced, and sends it the whole log again', () => {
    const a = drivenLeader();
    a.propose('p');
    const { requestId } = a.latest('appendRequest', 'b');

    conflictFrom(a, 'b', requestId, { index: 1 });

    expect(a.trace.at(-1)).toMatchObject({ kind: 'followerRegressed', peer: 'b', matchIndex: 1, conflictIndex: 1 });
    expect(a.latest('appendRequest', 'b')).toMatchObject({ prevLogIndex: 0 });
  });

  it("reacts to the follower's exit by immediately sending an empty AppendEntries, to learn whether the entries in flight arrived", () => {
    const a = drivenLeader();
    a.propose('p');

    a.give({ kind: 'peerGone', peer: toReplicaId('b') });

    expect(a.latest('appendRequest', 'b')).toMatchObject({ prevLogIndex: 2, entries: [] });
  });

  it('does not resend after every refused connection, but waits for the retransmission timeout', () => {
    const a = drivenLeader();
    a.propose('p');
    a.give({ kind: 'peerGone', peer: toReplicaId('b') });
    const sent = a.sent.length;

    for (let hints = 0; hints < 5; hints++) a.give({ kind: 'peerGone', peer: toReplicaId('b') });

    expect(a.sent).toHaveLength(sent);
    a.wait(50);
    a.confirmHeartbeat('b');
    a.wait(250);
    a.tick();
    expect(a.latest('appendRequest', 'b').requestId).toBeGreaterThan(a.sent[sent - 1]?.message.requestId ?? 0);
  });

  it("sends nothing and keeps the follower's matchIndex if the follower exits while no request is in flight", () => {
    const a = drivenLeader();
    const sent = a.sent.length;

    a.give({ kind: 'peerGone', peer: toReplicaId('b') });

    expect(progressOf(a.raft).find(({ peer }) => peer === 'b')).toMatchObject({ state: 'replicate', matchIndex: 1 });
    expect(a.sent).toHaveLength(sent);
  });

  it.each([
    ['sends one probe and nothing more if the follower still has the entries that it acknowledged', undefined],
    ['detects a rolled-back disk even without new writes, and resends the log', 1],
  ])('checks the log of a reconnected follower with an empty AppendEntries (a probe): %s', (_name, conflictIndex) => {
    const a = drivenLeader();
    a.give({ kind: 'peerGone', peer: toReplicaId('b') });
    a.wait(50);
    a.confirmHeartbeat('b');
    const requestCount = a.latest('appendRequest', 'b');
    expect(requestCount).toMatchObject({ prevLogIndex: 1, entries: [] });

    if (conflictIndex === undefined) a.confirmAppend('b');
    else conflictFrom(a, 'b', requestCount.requestId, { index: conflictIndex });

    const regressed = a.trace.filter(({ kind }) => kind === 'followerRegressed');
    expect(regressed).toHaveLength(conflictIndex === undefined ? 0 : 1);
    const again = a.latest('appendRequest', 'b');
    expect(again.requestId === requestCount.requestId).toBe(conflictIndex === undefined);
    expect(again.prevLogIndex).toBe(conflictIndex === undefined ? 1 : 0);
  });
});

describe('the conflict hint in a rejected AppendEntries response', () => {
  const leaderLog = [1, 1, 1, 4, 4, 5, 5, 6, 6, 6];

  it.each([
    ['points to the end of a log that is too short', { index: 5 }, 5],
    ['skips to the end of a term that the leader also has', { index: 4, term: 4 }, 6],
    ['points to the first entry of an older term that the leader lacks', { index: 4, term: 2 }, 4],
    ['points to the first entry of a newer term that the leader lacks', { index: 8, term: 7 }, 8],
  ])('determines the index from which the leader resends its log: the hint %s', (_name, conflict, nextIndex) => {
    const a = electedLeader({ term: 7, log: leaderLog });

    conflictFrom(a, 'b', a.latest('appendRequest', 'b').requestId, conflict);

    expect(a.latest('appendRequest', 'b').prevLogIndex).toBe(nextIndex - 1);
  });

  it('makes any two logs converge in at most one round trip per term in the two logs', async () => {
    const terms = fc
      .array(fc.integer({ min: 1, max: 8 }), { maxLength: 40 })
      .map((list) => [...list].sort((left, right) => left - right));
    await fc.assert(
      fc.property(terms, terms, (leaderTerms, followerTerms) => {
        // Log Matching requires entries with the same index and term to be equal. After the common prefix, the
        // generated logs therefore use distinct terms: even ones on the leader, and odd ones on the follower.
        const common = leaderTerms.findIndex((term, offset) => followerTerms[offset] !== term);
        const shared = common === -1 ? leaderTerms.length : common;
        const ownTerms = followerTerms.slice(shared).map((term) => 2 * term + 1);
        const follower = [
          ...leaderTerms.slice(0, shared).map((term) => 2 * term),
          ...ownTerms.sort((left, right) => left - right),
        ].filter((term, offset, list) => offset === 0 || term >= (list[offset - 1] ?? 0));
        const a = new DrivenReplica({ term: 40, log: leaderTerms.map((term) => 2 * term) });
        const b = new DrivenReplica({ voters: ['b', 'a', 'c'], term: 40, log: follower });
        a.becomeLeader();

        let rounds = 0;
        while (b.logTerms.join() !== a.logTerms.join() && rounds < 100) {
          rounds += 1;
          const response = b.receive('a', a.latest('appendRequest', 'b'));
          if (response !== undefined) a.receive('b', response);
        }

        const distinct = new Set([...leaderTerms, ...follower]).size;
        expect(b.logTerms).toEqual(a.logTerms);
        expect(rounds).toBeLessThanOrEqual(distinct + 2);
      }),
      { numRuns: 300 },
    );
  });
});

describe("the leader's commit index", () => {
  it('is sent with the next AppendEntries request', () => {
    const a = drivenLeader({ raft: { commitNoticeDelayMs: 4 } });
    a.propose('p');
    a.confirmAppend('b');

    a.propose('q');

    expect(a.latest('appendRequest', 'b').commitIndex).toBe(2);
    expect(a.messages('heartbeatRequest')).toHaveLength(0);
  });

  it('is sent once in an early heartbeat after a short delay if no AppendEntries request carries it', () => {
    const a = drivenLeader({ raft: { commitNoticeDelayMs: 4 } });
    const start = a.now;
    for (const peer of a.peers) a.confirmAppend(peer);

    a.tick();
    expect(a.now - start).toBe(4);
    expect(a.latest('heartbeatRequest', 'b').commitIndex).toBe(1);

    a.tick();
    expect(a.now - start).toBeGreaterThan(90);
  });

  it('is not sent repeatedly to an unresponsive follower, which gets it with the next heartbeat', () => {
    const a = drivenLeader();
    for (const peer of a.peers) a.confirmHeartbeat(peer);
    const before = a.messages('heartbeatRequest', 'b').length;

    for (let text = 0; text < 30; text += 1) {
      a.propose(`p${text}`);
      for (const peer of a.peers) a.confirmAppend(peer);
      a.confirmHeartbeat('c');
    }
    expect(a.messages('heartbeatRequest', 'b').length - before).toBe(4);
    expect(a.latest('heartbeatRequest', 'c').commitIndex).toBe(31);

    a.tick();
    expect(a.latest('heartbeatRequest', 'b').commitIndex).toBe(31);
  });

  it('that is sent to a follower never exceeds the matchIndex of that follower', () => {
    const a = drivenLeader();
    a.propose('p');
    a.confirmAppend('b');
    a.tick();

    expect(a.status.commitIndex).toBe(2);
    expect(a.latest('heartbeatRequest', 'b').commitIndex).toBe(2);
    expect(a.latest('heartbeatRequest', 'c').commitIndex).toBe(1);
  });

  it('reaches every follower of an idle group long before the next regular heartbeat', () => {
    const cluster = new SimulatedCluster({ seed: 40 });
    const { id } = cluster.elect();
    cluster.runFor(50);

    cluster.propose(id);
    const tookMs = cluster.runUntil(() => cluster.replicas.every((replica) => replica.applied.count === 1), {
      withinMs: 1000,
    });

    expect(tookMs).toBeLessThan(40);
  });
});

describe('a simulated Raft group', () => {
  it.each([1, 2, 3, 4, 5])(
    'commits everything over a network that loses, duplicates and reorders messages (seed %i)',
    (seed) => {
      const cluster = new SimulatedCluster({ seed, raft: { maxInflightBatches: 4, maxBatchEntries: 4 } });
      const { id } = cluster.elect();
      cluster.network.conditions = {
        delayMinMs: 0.1,
        delayMaxMs: 40,
        loss: 0.1,
        duplication: 0.3,
        late: 0.1,
        lateMs: 200,
      };

      for (let time = 0; time < 100; time += 1) {
        cluster.proposeMany(id, 3);
        cluster.runFor(10);
      }
      cluster.network.conditions = { ...cluster.network.conditions, loss: 0, duplication: 0 };
      cluster.runUntil(() => cluster.replicas.every((replica) => replica.applied.count >= 300), { withinMs: 10_000 });

      expect(cluster.leader?.status.term).toBe(1);
      expect(cluster.committed.commands).toHaveLength(300);
    },
  );

  it('whose replicas are all killed has every acknowledged entry after its restart', () => {
    for (let seed = 1; seed <= 20; seed += 1) {
      const cluster = new SimulatedCluster({ seed });
      const { id } = cluster.elect();
      for (let time = 0; time < 20; time += 1) {
        cluster.proposeMany(id, 5);
        cluster.runFor(2);
      }
      const acknowledged = cluster.committed.commands;
      for (const replica of cluster.replicas) replica.crash();

      cluster.elect();
      cluster.runFor(200);

      expect(cluster.committed.commands.slice(0, acknowledged.length)).toEqual(acknowledged);
      for (const replica of cluster.replicas) expect(replica.applied.digest).toBe(cluster.committed.digest);
    }
  });

  it('restores the same log on a follower whose disk was replaced', () => {
    const cluster = new SimulatedCluster({ seed: 42, noticesGoneProcesses: false });
    const { id } = cluster.elect();
    cluster.proposeMany(id, 50);
    cluster.runFor(100);
    cluster.replica('r3').crash();
    cluster.replica('r3').disk.wipe();
    cluster.runFor(50);

    cluster.replica('r3').start();
    cluster.propose(id);
    cluster.runUntil(() => cluster.replica('r3').applied.count === 51, { withinMs: 2000 });

    expect(cluster.replica('r3').applied.digest).toBe(cluster.committed.digest);
  });
});
