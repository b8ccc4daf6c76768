import { describe, expect, it } from '@jest/globals';
import type { MembershipChange } from '../configuration.js';
import { toReplicaId, type ReplicaId } from '../ids.js';
import { configurationEntry, DrivenReplica } from '../testing/driven-replica.js';
import { SimulatedCluster } from '../testing/simulated-cluster.js';
import { fastDisk } from '../testing/simulated-disk.js';
import { drivenLeader, electedLeader } from '../testing/driven-roles.js';

const addLearner = (member: string, priority = 1): MembershipChange => ({
  kind: 'addLearner',
  member: toReplicaId(member),
  priority,
  context: '',
});
const change = (kind: 'promote' | 'demote' | 'remove', member: string): MembershipChange => ({
  kind,
  member: toReplicaId(member),
});

/** Retries the change until the leader accepts it. */
function changeUntilDone(cluster: SimulatedCluster, wanted: MembershipChange): void {
  let request: number | undefined;
  cluster.runUntil(
    () => {
      const id = cluster.leader?.id;
      if (id === undefined) return false;
      const isRejected = request !== undefined && cluster.refused.has(request);
      if (request === undefined || isRejected) request = cluster.changeMembership(id, wanted);
      const at = cluster.accepted.get(request);
      return at !== undefined && cluster.committed.lastIndex >= at.index;
    },
    { withinMs: 5000 },
  );
}

/** Adds a replica to the group as a learner, and promotes it to a voter once it has caught up. */
function addVoter(cluster: SimulatedCluster, member: string, priority = 1): void {
  changeUntilDone(cluster, addLearner(member, priority));
  changeUntilDone(cluster, change('promote', member));
}

describe('a membership change', () => {
  it('takes effect as soon as it is in the log, and is pending until it is committed', () => {
    const a = drivenLeader();

    const effects = a.changeMembership(change('remove', 'c'));
    expect(effects.accepted).toEqual([{ id: 1, index: 2, term: 1 }]);
    expect(effects.status).toMatchObject({ voters: ['a', 'b'], pendingChange: 2 });

    a.confirmAppend('b');
    expect(a.status).toMatchObject({ commitIndex: 2, pendingChange: undefined });
    expect(a.committed.at(-1)).toMatchObject({ index: 2, kind: 'membership' });
  });

  it('is committed by a majority of the new configuration, not of the old configuration', () => {
    const a = drivenLeader({ voters: ['a', 'b', 'c', 'd'] });

    a.changeMembership(change('remove', 'd'));
    a.confirmAppend('b');

    expect(a.status.commitIndex).toBe(2);
  });

  it('takes effect on a follower before it is committed, so that the follower needs a majority of the new voters to win an election', () => {
    const a = new DrivenReplica({ voters: ['a', 'b', 'c'], log: [1] });
    a.append('b', {
      term: 1,
      prev: [1, 1],
      entries: [configurationEntry({ index: 2, term: 1 }, ['a', 'b', 'c', 'd'])],
    });

    a.tick();
    for (const peer of ['b', 'd']) a.answer(peer, 'preVote', true);
    a.answer('b', 'vote', true);
    expect(a.status.role).toBe('candidate');

    a.answer('d', 'vote', true);
    expect(a.status.role).toBe('leader');
  });

  it('is reverted when its entry is truncated', () => {
    const a = new DrivenReplica({ log: [1] });
    const entry = configurationEntry({ index: 2, term: 1 }, ['b', 'c']);
    a.append('b', { term: 1, prev: [1, 1], entries: [entry] });
    expect(a.status).toMatchObject({ role: 'learner', voters: ['b', 'c'], pendingChange: 2 });

    a.append('c', { term: 2, prev: [1, 1], entries: [2] });

    expect(a.status).toMatchObject({ role: 'follower', voters: ['a', 'b', 'c'], pendingChange: undefined });
    a.tick();
    expect(a.status.role).toBe('preCandidate');
  });

  it('is restored from the log after a restart', () => {
    const a = new DrivenReplica({ log: [1, configurationEntry({ index: 2, term: 1 }, ['a', 'b'])] });

    expect(a.status).toMatchObject({ voters: ['a', 'b'], pendingChange: 2 });
  });

  it.each([
    ['promotes a non-member', change('promote', 'x'), 'x is not a member of this group'],
    ['promotes a voter', change('promote', 'b'), 'b is already a voter'],
    ['adds a member again', addLearner('b'), 'b is already a member'],
    ['removes a non-member', change('remove', 'x'), 'x is not a member of this group'],
    ['adds an invalid priority', addLearner('x', 1001), 'a priority must be an integer from 0 to 1000, got 1001'],
  ])('that %s is rejected with a message that says why', (_name, wanted, why) => {
    const a = drivenLeader();

    const { rejected } = a.changeMembership(wanted);

    expect(rejected).toEqual([{ id: 1, reason: 'impossible', why, leader: 'a', term: 1 }]);
    expect(a.status).toMatchObject({ lastLogIndex: 1, voters: ['a', 'b', 'c'] });
  });

  it.each(['remove', 'demote'] as const)('that would %s the last voter is rejected', (kind) => {
    const a = drivenLeader({ voters: ['a'] });

    const { rejected } = a.changeMembership(change(kind, 'a'));

    expect(rejected).toMatchObject([{ reason: 'impossible', why: 'the group would have no voter left' }]);
  });

  it('is rejected on a follower and during a leadership transfer', () => {
    const b = new DrivenReplica();
    expect(b.changeMembership(change('remove', 'c')).rejected).toMatchObject([{ reason: 'notLeader' }]);

    const a = drivenLeader();
    a.give({ kind: 'transferLeadership', target: toReplicaId('b') });
    expect(a.changeMembership(change('remove', 'c')).rejected).toMatchObject([{ reason: 'transferring' }]);
  });

  it('counts towards maxUncommittedBytes until it is committed', () => {
    const a = drivenLeader({ raft: { maxUncommittedBytes: 1024 } });
    const large = { id: 9, data: new Uint8Array(1000) };

    a.changeMembership(change('remove', 'c'));
    expect(a.give({ kind: 'propose', proposals: [large] }).rejected).toMatchObject([{ reason: 'backpressure' }]);

    a.confirmAppend('b');
    expect(a.give({ kind: 'propose', proposals: [large] }).rejected).toEqual([]);
  });
});

