import { describe, expect, it } from '@jest/globals';
import { toLogIndex, toTerm } from './ids.js';
import { entryTerm } from './raft.js';
import { DrivenReplica, logOf } from './testing/driven-replica.js';
import { textOf } from './testing/text-bytes.js';
import { appendConflict, appendRequest, appendSuccess, messageFrom } from './testing/messages.js';
import { leaderWithHeldDisk, drivenCandidate, electedLeader } from './testing/driven-roles.js';

/**
 * This file has one test for each rule of "In Search of an Understandable Consensus Algorithm (Extended Version)"
 * (Ongaro and Ousterhout 2014). Each test drives one replica, a, and supplies the messages of its peers b, c and so on.
 * The tests point out where this implementation differs from the paper, as it does by starting with a pre-vote.
 */
describe('Raft §5.1, terms', () => {
  it.each([
    ['an append', (a: DrivenReplica) => a.append('b', { term: 5, prev: [0, 0] })],
    ['a heartbeat', (a: DrivenReplica) => a.heartbeat('b', { term: 5 })],
    ['a vote request', (a: DrivenReplica) => a.vote('b', { term: 5, last: [0, 0] })],
  ])('a follower adopts the newer term of %s', (_name, arrive) => {
    const a = new DrivenReplica({ term: 2 });

    arrive(a);

    expect(a.status).toMatchObject({ role: 'follower', term: 5 });
  });

  it.each(['append', 'heartbeat'] as const)(
    'a leader that sees a newer term in the response to its %s becomes a follower',
    (kind) => {
      const a = electedLeader();
      a.tick();

      const { requestId } = a.latest(`${kind}Request`, 'b');
      const term = toTerm(9);
      if (kind === 'append')
        a.receive('b', { kind: 'appendResponse', requestId, term, matchIndex: undefined, conflict: undefined });
      else a.receive('b', { kind: 'heartbeatResponse', requestId, term });

      expect(a.status).toMatchObject({ role: 'follower', term: 9, leader: undefined });
    },
  );

  it('a candidate that sees a newer term becomes a follower', () => {
    const a = drivenCandidate();

    const { requestId } = a.latest('voteRequest', 'b');
    a.receive('b', { kind: 'voteResponse', requestId, term: toTerm(7), granted: false });

    expect(a.status).toMatchObject({ role: 'follower', term: 7 });
  });

  it('a request from an older term is rejected with the current term, and changes nothing', () => {
    const a = new DrivenReplica({ log: [1, 3] });

    const append = a.append('b', { term: 2, prev: [2, 3], entries: [3], commit: 3 });
    const heartbeat = a.heartbeat('b', { term: 2, commit: 2 });
    const vote = a.vote('b', { term: 2, last: [9, 9] });

    expect(append).toMatchObject({ term: 3, matchIndex: undefined, conflict: undefined });
    expect(heartbeat).toMatchObject({ term: 3 });
    expect(vote).toBe(false);
    expect(a.status).toMatchObject({ leader: undefined, lastLogIndex: 2, commitIndex: 0 });
  });

  it('the term is durable before an AppendEntries request of that term is acknowledged', () => {
    const a = new DrivenReplica({ term: 1, instantDisk: false });

    a.receive('b', appendRequest({ requestId: 1, term: 4 }, []));

    expect(a.last?.persist?.hardState).toEqual({ term: 4, votedFor: undefined });
    expect(a.messages('appendResponse')).toHaveLength(0);

    a.persistAll();

    expect(a.messages('appendResponse')).toHaveLength(1);
  });

  it('a heartbeat response does not wait for the disk, so that a slow disk does not look like a crash', () => {
    const a = new DrivenReplica({ term: 1, instantDisk: false });

    a.heartbeat('b', { term: 4 });

    expect(a.status).toMatchObject({ term: 4, leader: 'b' });
    expect(a.messages('heartbeatResponse')).toMatchObject([{ term: 4 }]);
  });
});

