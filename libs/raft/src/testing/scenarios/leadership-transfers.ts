import { toReplicaId } from '../../ids.js';
import { handOverDue, progressOf } from '../../raft.js';
import { DrivenReplica, type DrivenOptions } from '../driven-replica.js';
import { drivenLeader, leaderWithHeldDisk, electedLeader } from '../driven-roles.js';
import { expectThat, type Scenario } from './scenario.js';

const stableMs = 1000;
/** The options with which `@quorumkit/leader` configures the core. */
const settings = { driverHandsOver: true, slowFsyncMs: 500, priorityTakeoverStableMs: stableMs };

/** Returns replica a as the leader. By default, only b has a higher priority. */
function leader(options: DrivenOptions = {}): DrivenReplica {
  return drivenLeader({ priorities: [2, 3, 1], ...options, raft: { ...settings, ...options.raft } });
}

/** Returns replica a as the leader, with the highest priority. Its batches become durable only through `persistAll`. */
function leaderWithSlowDisk(): DrivenReplica {
  const a = leaderWithHeldDisk({ raft: settings });
  for (const peer of a.peers) a.confirmAppend(peer);
  return a;
}

/** Advances the time by `durationMs`, during which the peers in `responding` respond to each heartbeat. */
function pass(a: DrivenReplica, durationMs: number, responding: readonly string[] = a.peers): void {
  for (let passedMs = 0; passedMs < durationMs; passedMs += 100) {
    a.wait(100);
    a.give({ kind: 'tick' });
    for (const peer of responding) respond(a, peer);
  }
}

/**
 * Responds to the latest heartbeat, and to the empty AppendEntries request with which a leader checks that a follower
 * still has its acknowledged entries.
 */
function respond(a: DrivenReplica, peer: string): void {
  a.confirmHeartbeat(peer);
  const { entries, prevLogIndex } = a.latest('appendRequest', peer);
  const progress = progressOf(a.raft).find((each) => each.peer === peer);
  if (entries.length === 0 && prevLogIndex === progress?.matchIndex) a.confirmAppend(peer);
}

/** Proposes one entry, which c acknowledges immediately and b acknowledges after `tookMs`. */
function write(a: DrivenReplica, tookMs: number): void {
  a.propose('x');
  a.confirmAppend('c');
  pass(a, tookMs);
  a.confirmAppend('b');
}

/** Starts a leadership transfer that b ignores, and waits until the leader aborts it. */
function failTransfer(a: DrivenReplica, reason: 'priority' | 'slowDisk' = 'priority'): void {
  const giveUpAt = a.now + 2000;
  a.give({ kind: 'transferLeadership', target: toReplicaId('b'), reason });
  while (a.status.transferringTo !== undefined && a.now < giveUpAt) pass(a, 100);
}

function expectDue(a: DrivenReplica, expected: string, driver?: { readonly isFit: boolean }): void {
  const due = handOverDue(a.raft, driver);
  const found = due === undefined ? 'nothing' : `${due.reason}: ${due.successors.join(', ')}`;
  expectThat(a.status.role === 'leader' && found === expected, `${expected} is due at ${a.now}, not ${found}`);
}

function expectTakeoverAfter(a: DrivenReplica, durationMs: number): void {
  pass(a, durationMs - 100);
  expectDue(a, 'nothing');
  pass(a, 200);
  expectDue(a, 'priority: b');
}