describe('a membership change that removes a voter', () => {
  it('is rejected unless a majority of the remaining voters is in contact', () => {
    const a = drivenLeader({ voters: ['a', 'b', 'c', 'd'] });
    for (const peer of ['c', 'd']) a.give({ kind: 'peerGone', peer: toReplicaId(peer) });

    expect(a.changeMembership(change('remove', 'b')).rejected).toMatchObject([
      { reason: 'noQuorum', why: 'the group would have 3 voters, of which only these are reachable: a' },
    ]);
    expect(a.changeMembership(change('remove', 'd')).accepted).toHaveLength(1);
  });

  /**
   * 1. r1 removes r2, which leaves r1 as the only voter. r1 crashes before the entry is on its own disk.
   * 2. r1 restarts without the entry and needs r2's vote, but r2's log is longer. r2 has the entry, according to which
   *    it is not a voter.
   */
  it('still completes if only the removed voter has the log entry of the change after the leader crashes', () => {
    const cluster = new SimulatedCluster({ seed: 1, priorities: [2, 1] });
    cluster.elect();
    cluster.runFor(50);
    cluster.replica('r1').disk.conditions = { syncMinMs: 900, syncMaxMs: 900 };
    cluster.changeMembership('r1', change('remove', 'r2'));
    cluster.runFor(10);
    cluster.kill('r1');
    cluster.replica('r1').disk.conditions = fastDisk;
    cluster.replica('r1').start();
    expect(cluster.replica('r1').status.voters).toEqual(['r1', 'r2']);
    expect(cluster.replica('r2').status.voters).toEqual(['r1']);

    cluster.runUntil(() => cluster.replica('r2').status.role === 'leader', { withinMs: 3000 });
    cluster.runUntil(() => cluster.leader?.id === 'r1' && cluster.leader.status.committedInTerm, { withinMs: 3000 });

    expect(cluster.leader?.status).toMatchObject({ voters: ['r1'], pendingChange: undefined });
    cluster.runFor(10_000);
    expect(cluster.replica('r2').status.role).toBe('learner');
  });
});