describe('Raft §5.2, leader election', () => {
  it('a replica starts as a follower, regardless of its role before the restart', () => {
    const a = new DrivenReplica({ term: 4, votedFor: 'a', log: [1, 4] });

    expect(a.status).toMatchObject({ role: 'follower', term: 4, votedFor: 'a', leader: undefined, commitIndex: 0 });
  });

  it('a leader sends a heartbeat to every follower in each interval', () => {
    const a = electedLeader({ raft: { heartbeatIntervalMs: 100 } });

    a.wait(100);
    a.give({ kind: 'tick' });

    expect(a.latest('heartbeatRequest', 'b')).toMatchObject({ term: 1 });
    expect(a.latest('heartbeatRequest', 'c')).toMatchObject({ term: 1 });
  });

  it('a follower without messages from a leader increments its term, votes for itself and requests votes', () => {
    const a = new DrivenReplica({ term: 2, log: [1, 2] });

    a.tick();
    a.answer('b', 'preVote', true);

    expect(a.status).toMatchObject({ role: 'candidate', term: 3, votedFor: 'a' });
    for (const peer of ['b', 'c'])
      expect(a.latest('voteRequest', peer)).toMatchObject({ term: 3, lastLogIndex: 2, lastLogTerm: 2 });
  });

  it('a message from a leader postpones the election by a whole timeout', () => {
    const a = new DrivenReplica({ raft: { electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1000 } });

    for (let beat = 0; beat < 50; beat += 1) {
      a.wait(400);
      a.heartbeat('b', { term: 1 });
      a.give({ kind: 'tick' });
    }

    expect(a.status).toMatchObject({ role: 'follower', leader: 'b', term: 1 });
  });

  it('the vote of a candidate is durable before it sends RequestVote', () => {
    const a = new DrivenReplica({ instantDisk: false });
    a.tick();

    a.answer('b', 'preVote', true);

    expect(a.last?.persist?.hardState).toEqual({ term: 1, votedFor: 'a' });
    expect(a.messages('voteRequest')).toHaveLength(0);

    a.persistAll();

    expect(a.messages('voteRequest')).toHaveLength(2);
  });

  it.each([
    [1, [], 'leader'],
    [3, [true], 'leader'],
    [3, [false], 'candidate'],
    [3, [], 'candidate'],
    [4, [true], 'candidate'],
    [4, [true, true], 'leader'],
    [5, [true], 'candidate'],
    [5, [true, false], 'candidate'],
    [5, [true, true], 'leader'],
    [5, [false, false, true, true], 'leader'],
  ] as const)(
    'a candidate becomes the leader only with a majority, including its own vote (%i voters, votes of peers: %j, resulting role: %s)',
    (size, responses, role) => {
      const names = ['a', 'b', 'c', 'd', 'e'].slice(0, size);
      const a = new DrivenReplica({ voters: names });
      a.tick();
      for (const peer of a.peers) if (a.status.role === 'preCandidate') a.answer(peer, 'preVote', true);

      responses.forEach((granted, offset) => a.answer(names[offset + 1] ?? '', 'vote', granted));

      expect(a.status.role).toBe(role);
    },
  );

  it('the same vote, repeated by the network, counts once', () => {
    const a = new DrivenReplica({ voters: ['a', 'b', 'c', 'd', 'e'] });
    a.tick();
    for (const peer of ['b', 'c']) a.answer(peer, 'preVote', true);

    for (let copy = 0; copy < 4; copy += 1) a.answer('b', 'vote', true);

    expect(a.status.role).toBe('candidate');
  });

  it('a vote of an earlier election does not count in a later one', () => {
    const a = drivenCandidate();
    const old = a.latest('voteRequest', 'c');
    a.tick();
    while (a.status.role !== 'preCandidate' && a.now < 10_000) a.tick();
    a.answer('b', 'preVote', true);
    expect(a.status).toMatchObject({ role: 'candidate', term: 2 });

    a.receive('c', { kind: 'voteResponse', requestId: old.requestId, term: toTerm(1), granted: true });

    expect(a.status.role).toBe('candidate');
  });

  it('a vote that a replica received in an earlier term, before it restarted, does not count', () => {
    const before = drivenCandidate({ term: 3 });
    const old = before.latest('voteRequest', 'c');
    const a = drivenCandidate({ term: 4, votedFor: 'a' });
    // Request ids restart with each process, so the old request has the same id as the current one.
    expect(a.latest('voteRequest', 'c').requestId).toBe(old.requestId);

    a.receive('c', { kind: 'voteResponse', requestId: old.requestId, term: toTerm(4), granted: true });

    expect(a.status).toMatchObject({ role: 'candidate', term: 5 });
  });

  it.each([
    ['none', undefined, true],
    ['the same candidate, whose request was duplicated', 'b', true],
    ['another candidate', 'c', false],
    ['itself', 'a', false],
  ])('a replica grants one vote per term, to the first candidate (earlier vote: %s)', (_whom, votedFor, granted) => {
    const a = new DrivenReplica({ term: 3, ...(votedFor === undefined ? {} : { votedFor }) });

    expect(a.vote('b', { term: 3, last: [0, 0] })).toBe(granted);
  });

  it('a vote is persisted before the response that grants it is sent', () => {
    const a = new DrivenReplica({ instantDisk: false });

    const isGranted = a.vote('b', { term: 1, last: [0, 0] });

    expect(isGranted).toBeUndefined();
    expect(a.last?.persist?.hardState).toEqual({ term: 1, votedFor: 'b' });

    a.persistAll();

    expect(a.messages('voteResponse', 'b')).toMatchObject([{ granted: true, term: 1 }]);
  });

  it.each([3, 4])(
    "a candidate becomes a follower on AppendEntries from a leader of the same or a newer term (own term 3, leader's term %i)",
    (term) => {
      const a = drivenCandidate({ term: 2 });
      expect(a.status).toMatchObject({ role: 'candidate', term: 3 });

      a.append('c', { term, prev: [0, 0] });

      expect(a.status).toMatchObject({ role: 'follower', leader: 'c', term });
    },
  );

  it('a leader throws an invariant violation when it receives AppendEntries from another leader of the same term', () => {
    const a = electedLeader();

    expect(() => a.append('b', { term: 1, prev: [0, 0] })).toThrow(/a term must have only one leader/);
  });

  it('a split vote ends in a new election of a higher term', () => {
    const a = drivenCandidate();
    a.answer('b', 'vote', false);
    a.answer('c', 'vote', false);

    a.tick();
    a.answer('b', 'preVote', true);

    expect(a.status).toMatchObject({ role: 'candidate', term: 2 });
  });

  it('a split vote between two replicas, with the third silent, is retried before an election timeout', () => {
    const a = drivenCandidate({ raft: { electionTimeoutMinMs: 60_000, electionTimeoutMaxMs: 90_000 } });
    a.answer('b', 'vote', false);
    const rejectedAt = a.now;

    while (a.status.role === 'candidate') a.tick();

    expect(a.status).toMatchObject({ role: 'preCandidate', term: 1 });
    expect(a.now - rejectedAt).toBeLessThan(500);
  });

  it('election timeouts are randomized', () => {
    const timeouts = Array.from({ length: 50 }, (_unused, seed) => {
      const a = new DrivenReplica({ seed: seed + 1 });
      a.tick();
      return a.now;
    });

    expect(new Set(timeouts).size).toBe(50);
    expect(Math.min(...timeouts)).toBeGreaterThanOrEqual(500);
    expect(Math.max(...timeouts)).toBeLessThanOrEqual(1000);
  });

  it('a RequestVote request without a response is sent again', () => {
    const a = drivenCandidate();
    a.answer('b', 'vote', false);

    while (a.messages('voteRequest', 'c').length < 2 && a.now < 5000) a.tick();

    expect(a.status).toMatchObject({ role: 'candidate', term: 1 });
    expect(a.messages('voteRequest', 'b')).toHaveLength(1);
  });
});

