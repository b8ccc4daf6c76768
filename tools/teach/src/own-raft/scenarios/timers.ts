import type { Group } from './group.js';
import { electionTimeoutMs } from './machine.js';
import { appendRequest, campaign, elect, electionStartMsMax, isGrant, requestFor, voteRequest } from './moves.js';
import type { Scenario } from './scenario.js';

const intervalMs = electionTimeoutMs / 3;

/** Calls `disturb` three times per election timeout, and returns whether the node still starts an election. */
function timesOutDespite(group: Group, id: string, disturb: () => void): boolean {
  const node = group.node(id);
  for (let spentMs = 0; spentMs < electionStartMsMax; spentMs += intervalMs) {
    disturb();
    const term = node.currentTerm;
    if (group.tickUntil(id, intervalMs, () => node.currentTerm > term)) return true;
  }
  return false;
}

export const timers: readonly Scenario[] = [
  {
    name: 'timeouts-are-random',
    promise: 'Random Timeouts',
    rule: 'A node picks a new random timeout, of one to two times electionTimeoutMs, whenever it starts an election (§5.2).',
    run(group) {
      group.startEmpty(3);
      campaign(group, 'r1');
      const intervals = Array.from({ length: 12 }, () => {
        const before = group.elapsedMs;
        campaign(group, 'r1');
        return group.elapsedMs - before;
      });
      const [shortest, longest] = [Math.min(...intervals), Math.max(...intervals)];
      const found = `r1 starts its elections ${intervals.join(', ')} ms apart`;
      group.expect(shortest >= electionTimeoutMs / 2, `${found}, so it gives no election time to finish`);
      group.expect(longest - shortest > 20, `${found}, so nodes that split a vote once would do so again and again`);
    },
  },
  {
    name: 'leader-resets-timer',
    promise: 'Timer Resets',
    rule: "AppendEntries from the current leader resets the election timer, even if the follower's log does not match (§5.2).",
    run(group) {
      for (const log of [[1], []]) {
        group.start([1], log, [1]);
        elect(group, 'r1', 'r3');
        const heartbeat = requestFor(group, appendRequest(group, 'r1', 'r2'), 1, 1);
        group.expect(
          !timesOutDespite(group, 'r2', () => group.deliver(heartbeat)),
          `r2 starts an election although the leader sends AppendEntries every ${intervalMs} ms${log.length === 0 ? ', which r2 rejects because its log is behind' : ''}`,
        );
      }
    },
  },
  {
    name: 'vote-resets-timer',
    promise: 'Timer Resets',
    rule: 'Granting a vote resets the election timer (figure 2).',
    run(group) {
      group.startEmpty(3);
      const grant = (): void => {
        campaign(group, 'r1');
        if (!isGrant(group.request(voteRequest(group, 'r1', 'r2')))) group.blocked('r2 does not vote for r1');
      };
      group.expect(
        !timesOutDespite(group, 'r2', grant),
        `r2 starts an election although it grants a vote every ${intervalMs} ms`,
      );
    },
  },
  {
    name: 'stale-messages-leave-timer',
    promise: 'Timer Resets',
    rule: 'Only AppendEntries from the current leader, granting a vote and starting an election reset the timer (figure 2).',
    run(group) {
      for (const kind of ['AppendEntries', 'RequestVote']) {
        group.startEmpty(5);
        elect(group, 'r1', 'r4', 'r5');
        const stale = kind === 'RequestVote' ? voteRequest(group, 'r1', 'r2') : appendRequest(group, 'r1', 'r2');
        elect(group, 'r3', 'r2', 'r4');
        group.expect(
          timesOutDespite(group, 'r2', () => group.deliver(stale)),
          `r2 never starts an election, because ${kind} of an earlier term resets its timer`,
        );
      }
    },
  },
];

/** This scenario depends on the election restriction, so it runs after the scenarios that test that rule. */
export const deniedVoteLeavesTimer: Scenario = {
  name: 'denied-vote-leaves-timer',
  promise: 'Timer Resets',
  rule: 'A RequestVote that a follower denies does not reset its timer, even if it has a higher term (figure 2).',
  run(group) {
    group.start([], [1], []);
    const deny = (): void => {
      campaign(group, 'r1');
      if (isGrant(group.request(voteRequest(group, 'r1', 'r2')))) group.blocked('r2 votes for r1, whose log is behind');
    };
    group.expect(
      timesOutDespite(group, 'r2', deny),
      'r2 alone has the log to win, but never starts an election: each RequestVote that it denies resets its timer',
    );
  },
};