describe('only one membership change at a time', () => {
  it('a second change is rejected until the first is committed', () => {
    const a = drivenLeader({ voters: ['a', 'b', 'c', 'd', 'e'] });
    a.changeMembership(change('remove', 'e'));

    expect(a.changeMembership(change('remove', 'd')).rejected).toMatchObject([
      { reason: 'changePending', why: 'the change at entry 2 is not committed yet' },
    ]);

    for (const peer of ['b', 'c']) a.confirmAppend(peer);
    expect(a.changeMembership(change('remove', 'd')).accepted).toMatchObject([{ index: 3 }]);
  });

  it('a leader makes no membership change before it has committed an entry of its own term', () => {
    const a = electedLeader();

    expect(a.changeMembership(change('remove', 'c')).rejected).toMatchObject([
      { reason: 'notCommittedInTerm', why: 'no entry of term 1 is committed yet' },
    ]);

    a.confirmAppend('b');
    expect(a.changeMembership(change('remove', 'c')).accepted).toHaveLength(1);
  });

  it('a leader makes no membership change while a change from a previous leader is uncommitted', () => {
    const a = new DrivenReplica({ log: [1, configurationEntry({ index: 2, term: 1 }, ['a', 'b', 'c', 'd'])] });
    a.tick();
    for (const peer of ['b', 'c']) a.answer(peer, 'preVote', true);
    for (const peer of ['b', 'c']) a.answer(peer, 'vote', true);

    expect(a.changeMembership(change('remove', 'd')).rejected).toHaveLength(1);
  });

  /**
   * Reproduces the membership change bug that Ongaro reported on the raft-dev mailing list on 10 July 2015. hydro#3192
   * is a real occurrence. The numbered steps follow the comment on `changeMembership`.
   */
  it('a former leader with an uncommitted change cannot overwrite what its successor committed (raft-dev, July 2015)', () => {
    const cluster = new SimulatedCluster({ seed: 1, priorities: [9, 8, 7, 1], spares: 1, noticesGoneProcesses: false });
    cluster.elect();
    changeUntilDone(cluster, addLearner('r5'));
    cluster.runFor(500);
    // (1) r1 makes r5 a voter, in its own log only.
    cluster.network.partition(['r1'], ['r2', 'r3', 'r4', 'r5']);
    cluster.changeMembership('r1', change('promote', 'r5'));
    // (2) r2 becomes the leader and immediately removes r4. Only r3 receives the entry.
    cluster.runUntil(() => cluster.replica('r2').role === 'candidate', { withinMs: 5000 });
    cluster.listeners.push({
      observe: ({ replica, before }) => {
        if (replica.id !== 'r2' || replica.role !== 'leader' || before.role === 'leader') return;
        cluster.network.partition(['r2', 'r3'], ['r4', 'r5']);
        cluster.clock.after(5, () => cluster.changeMembership('r2', change('remove', 'r4')));
      },
    });
    cluster.runFor(150);
    cluster.propose('r2');
    cluster.runFor(300);
    // (3) r1 reconnects, and campaigns for the votes of r4 and r5.
    cluster.network.heal();
    cluster.network.partition(['r1', 'r4', 'r5'], ['r2', 'r3']);
    cluster.runFor(5000);
    cluster.network.heal();

    // No matter which replica leads now, `SimulatedCluster` fails the test if a committed entry is overwritten.
    cluster.runFor(3000);
    expect([...cluster.refused.values()]).toMatchObject([{ reason: 'notCommittedInTerm' }]);
    expect(cluster.leader?.status.committedInTerm).toBe(true);
  });
});

