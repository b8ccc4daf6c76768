import { toReplicaId, toTerm } from '../../ids.js';
import { DrivenReplica } from '../driven-replica.js';
import { SimulatedCluster } from '../simulated-cluster.js';
import { drivenLeader } from '../driven-roles.js';
import { expectThat, type Scenario } from './scenario.js';

/** Scenarios in which a replica must reject a vote, a pre-vote or a request to start an election (`nominate`). */
export const elections: readonly Scenario[] = [
  {
    name: 'a candidate whose log is longer but ends in an older term gets no vote',
    run: () => {
      const a = new DrivenReplica({ log: [1, 2], term: 2 });
      expectThat(a.vote('b', { term: 3, last: [9, 1] }) === false, 'a rejects a log that ends in term 1');
      expectThat(a.vote('c', { term: 3, last: [2, 2] }) === true, 'a votes for a log like its own');
    },
  },
  {
    name: 'a candidate with a shorter log gets no vote',
    run: () => {
      const a = new DrivenReplica({ log: [1, 1], term: 1 });
      expectThat(a.vote('b', { term: 2, last: [1, 1] }) === false, 'a rejects a log that lacks its last entry');
    },
  },
  {
    name: 'a delayed vote from before a restart does not count in the current term',
    run: () => {
      const a = new DrivenReplica({ term: 4 });
      a.tick();
      for (const peer of a.peers) if (a.status.role === 'preCandidate') a.answer(peer, 'preVote', true);
      const { requestId } = a.latest('voteRequest', 'b');
      a.receive('b', { kind: 'voteResponse', requestId, term: toTerm(4), granted: true });
      expectThat(a.status.role === 'candidate', 'a vote of term 4 does not count in term 5');
    },
  },
  {
    name: 'a candidate counts its own vote when it is on disk',
    run: () => {
      const a = new DrivenReplica({ voters: ['a'], instantDisk: false });
      a.tick();
      a.persistAll();
      const firstOfTerm = a.last?.persist?.sequence ?? 0;
      a.give({ kind: 'stepDown', reason: 'the test requests it' });
      a.tick();
      // The entry that replica `a` wrote as the leader of term 1 becomes durable, but its vote in term 2 does not yet.
      a.give({ kind: 'persisted', sequence: firstOfTerm });
      expectThat(a.status.role === 'candidate', 'a restart would forget term 2, and lead it again with other entries');
      a.persistAll();
      expectThat(a.status.role === 'leader', 'its own vote is a majority');
    },
  },
  {
    name: 'a follower grants no vote in a term that already has a leader',
    run: () => {
      const a = new DrivenReplica();
      a.heartbeat('b', { term: 1 });
      a.wait(5000);
      expectThat(a.vote('c', { term: 1, last: [0, 0] }) !== true, 'c gets no vote in the term that b leads');
    },
  },
  {
    name: 'a follower that is in contact with a leader rejects a vote request and keeps its term',
    run: () => {
      const a = new DrivenReplica();
      a.heartbeat('b', { term: 1 });
      a.wait(100);
      expectThat(a.vote('c', { term: 7, last: [9, 7] }) === false, 'a does not vote for c');
      expectThat(a.status.term === 1 && a.status.leader === 'b', 'a stays with b in term 1');
    },
  },
  {
    name: 'a follower that is in contact with a leader grants no pre-vote',
    run: () => {
      const a = new DrivenReplica();
      a.heartbeat('b', { term: 1 });
      a.wait(100);
      expectThat(
        a.preVote('c', { term: 2, last: [9, 1] }) === false,
        'a grants no pre-vote while it receives heartbeats from b',
      );
    },
  },
  {
    name: 'a partitioned replica does not increase its term',
    run: () => {
      const cluster = new SimulatedCluster({ seed: 11 });
      const leader = cluster.elect();
      const { term } = leader.status;
      cluster.network.partition(['r3'], ['r1', 'r2']);
      cluster.runFor(10_000);
      expectThat(cluster.replica('r3').status.term === term, 'r3 stays in the term it knows');
      cluster.network.heal();
      cluster.runFor(2000);
      expectThat(cluster.leader === leader && leader.status.term === term, 'the leader stays when r3 is reconnected');
    },
  },
  {
    name: 'a pre-vote needs a majority',
    run: () => {
      const a = new DrivenReplica({ voters: ['a', 'b', 'c', 'd', 'e'] });
      a.tick();
      a.answer('b', 'preVote', true);
      expectThat(a.status.role === 'preCandidate', 'two of five start no election');
    },
  },
  {
    name: 'a follower that is in contact with a leader ignores a nomination',
    run: () => {
      const a = new DrivenReplica();
      a.heartbeat('b', { term: 1 });
      a.wait(50);
      a.give({ kind: 'nominate', observedTerm: toTerm(1) });
      expectThat(a.status.leader === 'b' && a.status.role === 'follower', 'a still follows b');
      a.give({ kind: 'forgetLeader', observedTerm: toTerm(1) });
      expectThat(a.status.leader === 'b', 'a does not forget b');
    },
  },
  {
    name: 'a nomination from an earlier term is ignored',
    run: () => {
      const a = new DrivenReplica();
      a.heartbeat('b', { term: 5 });
      a.wait(450);
      a.give({ kind: 'nominate', observedTerm: toTerm(4) });
      expectThat(
        a.status.role === 'follower' && a.status.leader === 'b',
        'an observation from term 4 does not apply to term 5',
      );
    },
  },
  {
    name: 'a flood of nominations starts one campaign',
    run: () => {
      const a = new DrivenReplica();
      for (let times = 0; times < 50; times += 1) a.give({ kind: 'nominate', observedTerm: toTerm(0) });
      const campaigns = a.trace.filter((event) => event.kind === 'preVoteStarted').length;
      expectThat(campaigns === 1, `fifty nominations are one campaign, not ${campaigns}`);
    },
  },
  {
    name: 'a nominated replica still votes only once per term',
    run: () => {
      const a = new DrivenReplica();
      expectThat(a.vote('b', { term: 3, last: [0, 0] }) === true, 'a votes for b in term 3');
      a.give({ kind: 'nominate', observedTerm: toTerm(3) });
      expectThat(a.vote('c', { term: 3, last: [0, 0] }) !== true, 'a does not vote for c as well');
    },
  },
  {
    name: 'a leader without a quorum steps down',
    run: () => {
      const cluster = new SimulatedCluster({ seed: 12 });
      const old = cluster.elect();
      cluster.network.partition(
        [old.id],
        ['r1', 'r2', 'r3'].filter((id) => id !== old.id),
      );
      cluster.runFor(1500);
      expectThat(old.status.role !== 'leader', 'a leader that receives no responses steps down');
    },
  },
  {
    name: 'the target of a leadership transfer starts an election immediately',
    run: () => {
      const b = new DrivenReplica({ voters: ['b', 'a', 'c'] });
      b.heartbeat('a', { term: 1 });
      b.timeoutNow('a', 1);
      expectThat(b.status.role === 'candidate' && b.status.term === 2, 'b skips the pre-vote');
      const request = b.latest('voteRequest', 'c');
      expectThat(request.leadershipTransfer, 'its vote requests are marked as a leadership transfer');
    },
  },
  {
    name: 'a leader appends nothing during a leadership transfer',
    run: () => {
      const a = drivenLeader();
      a.give({ kind: 'transferLeadership', target: toReplicaId('c') });
      expectThat(a.propose('x').accepted.length === 0, 'the successor would lack a new entry');
    },
  },
  {
    name: 'a leader sends TimeoutNow only when the successor has the whole log',
    run: () => {
      const a = drivenLeader();
      a.propose('x');
      a.give({ kind: 'transferLeadership', target: toReplicaId('c') });
      expectThat(a.messages('timeoutNowRequest').length === 0, 'c lacks an entry and would lose');
      a.confirmAppend('c');
      expectThat(a.messages('timeoutNowRequest', 'c').length === 1, 'c may now start an election');
    },
  },
  {
    name: 'a leadership transfer that does not complete times out',
    run: () => {
      const a = drivenLeader();
      a.give({ kind: 'transferLeadership', target: toReplicaId('c') });
      while (a.status.transferringTo !== undefined && a.now < 5000) {
        a.tick();
        a.confirmHeartbeat('b');
      }
      expectThat(a.propose('x').accepted.length === 1, 'a accepts proposals again');
    },
  },
  {
    name: 'a candidate ignores the response to a pre-vote request from many rounds ago',
    run: () => {
      const a = new DrivenReplica();
      a.tick();
      const first = a.latest('preVoteRequest', 'b');
      for (let round = 0; round < 40; round += 1) a.tick();
      a.receive('b', { kind: 'preVoteResponse', requestId: first.requestId, term: a.status.term, granted: true });
      expectThat(a.status.role === 'preCandidate', 'the list of pending requests must be bounded');
    },
  },
  {
    name: 'a follower that adopts a later term still honours the lease of its previous leader',
    run: () => {
      const a = followerOfADeposedLeader();
      expectThat(a.status.term === 2 && a.status.leader === undefined, 'the later term is adopted');
      expectThat(a.preVote('c', { term: 3, last: [9, 2] }) === false, 'a pre-vote helps to end the lease of b');
      expectThat(a.vote('c', { term: 3, last: [9, 2] }) === false, 'a vote ends the lease of b');
      a.wait(500);
      expectThat(a.vote('c', { term: 3, last: [9, 2] }) === true, 'the lease of b is over');
    },
  },
  {
    name: 'a late pre-vote response starts no election after the replica has found a leader',
    run: () => {
      const a = followerOfADeposedLeader();
      const before = a.now;
      const campaigns = a.messages('preVoteRequest').length;
      while (a.messages('preVoteRequest').length === campaigns) a.tick();
      expectThat(a.now - before >= 500, `a campaigns ${a.now - before} ms after a message from b`);
    },
  },
  {
    name: 'a follower does not wait for the lease of a previous leader whose process has exited',
    run: () => {
      const a = followerOfADeposedLeader();
      a.give({ kind: 'peerGone', peer: toReplicaId('b') });
      expectThat(a.vote('c', { term: 3, last: [9, 2] }) === true, 'b can no longer rely on its lease');
    },
  },
  {
    name: 'granting a pre-vote does not reset the election timer',
    run: () => {
      const a = new DrivenReplica({ term: 1 });
      a.heartbeat('b', { term: 1 });
      a.wait(500);
      for (let requestCount = 0; requestCount < 20 && a.status.role === 'follower'; requestCount += 1) {
        expectThat(
          a.preVote('c', { term: 2, last: [0, 0] }) === true,
          `a grants pre-vote request ${requestCount} of c`,
        );
        a.wait(30);
        a.give({ kind: 'tick' });
      }
      expectThat(
        a.status.role === 'preCandidate',
        'a starts its own election when c repeats its request and never wins',
      );
    },
  },
  {
    name: 'a former leader can get the votes of followers that still consider it the leader',
    run: () => {
      const b = new DrivenReplica({ voters: ['b', 'a', 'c'] });
      b.heartbeat('a', { term: 1 });
      b.wait(500);
      expectThat(b.status.leader === 'a', 'b does not know that a has stepped down');
      expectThat(b.preVote('a', { term: 2, last: [0, 0] }) === true, 'b grants a the pre-vote');
      expectThat(b.vote('a', { term: 2, last: [0, 0] }) === true, 'b votes for a');
    },
  },
  {
    name: 'a replica votes for a candidate with a lower priority',
    run: () => {
      const a = new DrivenReplica({ priorities: [3, 2, 0], term: 1 });
      expectThat(a.preVote('c', { term: 2, last: [0, 0] }) === true, 'c may be the only one who can win');
      expectThat(a.vote('c', { term: 2, last: [0, 0] }) === true, 'a votes for c although its own priority is higher');
    },
  },
];

/**
 * Returns a replica that started a pre-vote, then received a heartbeat from b, the leader of term 1, and finally
 * learned of term 2 from c's late pre-vote response.
 */
function followerOfADeposedLeader(): DrivenReplica {
  const a = new DrivenReplica({ term: 1 });
  a.tick();
  const requestCount = a.latest('preVoteRequest', 'c');
  a.heartbeat('b', { term: 1 });
  a.receive('c', { kind: 'preVoteResponse', requestId: requestCount.requestId, term: toTerm(2), granted: false });
  return a;
}
