import { describe, expect, it } from '@jest/globals';
import type { Member } from '../configuration.js';
import { toReplicaId, toTerm } from '../ids.js';
import { configurationEntry, DrivenReplica, type DrivenOptions } from '../testing/driven-replica.js';
import { SimulatedCluster } from '../testing/simulated-cluster.js';
import { drivenCandidate, electedLeader } from '../testing/driven-roles.js';

const learner = (id: string): Pick<Member, 'id' | 'kind'> => ({ id: toReplicaId(id), kind: 'learner' });
const voter = (id: string): Pick<Member, 'id'> => ({ id: toReplicaId(id) });
const group = (...learners: readonly string[]) =>
  configurationEntry({ index: 1, term: 1 }, [...['a', 'b', 'c'].map(voter), ...learners.map(learner)]);

/**
 * Returns replica a as the leader of term 2. The voters b and c and the learner d have acknowledged all its entries.
 */
function leader(options: DrivenOptions = {}): DrivenReplica {
  const a = electedLeader({ log: [group('d')], ...options });
  for (const peer of ['b', 'c', 'd']) a.confirmAppend(peer);
  return a;
}

function withLearner(seed: number, priorities?: readonly number[]): SimulatedCluster {
  const cluster = new SimulatedCluster({ seed, spares: 1, ...(priorities && { priorities }) });
  const { id } = cluster.elect();
  const member = toReplicaId(`r${cluster.replicas.length}`);
  cluster.changeMembership(id, { kind: 'addLearner', member, priority: 9, context: '' });
  cluster.runFor(50);
  return cluster;
}

describe('a learner', () => {
  it('receives the log and applies committed entries', () => {
    const cluster = withLearner(1);

    cluster.proposeMany('r1', 100);
    cluster.runFor(50);

    expect(cluster.replica('r4').applied.count).toBe(100);
    expect(cluster.replica('r4').status).toMatchObject({ role: 'learner', leader: 'r1' });
  });

  it('does not count towards the commit quorum', () => {
    const a = leader({ instantDisk: true });
    a.propose('x');

    a.confirmAppend('d');
    expect(a.status.commitIndex).toBe(2);

    a.confirmAppend('b');
    expect(a.status.commitIndex).toBe(3);
  });

  it('does not count towards the quorum that confirms reads', () => {
    const a = leader();
    a.give({ kind: 'readIndex', id: 1 });

    a.confirmHeartbeat('d');
    expect(a.reads).toEqual([]);

    a.confirmHeartbeat('b');
    expect(a.reads).toMatchObject([{ id: 1, index: 2 }]);
  });

  it('does not count towards the quorum in CheckQuorum', () => {
    const cluster = withLearner(2);
    cluster.network.partition(['r1', 'r4'], ['r2', 'r3']);

    cluster.runFor(1500);

    expect(cluster.replica('r1').status.role).not.toBe('leader');
    expect(cluster.leader?.id).toBe('r2');
  });

  it('delays neither commits nor reads of a single voter while it is down', () => {
    const cluster = withLearner(3, [1]);
    cluster.kill('r2');

    cluster.proposeMany('r1', 5);
    const read = cluster.read('r1');
    cluster.runFor(10);

    expect(cluster.committed.commands).toHaveLength(5);
    expect(cluster.readAnswers.get(read)).toBeDefined();
  });

  it.each([
    ['times out', (): void => undefined],
    [
      'is asked to start an election',
      (cluster: SimulatedCluster) => {
        cluster.give('r4', { kind: 'nominate', observedTerm: toTerm(1) });
      },
    ],
    [
      'receives a peerGone hint for the leader',
      (cluster: SimulatedCluster) => {
        cluster.give('r4', { kind: 'peerGone', peer: toReplicaId('r1') });
      },
    ],
    [
      'receives TimeoutNow',
      (cluster: SimulatedCluster) => {
        const message = { kind: 'timeoutNowRequest', requestId: 1, term: toTerm(1) } as const;
        cluster.give('r4', { kind: 'message', from: toReplicaId('r1'), message });
      },
    ],
  ])('does not campaign when it %s', (_name, provoke) => {
    const cluster = withLearner(4);
    for (const id of ['r1', 'r2', 'r3']) cluster.kill(id);
    cluster.runFor(1000);

    provoke(cluster);
    cluster.runFor(10_000);

    expect(cluster.replica('r4').status).toMatchObject({ role: 'learner', term: 1 });
  });

  it('is not chosen as the successor in a transfer or when the leader steps down', () => {
    const a = leader();

    a.give({ kind: 'transferLeadership', target: toReplicaId('d') });
    expect(a.trace.at(-1)).toMatchObject({ kind: 'transferAborted', why: 'it is not a voter of this group' });

    a.propose('x');
    a.confirmAppend('d');
    a.give({ kind: 'stepDown', reason: 'disk full' });
    expect(a.messages('timeoutNowRequest').length).toBe(1);
    expect(a.messages('timeoutNowRequest', 'd')).toEqual([]);
  });

  it('receives no RequestVote request, and its vote does not count', () => {
    const a = drivenCandidate({ log: [group('d')] });
    expect(a.status.role).toBe('candidate');
    expect([...a.messages('preVoteRequest', 'd'), ...a.messages('voteRequest', 'd')]).toEqual([]);

    const { requestId } = a.latest('voteRequest', 'b');
    a.receive('d', { kind: 'voteResponse', requestId, term: a.status.term, granted: true });

    expect(a.status.role).toBe('candidate');
  });

  /**
   * Replicas a, b and c promote the learner d to voter, but d has not received that entry yet. Then a dies. An election
   * now needs three of the four voters: b, c, and d, which still considers itself a learner.
   */
  it('grants its vote if a candidate treats it as a voter and requests it, but only once per term', () => {
    const d = new DrivenReplica({ voters: ['d', 'a', 'b', 'c'], joining: true, log: [group('d')] });

    expect(d.status.role).toBe('learner');
    expect(d.vote('b', { term: 2, last: [2, 1] })).toBe(true);
    expect(d.vote('c', { term: 2, last: [2, 1] })).toBe(false);
  });
});