describe('removing a member', () => {
  it('a leader that removes itself leads until the removal commits, without counting itself, and then steps down', () => {
    const a = drivenLeader();

    a.changeMembership(change('remove', 'a'));
    a.confirmAppend('b');
    expect(a.status).toMatchObject({ role: 'leader', commitIndex: 1 });

    a.confirmAppend('c');
    expect(a.status).toMatchObject({ role: 'learner', commitIndex: 2, voters: ['b', 'c'] });
    expect(a.messages('timeoutNowRequest')).toHaveLength(1);
  });

  it('after the leader is removed, another replica leads within milliseconds, and the removed replica remains a non-voter', () => {
    const cluster = new SimulatedCluster({ seed: 3 });
    cluster.elect();
    const proposed = cluster.proposeMany('r1', 10);
    cluster.runFor(20);

    cluster.changeMembership('r1', change('remove', 'r1'));
    const tookMs = cluster.runUntil(
      () => cluster.leader?.status.committedInTerm === true && cluster.leader.id !== 'r1',
      {
        withinMs: 500,
      },
    );
    cluster.runFor(5000);

    expect(tookMs).toBeLessThan(50);
    expect(proposed.every((id) => cluster.committed.has(`c${id}`))).toBe(true);
    expect(cluster.leader?.status).toMatchObject({ voters: ['r2', 'r3'], term: 2 });
    expect(cluster.replica('r1').status).toMatchObject({ role: 'learner', voters: ['r2', 'r3'] });
  });

  it('a removed follower learns of its removal', () => {
    const cluster = new SimulatedCluster({ seed: 4 });
    cluster.elect();

    changeUntilDone(cluster, change('remove', 'r3'));
    cluster.runFor(10);

    expect(cluster.replica('r3').status).toMatchObject({
      role: 'learner',
      voters: ['r1', 'r2'],
      pendingChange: undefined,
    });
  });

  it.each([
    ['when its election timer fires', () => undefined],
    [
      'when it is repeatedly asked to start an election',
      (cluster: SimulatedCluster) => {
        const { term } = cluster.replica('r1').status;
        cluster.give('r1', { kind: 'nominate', observedTerm: term });
      },
    ],
  ])('a replica that does not know of its removal does not disrupt the group (%s)', (_name, provoke) => {
    const cluster = new SimulatedCluster({ seed: 5, noticesGoneProcesses: false });
    cluster.elect();
    cluster.network.partition(['r1'], ['r2', 'r3']);
    cluster.runUntil(() => cluster.leader?.id === 'r2' && cluster.leader.status.committedInTerm, { withinMs: 5000 });
    const { term } = cluster.replica('r2').status;
    changeUntilDone(cluster, change('remove', 'r1'));
    cluster.network.heal();

    for (let time = 0; time < 100; time += 1) {
      provoke(cluster);
      cluster.runFor(100);
    }

    expect(cluster.leader?.status).toMatchObject({ id: 'r2', term, voters: ['r2', 'r3'] });
    expect(cluster.replica('r1').status).toMatchObject({ role: 'preCandidate', term });
  });

  it('a group of five that removes two voters in turn under load keeps committing with two of the remaining three', () => {
    const cluster = new SimulatedCluster({ seed: 6, priorities: [5, 4, 3, 2, 1] });
    const { id } = cluster.elect();

    cluster.proposeMany(id, 20);
    changeUntilDone(cluster, change('remove', 'r4'));
    cluster.proposeMany(id, 20);
    changeUntilDone(cluster, change('remove', 'r5'));
    for (const gone of ['r4', 'r5']) cluster.kill(gone);
    cluster.kill('r3');
    cluster.proposeMany(id, 20);
    cluster.runFor(100);

    expect(cluster.committed.commands).toHaveLength(60);
  });
});

describe('adding members', () => {
  it('a single-member group grows to three members and survives the loss of its first member', () => {
    const cluster = new SimulatedCluster({ seed: 7, priorities: [1], spares: 2 });
    cluster.elect();
    cluster.proposeMany('r1', 50);

    addVoter(cluster, 'r2');
    addVoter(cluster, 'r3');
    expect(cluster.leader?.status.voters).toEqual(['r1', 'r2', 'r3']);

    cluster.kill('r1');
    cluster.runUntil(() => cluster.leader?.status.committedInTerm === true, { withinMs: 3000 });
    expect(cluster.replica('r2').applied.count).toBe(50);
  });

  it('a new member with the highest priority receives leadership once it has been stable for long enough', () => {
    const cluster = new SimulatedCluster({ seed: 8, spares: 1, raft: { priorityTakeoverStableMs: 2000 } });
    cluster.elect();

    addVoter(cluster, 'r4', 100);
    expect(cluster.leader?.id).toBe('r1');

    cluster.runUntil(() => cluster.leader?.id === 'r4', { withinMs: 3000 });
    cluster.runFor(20_000);
    expect(cluster.leader?.status).toMatchObject({ id: 'r4', term: 2 });
  });

  it('the opaque context data of a new member is replicated to every replica', () => {
    const cluster = new SimulatedCluster({ seed: 9, spares: 1 });
    cluster.elect();
    const member: ReplicaId = toReplicaId('r4');

    changeUntilDone(cluster, { kind: 'addLearner', member, priority: 7, context: 'http://r4:1' });
    cluster.runFor(20);

    for (const id of ['r1', 'r2', 'r3', 'r4']) {
      expect(cluster.replica(id).status.members.find((each) => each.id === member)).toEqual({
        id: 'r4',
        kind: 'learner',
        priority: 7,
        storeId: 0,
        context: 'http://r4:1',
      });
    }
  });

  it('a replica is replaced by adding a new replica and removing the old replica, without losing entries', () => {
    const cluster = new SimulatedCluster({ seed: 10, spares: 1 });
    cluster.elect();
    cluster.proposeMany('r1', 30);
    cluster.kill('r3');

    addVoter(cluster, 'r4');
    changeUntilDone(cluster, change('remove', 'r3'));
    cluster.kill('r1');
    cluster.runUntil(() => cluster.leader?.status.committedInTerm === true, { withinMs: 3000 });

    expect(cluster.leader?.status.voters).toEqual(['r1', 'r2', 'r4']);
    expect(cluster.committed.commands).toHaveLength(30);
  });
});

