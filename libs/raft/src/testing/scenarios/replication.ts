import { toReplicaId, toTerm } from '../../ids.js';
import { DrivenReplica, logOf } from '../driven-replica.js';
import { drivenLeader, leaderWithHeldDisk, electedLeader } from '../driven-roles.js';
import { expectThat, type Scenario } from './scenario.js';
import { appendConflict, appendRequest, appendSuccess, messageFrom } from '../messages.js';

/** Scenarios for which entries a follower may treat as committed, and which a leader may treat as acknowledged. */
export const replication: readonly Scenario[] = [
  {
    name: 'an append advances the commit index only as far as its own entries',
    run: () => {
      const a = new DrivenReplica({ log: [1, 1, 1] });
      a.append('b', { term: 2, prev: [1, 1], commit: 3 });
      expectThat(a.status.commitIndex === 1, "entries 2 and 3 may be a rival's");
    },
  },
  {
    name: 'a heartbeat advances the commit index only as far as the follower has acknowledged',
    run: () => {
      const a = drivenLeader();
      a.propose('x');
      a.confirmAppend('b');
      a.wait(100);
      a.tick();
      expectThat(a.latest('heartbeatRequest', 'c').commitIndex <= 1, 'c has not confirmed entry 2');
    },
  },
  {
    name: 'an idle leader checks that a restarted follower still has the entries that it acknowledged',
    run: () => {
      const a = drivenLeader();
      a.give({ kind: 'peerGone', peer: toReplicaId('b') });
      a.wait(100);
      a.tick();
      a.confirmHeartbeat('b');
      const { requestId, prevLogIndex } = a.latest('appendRequest', 'b');
      expectThat(prevLogIndex === 1, 'the leader probes the last entry that the follower acknowledged');
      a.receive('b', appendConflict({ requestId, term: a.status.term }, { index: 1 }));
      expectThat(
        a.latest('appendRequest', 'b').prevLogIndex === 0,
        'its disk was rolled back: it gets everything again',
      );
    },
  },
  {
    name: 'an append response from an earlier term does not count towards a commit',
    run: () => {
      const a = electedLeader({ log: [1, 1], term: 1 });
      a.receive('b', appendSuccess({ requestId: 999, term: 1 }, 3));
      expectThat(a.status.commitIndex === 0, 'the response of b refers to a different log');
    },
  },
  {
    name: 'figure 8: an entry of an older term is not committed by counting',
    run: () => {
      const a = electedLeader({ log: [1, 2], term: 3, raft: { maxBatchEntries: 1 } });
      for (let batches = 0; batches < 2 && a.status.lastLogIndex > 2; batches += 1) {
        const request = a.latest('appendRequest', 'b');
        if (request.prevLogIndex + request.entries.length > 2) break;
        a.confirmAppend('b');
      }
      a.receive('b', appendSuccess({ requestId: 999, term: a.status.term }, 2));
      expectThat(a.status.commitIndex === 0, 'entry 2 of term 2 is on a majority and can still be overwritten');
    },
  },
  {
    name: "the leader's own log counts when it is on disk",
    run: () => {
      const a = electedLeader({ voters: ['a', 'b', 'c', 'd', 'e'] });
      a.confirmAppend('b');
      expectThat(a.status.commitIndex === 0, 'two of five are no majority');
      const alone = leaderWithHeldDisk({ voters: ['a', 'b'] });
      const { term } = alone.status;
      alone.receive('b', appendSuccess({ requestId: 999, term }, 1));
      expectThat(alone.status.commitIndex === 0, "entry 1 is on b's disk alone");
    },
  },
  {
    name: 'a follower rejects entries if its log does not match at prevLogIndex',
    run: () => {
      const a = new DrivenReplica({ log: [1, 1] });
      const { conflict } = a.append('b', { term: 3, prev: [2, 2], entries: [3] });
      expectThat(conflict !== undefined && a.status.lastLogIndex === 2, "entry 2 of a is not the leader's");
    },
  },
  {
    name: 'a follower rejects an append from an earlier term',
    run: () => {
      const a = new DrivenReplica({ term: 5 });
      const { term, matchIndex } = a.append('b', { term: 4, prev: [0, 0], entries: [4] });
      expectThat(term === 5 && matchIndex === undefined && a.status.lastLogIndex === 0, 'term 4 is over');
    },
  },
  {
    name: 'a leader steps down when it receives a message with a later term',
    run: () => {
      for (const kind of ['appendResponse', 'heartbeatResponse', 'snapshotResponse'] as const) {
        const a = drivenLeader();
        const about = { requestId: 999, term: toTerm(9) };
        if (kind === 'appendResponse') a.receive('b', { kind, ...about, matchIndex: undefined, conflict: undefined });
        else if (kind === 'heartbeatResponse') a.receive('b', { kind, ...about });
        else a.receive('b', { kind, ...about, nextOffset: 0 });
        expectThat(a.status.term === 9 && a.status.role === 'follower', `a follows term 9 after a ${kind}`);
      }
    },
  },
  {
    name: 'a delayed older append does not truncate the log',
    run: () => {
      const a = new DrivenReplica({ log: [1] });
      a.append('b', { term: 1, prev: [1, 1], entries: [1, 1, 1] });
      a.append('b', { term: 1, prev: [1, 1], entries: [1] });
      expectThat(a.logTerms.length === 4, 'what was confirmed stays');
      expectThat(
        a.trace.every((event) => event.kind !== 'logTruncated'),
        'nothing was truncated, not even temporarily',
      );
    },
  },
  {
    name: 'the completed write of truncated entries does not make their replacements durable',
    run: () => {
      const a = new DrivenReplica({ instantDisk: false });
      const give = (from: string, term: number, terms: readonly number[]) =>
        a.give(messageFrom(from, appendRequest({ requestId: 500 + term, term }, logOf(terms))));
      give('b', 1, [1, 1, 1]);
      a.heartbeat('c', { term: 2 });
      give('c', 2, [2, 2, 2]);
      // Term 2 and the entries from b become durable. The entries from c are still pending.
      a.give({ kind: 'persisted', sequence: 2 });
      const { send } = give('c', 2, [2, 2]);
      expectThat(
        send.every(({ message }) => message.kind !== 'appendResponse'),
        'the entries of the first batches are gone, and those in their place are not on disk',
      );
    },
  },
  {
    name: 'a leader limits the batches in flight to a follower that does not respond',
    run: () => {
      const a = drivenLeader({ raft: { maxInflightBatches: 2 } });
      const before = a.messages('appendRequest', 'b').length;
      for (let text = 0; text < 20; text += 1) a.propose(`p${text}`);
      const sent = a.messages('appendRequest', 'b').length - before;
      expectThat(
        sent === 2,
        `two batches are in flight, and the other entries wait for the next one; ${sent} were sent`,
      );
    },
  },
  {
    name: 'a batch holds no more data than its limit',
    run: () => {
      const a = drivenLeader({ raft: { maxBatchBytes: 1024 } });
      a.give({
        kind: 'propose',
        proposals: Array.from({ length: 9 }, (_unused, offset) => ({ id: offset + 1, data: new Uint8Array(500) })),
      });
      for (const { entries } of a.messages('appendRequest', 'b').slice(-2))
        expectThat(entries.length === 2, `two entries of 500 bytes fit into 1024, not ${entries.length}`);
    },
  },
  {
    name: 'a follower reports a log conflict without waiting for its disk',
    run: () => {
      const a = new DrivenReplica({ log: [1], instantDisk: false });
      const append = (requestId: number, prev: number, terms: readonly number[]) =>
        a.give(messageFrom('b', appendRequest({ requestId, term: 1 }, logOf(terms, prev + 1), [prev, 1])));
      append(501, 1, [1, 1]);
      const { send } = append(502, 9, [1]);
      expectThat(
        send.some(({ message }) => message.kind === 'appendResponse' && message.conflict !== undefined),
        'a rejection acknowledges nothing, so it needs no write; the leader can search for the matching entry meanwhile',
      );
    },
  },
];