describe('Raft §5.3, log replication', () => {
  it('a leader appends a command and sends it in parallel with its own disk write', () => {
    const a = electedLeader();
    a.confirmAppend('b');
    a.confirmAppend('c');

    const effects = a.propose('x');

    expect(effects.persist?.entries.map((entry) => textOf(entry.data))).toEqual(['x']);
    expect(effects.send.filter(({ message }) => message.kind === 'appendRequest')).toHaveLength(2);
    expect(effects.accepted).toEqual([{ id: 1, index: 2, term: 1 }]);
  });

  it('an entry is committed once a majority has it', () => {
    const a = electedLeader({ voters: ['a', 'b', 'c', 'd', 'e'] });

    a.confirmAppend('b');

    expect(a.status.commitIndex).toBe(0);

    a.confirmAppend('c');

    expect(a.status.commitIndex).toBe(1);
    expect(a.committed).toMatchObject([{ index: 1, kind: 'noop' }]);
  });

  it("the leader's own copy of an entry counts towards the majority only once it is durable", () => {
    const a = leaderWithHeldDisk();

    a.confirmAppend('b');

    expect(a.status.commitIndex).toBe(0);

    a.persistAll();

    expect(a.status.commitIndex).toBe(1);
  });

  it("an entry commits once two followers have stored it, before the leader's own write ends (dissertation §10.2.1)", () => {
    const a = leaderWithHeldDisk();

    a.confirmAppend('b');
    a.confirmAppend('c');

    expect(a.status.commitIndex).toBe(1);
  });

  it('committing an entry commits all earlier entries, including those of earlier leaders', () => {
    const a = electedLeader({ log: [1, 2, 2] });

    a.confirmAppend('b');

    expect(a.committed.map((entry) => entry.index)).toEqual([1, 2, 3, 4]);
  });

  it("a follower advances its commit index to the leader's, but not beyond its own last entry", () => {
    const a = new DrivenReplica();

    a.append('b', { term: 1, prev: [0, 0], entries: [1, 1], commit: 5 });

    expect(a.committed.map((entry) => entry.index)).toEqual([1, 2]);
  });

  it('a follower commits only the entries that the request verified, because later ones may be from another leader', () => {
    const a = new DrivenReplica({ log: [1, 2, 2] });

    a.append('b', { term: 3, prev: [1, 1], commit: 3 });

    expect(a.status).toMatchObject({ commitIndex: 1, lastLogIndex: 3 });
  });

  it('a follower emits each committed entry for applying exactly once', () => {
    const a = new DrivenReplica();

    for (let copy = 0; copy < 3; copy += 1) a.append('b', { term: 1, prev: [0, 0], entries: [1, 1], commit: 2 });
    a.heartbeat('b', { term: 1, commit: 2 });

    expect(a.committed.map((entry) => entry.index)).toEqual([1, 2]);
  });

  it.each([
    ['passes at the start of the log', [0, 0], undefined],
    ['passes where the logs agree', [2, 2], undefined],
    ['fails beyond the end of the log', [4, 3], { index: 4, term: undefined }],
    [
      'fails where the terms differ, and returns the first index of the conflicting term',
      [3, 4],
      { index: 2, term: 2 },
    ],
  ] as const)(
    "the check that a follower's log contains the entry preceding those in AppendEntries %s",
    (_name, prev, conflict) => {
      const a = new DrivenReplica({ log: [1, 2, 2] });

      const response = a.append('b', { term: 5, prev });

      expect(response.conflict).toEqual(conflict);
      expect(response.matchIndex).toBe(conflict === undefined ? prev[0] : undefined);
    },
  );

  it.each([
    ['appends after the end', [3, 3], [4], [1, 2, 3, 4]],
    ['truncates a conflicting suffix', [1, 1], [4], [1, 4]],
    ['truncates from the first conflict on', [1, 1], [2, 4], [1, 2, 4]],
    ['keeps its entries when the request has no new ones', [0, 0], [1], [1, 2, 3]],
    ['keeps later entries when an older request arrives late', [1, 1], [2], [1, 2, 3]],
    ['replaces everything', [0, 0], [4, 4], [4, 4]],
  ] as const)(
    "AppendEntries removes a follower's entries only if they conflict with the request: the follower %s",
    (_name, prev, entries, expected) => {
      const a = new DrivenReplica({ log: [1, 2, 3] });

      const response = a.append('b', { term: 4, prev, entries });

      expect(a.logTerms).toEqual(expected);
      expect(response.matchIndex).toBe(prev[0] + entries.length);
    },
  );

  it('an append is acknowledged when its entries are durable', () => {
    const a = new DrivenReplica({ term: 1, instantDisk: false });

    a.receive('b', appendRequest({ requestId: 1, term: 1 }, logOf([1])));

    expect(a.messages('appendResponse')).toHaveLength(0);

    a.persistAll();

    expect(a.messages('appendResponse', 'b')).toMatchObject([{ matchIndex: 1 }]);
  });

  it('a follower acknowledges entries that are already durable without waiting for later entries', () => {
    const a = new DrivenReplica({ log: [1, 1], instantDisk: false });
    a.receive('b', appendRequest({ requestId: 1, term: 1 }, logOf([1], 3), [2, 1]));

    a.receive('b', appendRequest({ requestId: 2, term: 1 }, [], [2, 1]));

    expect(a.messages('appendResponse')).toMatchObject([{ requestId: 2, matchIndex: 2 }]);
  });

  it('a completed disk write of entries that were since overwritten does not mark their replacements as durable', () => {
    const a = new DrivenReplica({ term: 1, instantDisk: false });
    const first = a.give(messageFrom('b', appendRequest({ requestId: 1, term: 1 }, logOf([1, 1]))));
    a.receive('c', appendRequest({ requestId: 2, term: 2 }, logOf([2, 2])));

    a.give({ kind: 'persisted', sequence: first.persist?.sequence ?? 0 });
    const repeated = a.give(messageFrom('c', appendRequest({ requestId: 3, term: 2 }, logOf([2, 2]))));

    expect(repeated.send).toEqual([]);
    expect(repeated.sendAfterPersist).toMatchObject([{ after: 2, message: { requestId: 3, matchIndex: 2 } }]);
  });

  it('a request whose entries are not contiguous is dropped', () => {
    const a = new DrivenReplica({ term: 1 });

    a.receive('b', appendRequest({ requestId: 1, term: 1 }, logOf([1], 7)));

    expect(a.trace.at(-1)).toMatchObject({ kind: 'messageDropped', messageKind: 'appendRequest' });
    expect(a.status.lastLogIndex).toBe(0);
  });

  it('a follower throws an invariant violation if the leader contradicts a committed entry', () => {
    const a = new DrivenReplica();
    a.append('b', { term: 1, prev: [0, 0], entries: [1, 1], commit: 2 });

    expect(() => a.append('c', { term: 2, prev: [0, 0], entries: [2] })).toThrow(
      /committed entries must not be removed/,
    );
  });

  /**
   * Raft paper, figure 7: the leader of term 8 has a log with the terms 1 1 1 4 4 5 5 6 6 6. Each row is a follower's
   * initial log, which must end up equal to the leader's.
   */
  it.each([
    ['a', [1, 1, 1, 4, 4, 5, 5, 6, 6]],
    ['b', [1, 1, 1, 4]],
    ['c', [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6]],
    ['d', [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7]],
    ['e', [1, 1, 1, 4, 4, 4, 4]],
    ['f', [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3]],
  ])('figure 7 (%s): the leader makes a follower log with the terms %j match its own log', (_name, log) => {
    const leader = new DrivenReplica({ voters: ['a', 'b', 'c'], term: 7, log: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6] });
    const follower = new DrivenReplica({ voters: ['b', 'a', 'c'], log, term: 7 });
    leader.becomeLeader();

    let rounds = 0;
    while (follower.logTerms.join() !== leader.logTerms.join() && rounds < 20) {
      rounds += 1;
      const response = follower.receive('a', leader.latest('appendRequest', 'b'));
      if (response !== undefined) leader.receive('b', response);
    }

    expect(follower.logTerms).toEqual([1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 8]);
    // Last paragraph of §5.3: the leader needs one round per conflicting term, not one per entry.
    expect(rounds).toBeLessThanOrEqual(3);
  });
});