describe('the membership configuration in a snapshot', () => {
  it("is the configuration at the snapshot's index, not the latest configuration", () => {
    const a = drivenLeader();
    a.changeMembership(change('demote', 'c'));
    a.confirmAppend('b');
    a.propose('x');
    a.confirmAppend('b');
    a.changeMembership(change('remove', 'c'));

    const effects = a.give({ kind: 'snapshotTaken', index: a.status.commitIndex, data: new Uint8Array(1) });

    expect(effects.persist?.snapshot?.configuration?.members.map(({ id, kind }) => `${id} ${kind}`)).toEqual([
      'a voter',
      'b voter',
      'c learner',
    ]);
  });

  it('is absent until the first membership change, so that the voters given in the startup options still apply', () => {
    const a = drivenLeader();

    const effects = a.give({ kind: 'snapshotTaken', index: a.status.commitIndex, data: new Uint8Array(1) });

    expect(effects.persist?.snapshot).toMatchObject({ index: 1, configuration: undefined });
  });

  it('survives a restart after the membership entry has been compacted', () => {
    const cluster = new SimulatedCluster({ seed: 11, spares: 1, raft: { trailingEntries: 0 } });
    for (const replica of cluster.replicas) replica.snapshotEvery = 10;
    cluster.elect();
    addVoter(cluster, 'r4');
    changeUntilDone(cluster, change('remove', 'r3'));
    cluster.proposeMany('r1', 40);
    cluster.runFor(100);

    for (const { id } of cluster.replicas) cluster.kill(id);
    cluster.elect();

    expect(cluster.leader?.status.firstLogIndex).toBeGreaterThan(20);
    expect(cluster.leader?.status.voters).toEqual(['r1', 'r2', 'r4']);
  });

  it('reaches a learner whose snapshot transfer is interrupted by a crash', () => {
    const raft = { trailingEntries: 0, snapshotChunkBytes: 50 };
    const cluster = new SimulatedCluster({ seed: 12, spares: 2, raft });
    for (const replica of cluster.replicas.slice(0, 3)) replica.snapshotEvery = 5;
    cluster.elect();
    changeUntilDone(cluster, addLearner('r5'));
    cluster.network.partition(['r4'], ['r1', 'r2', 'r3', 'r5']);
    changeUntilDone(cluster, addLearner('r4'));
    cluster.proposeMany('r1', 40);
    cluster.runFor(100);

    // The membership entries have been compacted by now, so r4 can learn the configuration only from a snapshot.
    cluster.network.heal();
    const isSent = () => cluster.events.some(({ event }) => event.kind === 'snapshotSent' && event.peer === 'r4');
    cluster.runUntil(isSent, { withinMs: 1000 });
    cluster.runFor(4);
    expect(cluster.replica('r4').status.commitIndex).toBe(0);
    cluster.kill('r4');
    cluster.replica('r4').start();
    cluster.runUntil(() => cluster.replica('r4').applied.count === 40, { withinMs: 2000 });
    cluster.runFor(50);

    expect(cluster.replica('r4').status).toMatchObject({ voters: ['r1', 'r2', 'r3'], learners: ['r4', 'r5'] });
  });
});
