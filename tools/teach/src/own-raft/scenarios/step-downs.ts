import type { RequestVote } from '../starter/raft-node.js';
import type { Group, Sent } from './group.js';
import { electionTimeoutMs, tickMs } from './machine.js';
import { appendRequest, campaign, elect, isGrant, requestVote, voteRequest } from './moves.js';
import type { Scenario } from './scenario.js';

/** How long a node is partitioned at most. A leader without check-quorum never steps down, which is also correct. */
const partitionMs = 20 * electionTimeoutMs;

/**
 * Expects that the receiver of `rival` still has its vote of that term, on disk and in memory. The vote was for the
 * receiver itself or for r1.
 */
function expectVoteRetained(group: Group, rival: Sent<RequestVote>, event: string): void {
  const { from, to, message } = rival;
  const machine = group.machine(to);
  const hasLeftTerm = (): boolean => machine.node.currentTerm > message.term;
  // With a no-op in its log, the voter would deny the original request whether or not it remembers its vote.
  const { log } = machine.node;
  const upToDate = { lastLogIndex: log.length, lastLogTerm: log.at(-1)?.term ?? 0 };
  // A node may ignore candidates for one election timeout after it last had a leader (dissertation §4.2.3).
  for (const atMs of [machine.now, machine.now + electionTimeoutMs + tickMs]) {
    group.tickUntil(to, atMs - machine.now, hasLeftTerm);
    const votedFor = machine.savedVotes.get(message.term);
    group.expect(
      votedFor === to || votedFor === 'r1',
      `${to} erases its vote of term ${message.term} after it ${event}: it saves votedFor ${JSON.stringify(votedFor)} in the same term`,
    );
    if (hasLeftTerm()) return;
    group.note(`The scenario sends ${to} a RequestVote from ${from} that passes the log check.`);
    group.expect(
      !isGrant(group.request(group.variant(rival, upToDate))),
      `${to} erases its vote of term ${message.term} after it ${event}: it votes a second time in that term, for ${from}`,
    );
  }
}

/** Advances the clock of r1, which receives nothing, until its role or term changes. */
function partition(group: Group): void {
  const node = group.node('r1');
  const { role, currentTerm } = node;
  group.note('r1 receives no replies from now on.');
  group.tickUntil('r1', partitionMs, () => node.role !== role || node.currentTerm !== currentTerm);
}

export const stepDowns: readonly Scenario[] = [
  {
    name: 'vote-outlasts-the-election',
    promise: 'One Vote a Term',
    rule: 'A node resets votedFor only when its term rises, not when it hears from the leader or steps down (figure 2).',
    run(group) {
      // The voters accept the first AppendEntries of a leader with an empty log, and reject that of the other.
      for (const log of [[], [1]]) {
        group.start(log, [], log, [], []);
        for (const id of ['r2', 'r3']) campaign(group, id);
        elect(group, 'r1', 'r4', 'r5');
        for (const voter of ['r4', 'r2']) {
          const event = `receives the leader's AppendEntries as a ${group.node(voter).role}`;
          group.request(appendRequest(group, 'r1', voter));
          expectVoteRetained(group, voteRequest(group, 'r3', voter), event);
        }
      }
    },
  },
  {
    name: 'vote-outlasts-stepping-down',
    promise: 'One Vote a Term',
    rule: 'A leader or candidate that steps down within its term keeps votedFor. Only a higher term resets it (figure 2).',
    run(group) {
      group.startEmpty(3);
      campaign(group, 'r2');
      elect(group, 'r1', 'r3');
      const reply = group.request(appendRequest(group, 'r1', 'r3'));
      if (reply !== undefined) group.deliver(reply);
      partition(group);
      expectVoteRetained(group, voteRequest(group, 'r2', 'r1'), 'loses contact with a quorum as the leader');

      group.startEmpty(3);
      for (const id of group.ids) campaign(group, id);
      for (const denial of ['r2', 'r3'].map((voter) => requestVote(group, 'r1', voter)))
        if (denial !== undefined) group.deliver(denial);
      expectVoteRetained(group, voteRequest(group, 'r2', 'r1'), 'is denied by a majority as a candidate');

      group.startEmpty(3);
      for (const id of ['r1', 'r2']) campaign(group, id);
      partition(group);
      expectVoteRetained(group, voteRequest(group, 'r2', 'r1'), 'times out as a candidate');
    },
  },
];