describe('Raft §5.4, safety', () => {
  it.each([
    ['an equal log', [3, 2], true],
    ['a longer log of the same term', [4, 2], true],
    ['a shorter log of the same term', [2, 2], false],
    ['a shorter log of a newer term', [1, 3], true],
    ['a longer log of an older term', [9, 1], false],
    ['an empty log', [0, 0], false],
  ] as const)(
    '§5.4.1: a replica votes only for a candidate whose log is at least as up to date as its own (the candidate has %s)',
    (_name, last, granted) => {
      const a = new DrivenReplica({ log: [1, 1, 2], term: 3 });

      expect(a.vote('b', { term: 4, last })).toBe(granted);
    },
  );

  it('§5.4.2, figure 8: an entry of an earlier term is not committed by counting replicas', () => {
    // Figure 8(c): replica a leads again, in term 4, and has replicated its entry 2 of term 2 to a majority. As in
    // 8(d), that entry could still be overwritten.
    const a = electedLeader({ voters: ['a', 'b', 'c', 'd', 'e'], term: 3, log: [1, 2] });
    const { requestId } = a.latest('appendRequest', 'b');
    a.receive('b', appendSuccess({ requestId, term: 4 }, 2));
    const toC = a.latest('appendRequest', 'c');
    a.receive('c', appendSuccess({ requestId: toC.requestId, term: 4 }, 2));

    expect(a.status.commitIndex).toBe(0);

    // Figure 8(e): once an entry of term 4 is on a majority, entry 2 is committed with it.
    for (const peer of ['b', 'c']) a.confirmAppend(peer);

    expect(a.status.commitIndex).toBe(3);
    expect(entryTerm(a.raft, toLogIndex(2))).toBe(2);
  });

  it('§5.4.2: a leader never truncates its log', () => {
    const a = electedLeader({ log: [1, 1] });

    a.propose('x', 'y');
    a.tick();

    expect(a.trace.filter((event) => event.kind === 'logTruncated')).toEqual([]);
    expect(a.logTerms).toEqual([1, 1, 2, 2, 2]);
  });
});