describe('promoting a learner to voter', () => {
  const promoteD = { kind: 'promote', member: toReplicaId('d') } as const;

  it('succeeds for a learner that has caught up', () => {
    const a = leader();
    a.propose('x');
    for (const peer of ['b', 'd']) a.confirmAppend(peer);

    const { accepted } = a.changeMembership(promoteD);

    expect(accepted).toHaveLength(1);
    expect(a.status).toMatchObject({ voters: ['a', 'b', 'c', 'd'], learners: [] });
  });

  it('is rejected for a learner that has never responded', () => {
    const a = electedLeader({ log: [group('d')] });
    a.confirmAppend('b');

    expect(a.changeMembership(promoteD).rejected).toMatchObject([
      { reason: 'notCaughtUp', why: 'd is lagging or does not respond' },
    ]);
  });

  it('is rejected for a learner that has stopped responding', () => {
    const a = leader();
    a.wait(450);
    a.tick();
    for (const peer of ['b', 'c']) a.confirmHeartbeat(peer);
    a.wait(100);

    expect(a.changeMembership(promoteD).rejected).toMatchObject([{ reason: 'notCaughtUp' }]);
  });

  it('is rejected while a catch-up round takes longer than an election timeout', () => {
    const a = leader();
    a.propose('x');
    a.confirmAppend('b');

    for (let time = 0; time < 6; time += 1) {
      a.wait(100);
      a.give({ kind: 'tick' });
      for (const peer of ['b', 'd']) a.confirmHeartbeat(peer);
    }
    expect(a.changeMembership(promoteD).rejected).toMatchObject([{ reason: 'notCaughtUp' }]);

    // The first catch-up round of learner d took longer than an election timeout. Its next round completes immediately,
    // so d can be promoted.
    a.confirmAppend('d');
    a.give({ kind: 'tick' });
    expect(a.changeMembership(promoteD).accepted).toHaveLength(1);
  });

  it('succeeds under load for a learner that is thousands of entries behind', () => {
    const cluster = new SimulatedCluster({ seed: 5, spares: 1 });
    const { id } = cluster.elect();
    cluster.proposeMany(id, 5000);
    cluster.runFor(100);
    cluster.changeMembership(id, { kind: 'addLearner', member: toReplicaId('r4'), priority: 1, context: '' });

    const requests: number[] = [];
    for (let time = 0; time < 200 && cluster.leader?.status.voters.length !== 4; time += 1) {
      cluster.proposeMany(id, 50);
      cluster.runFor(5);
      requests.push(cluster.changeMembership(id, { kind: 'promote', member: toReplicaId('r4') }));
    }
    cluster.runFor(100);

    expect(cluster.refused.get(requests[0] ?? 0)?.reason).toMatch(/changePending|notCaughtUp/);
    expect(cluster.leader?.status).toMatchObject({ voters: ['r1', 'r2', 'r3', 'r4'], pendingChange: undefined });
  });

  it('can be reversed: a voter is demoted and promoted again', () => {
    const cluster = new SimulatedCluster({ seed: 6 });
    cluster.elect();
    cluster.runFor(20);

    cluster.changeMembership('r1', { kind: 'demote', member: toReplicaId('r3') });
    cluster.runFor(100);
    expect(cluster.replica('r3').status).toMatchObject({ role: 'learner', voters: ['r1', 'r2'], learners: ['r3'] });

    cluster.changeMembership('r1', { kind: 'promote', member: toReplicaId('r3') });
    cluster.runFor(100);
    expect(cluster.replica('r3').status).toMatchObject({ role: 'follower', voters: ['r1', 'r2', 'r3'] });
  });
});
