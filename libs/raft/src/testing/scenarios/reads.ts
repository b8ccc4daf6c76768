import { toReplicaId, toTerm } from '../../ids.js';
import { drivenLeader, electedLeader } from '../driven-roles.js';
import { expectThat, type Scenario } from './scenario.js';

/** Scenarios for when a read may be served and how long a lease lasts (dissertation §6.4). */
export const reads: readonly Scenario[] = [
  {
    name: 'a read waits for a quorum',
    run: () => {
      const a = drivenLeader();
      a.give({ kind: 'readIndex', id: 1 });
      a.give({ kind: 'tick' });
      expectThat(a.reads.length === 0, 'no follower has confirmed yet that a is still the leader');
      a.confirmHeartbeat('b');
      expectThat(a.reads.length === 1, 'one of two others is a quorum');
    },
  },
  {
    name: 'a response to a request that predates a read does not confirm the read',
    run: () => {
      const a = drivenLeader();
      a.wait(100);
      a.tick();
      const before = a.latest('heartbeatRequest', 'b');
      a.give({ kind: 'readIndex', id: 1 });
      a.receive('b', { kind: 'heartbeatResponse', requestId: before.requestId, term: before.term });
      expectThat(a.reads.length === 0, 'b may have found another leader since');
    },
  },
  {
    name: 'a new leader serves no read before its first entry is committed',
    run: () => {
      const a = electedLeader({ log: [1, 1] });
      a.give({ kind: 'readIndex', id: 1 });
      a.wait(100);
      a.tick();
      a.confirmHeartbeat('b');
      expectThat(a.reads.length === 0, 'it cannot know what its predecessor had committed');
    },
  },
  {
    name: 'a leader that steps down rejects its pending reads',
    run: () => {
      const a = drivenLeader();
      a.give({ kind: 'readIndex', id: 7 });
      a.heartbeat('b', { term: 9 });
      expectThat(
        a.reads.length === 1 && a.reads[0]?.index === undefined,
        'the read is rejected, so that the client retries on the new leader',
      );
    },
  },
  {
    name: 'a lease begins when the confirmed request was sent',
    run: () => {
      const a = drivenLeader({ raft: { electionTimeoutMinMs: 500 } });
      a.wait(100);
      a.tick();
      const sentAt = a.now;
      a.wait(300);
      a.confirmHeartbeat('b');
      a.confirmHeartbeat('c');
      expectThat(a.status.leaseUntil <= sentAt + 500, 'the lease counts from the request, not from the response');
      expectThat(a.status.term === toTerm(1), 'a is still the leader');
    },
  },
  {
    name: 'a lease ends when leadership is handed over',
    run: () => {
      const a = drivenLeader();
      expectThat(a.status.leaseUntil > a.now, 'b and c have confirmed a');
      a.give({ kind: 'transferLeadership', target: toReplicaId('c') });
      expectThat(a.status.leaseUntil <= a.now, 'the followers may vote for c before the lease of a ends');
    },
  },
];