describe('Raft §5.5, lost and duplicated messages', () => {
  it("a leader that gets no response to AppendEntries probes the follower's log, and resends the entries if they are missing", () => {
    const a = electedLeader({ raft: { retransmitAfterMs: 250 } });
    const lost = a.latest('appendRequest', 'b');

    while (a.latest('appendRequest', 'b') === lost && a.now < 10_000) a.tick();
    const probe = a.latest('appendRequest', 'b');
    a.receive('b', appendConflict(probe, { index: 1 }));

    expect(probe).toMatchObject({ prevLogIndex: 1, entries: [] });
    expect(a.latest('appendRequest', 'b')).toMatchObject({ prevLogIndex: 0, entries: [{ index: 1, kind: 'noop' }] });
  });

  it("an AppendEntries request that is only waiting for the follower's slow disk is not sent twice", () => {
    const a = electedLeader({ raft: { retransmitAfterMs: 250 } });
    const slow = a.latest('appendRequest', 'b');
    for (let tick = 0; tick < 30; tick += 1) {
      a.tick();
      a.confirmHeartbeat('c');
    }

    a.receive('b', appendSuccess(slow, 1));

    expect(a.messages('appendRequest', 'b').filter((request) => request.entries.length > 0)).toHaveLength(1);
    expect(a.status.commitIndex).toBe(1);
  });

  it('a duplicated AppendEntries request gets the same response and changes nothing', () => {
    const a = new DrivenReplica();
    const first = a.append('b', { term: 1, prev: [0, 0], entries: [1, 1], commit: 1 });

    const again = a.append('b', { term: 1, prev: [0, 0], entries: [1, 1], commit: 1 });

    expect(again.matchIndex).toBe(first.matchIndex);
    expect(a.last?.persist).toBeUndefined();
  });
});

describe('Raft §8, client interaction', () => {
  it('a new leader begins its term with a no-op entry', () => {
    const a = new DrivenReplica({ log: [1] });

    a.becomeLeader();

    expect(a.latest('appendRequest', 'b').entries).toMatchObject([{ index: 2, term: 2, kind: 'noop' }]);
  });

  it('a read waits for the no-op entry of the term, and then for a quorum that confirms leadership', () => {
    const a = electedLeader({ log: [1] });
    a.give({ kind: 'readIndex', id: 70 });
    a.tick();
    a.confirmHeartbeat('b');

    expect(a.last?.reads).toEqual([]);

    a.confirmAppend('b');

    expect(a.last?.reads).toEqual([]);

    a.confirmHeartbeat('b');

    expect(a.last?.reads).toEqual([{ id: 70, index: 2, term: 2 }]);
  });
});