/** Scenarios in which the Raft core only recommends a leadership transfer (`handOverDue`), and its host starts it. */
export const leadershipTransfers: readonly Scenario[] = [
  {
    name: 'the core recommends a higher-priority follower after the stable period, and leaves the transfer to the driver',
    run: () => {
      const a = leader();
      expectTakeoverAfter(a, stableMs);
      expectThat(a.propose('x').accepted.length === 1, 'the driver can finish its work');
    },
  },
  {
    name: 'the core recommends the follower with the highest priority',
    run: () => {
      const a = leader({ priorities: [1, 2, 3] });
      pass(a, 2 * stableMs);
      expectDue(a, 'priority: c');
    },
  },
  {
    name: 'the core recommends no follower of lower or equal priority, and none if priority takeover is off',
    run: () => {
      for (const a of [leader({ priorities: [2, 2, 1] }), leader({ raft: { priorityTakeoverStableMs: 0 } })]) {
        pass(a, 3 * stableMs);
        expectDue(a, 'nothing');
      }
    },
  },
  {
    name: 'the core does not recommend a follower that has never responded',
    run: () => {
      const a = electedLeader({ priorities: [2, 3, 1], raft: settings });
      a.confirmAppend('c');
      pass(a, 3 * stableMs, ['c']);
      expectDue(a, 'nothing');
    },
  },
  {
    name: 'the core does not recommend a follower that is receiving a snapshot',
    run: () => {
      const a = leader({ raft: { trailingEntries: 0, maxInflightBatches: 1 } });
      for (const command of ['x', 'y', 'z']) {
        a.propose(command);
        a.confirmAppend('c');
      }
      a.give({ kind: 'snapshotTaken', index: a.status.commitIndex, data: new Uint8Array(1) });
      a.confirmAppend('b');
      pass(a, 3 * stableMs);
      expectThat(a.messages('snapshotRequest', 'b').length > 0, 'b needs the snapshot');
      expectDue(a, 'nothing');
    },
  },
  {
    name: 'the core does not recommend a follower that stops responding, and restarts its stable period',
    run: () => {
      const a = leader();
      pass(a, 3 * stableMs, ['c']);
      expectDue(a, 'nothing');
      pass(a, 100);
      expectTakeoverAfter(a, stableMs);
    },
  },
  {
    name: 'the core does not recommend a follower that lacks committed entries or has an overdue write',
    run: () => {
      const [lagging, overdue] = [leader(), leader()];
      for (const a of [lagging, overdue]) {
        pass(a, 2 * stableMs);
        a.propose('x');
      }
      lagging.confirmAppend('c');
      expectDue(lagging, 'nothing');
      pass(overdue, 400);
      expectDue(overdue, 'nothing');
    },
  },
  {
    name: 'the core does not recommend a follower on which every second write is slow',
    run: () => {
      const a = leader();
      for (let round = 0; round < 10; round += 1) {
        write(a, round % 2 === 0 ? 300 : 0);
        pass(a, 100);
        expectDue(a, 'nothing');
      }
    },
  },
  {
    name: 'one slow write does not disqualify a follower in an idle group',
    run: () => {
      const a = leader();
      write(a, 900);
      expectTakeoverAfter(a, stableMs);
    },
  },
  {
    name: 'the interval between failed priority transfers grows to at most 32 stable periods',
    run: () => {
      const a = leader();
      for (const periods of [2, 4, 8, 16, 32, 32]) {
        failTransfer(a);
        expectTakeoverAfter(a, periods * stableMs);
      }
    },
  },
  {
    name: 'a failed transfer that had another reason does not delay a priority transfer',
    run: () => {
      const a = leader();
      failTransfer(a, 'slowDisk');
      expectTakeoverAfter(a, stableMs);
    },
  },
  {
    name: 'a priority transfer that the driver postpones is recommended again after the stable period',
    run: () => {
      const a = leader();
      pass(a, 2 * stableMs);
      a.give({ kind: 'postponeTakeover' });
      expectTakeoverAfter(a, stableMs);
    },
  },
  {
    name: 'for an unfit leader, the core recommends the followers with fast disks, ordered by priority',
    run: () => {
      const a = leader({ priorities: [3, 1, 2] });
      expectDue(a, 'unfit: c, b', { isFit: false });
      write(a, 300);
      expectDue(a, 'unfit: c', { isFit: false });
    },
  },
  {
    name: 'the core recommends a transfer when one disk write of the leader stalls',
    run: () => {
      const a = leaderWithSlowDisk();
      write(a, 0);
      pass(a, 1900);
      expectDue(a, 'nothing');
      pass(a, 200);
      expectDue(a, 'slowDisk: b, c');
    },
  },
  {
    name: 'the core recommends a transfer after eight slow disk writes of the leader, and not before',
    run: () => {
      const a = leaderWithSlowDisk();
      for (let batch = 0; batch < 8; batch += 1) {
        expectDue(a, 'nothing');
        write(a, 0);
        pass(a, 600);
        a.persistAll();
      }
      expectDue(a, 'slowDisk: b, c');
    },
  },
];
