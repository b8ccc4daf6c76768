import { entriesText } from '../adapter/describe-paper-message.js';
import type { Group } from './group.js';
import { appendRequest, commits, elect, hasLogOf, isSuccess, replicate, requestFor } from './moves.js';
import type { Scenario } from './scenario.js';

/** Elects r1 with `leaderLog`, and gives r2 `followerLog`. Returns a function that sends r2 a part of r1's log. */
function leaderAndFollower(group: Group, leaderLog: readonly number[], followerLog: readonly number[]) {
  group.start(leaderLog, followerLog, leaderLog);
  elect(group, 'r1', 'r3');
  const template = appendRequest(group, 'r1', 'r2');
  return (after: number, through: number): boolean =>
    isSuccess(group.request(requestFor(group, template, after, through)));
}

const termsOf = (group: Group): string => entriesText(group.node('r2').log);

export const followers: readonly Scenario[] = [
  {
    name: 'entries-are-appended',
    promise: 'Log Matching',
    rule: 'A follower whose log has prevLogTerm at prevLogIndex appends the new entries after that index (figure 2).',
    run(group) {
      const send = leaderAndFollower(group, [1, 1, 2, 2], []);
      for (const [after, through] of [
        [0, 0],
        [0, 1],
        [1, 1],
        [1, 4],
      ] as const) {
        group.expect(
          send(after, through),
          `r2 rejects prevLogIndex ${after}, although its log ${termsOf(group)} matches there`,
        );
        group.expect(
          group.node('r2').log.length === through,
          `r2 should have ${through} entries now, but has ${termsOf(group)}`,
        );
      }
    },
  },
  {
    name: 'log-check',
    promise: 'Log Matching',
    rule: 'A follower rejects any AppendEntries, including a heartbeat, unless its log has prevLogTerm at prevLogIndex (§5.3).',
    run(group) {
      for (const log of [[1], [1, 1], [1, 1, 1]])
        for (const through of [3, 2]) {
          const send = leaderAndFollower(group, [1, 2, 2], log);
          group.expect(!send(2, through), `r2 accepts prevLogIndex 2 with prevLogTerm 2 on its log ${termsOf(group)}`);
          group.expect(
            group.node('r2').log.every(({ term }) => term === 1),
            'r2 rejects a request, but stores its entries',
          );
          group.expect(
            group.node('r2').log.length >= 1,
            'r2 deletes entry 1, which does not conflict with the request',
          );
        }
    },
  },
  {
    name: 'conflicts-are-replaced',
    promise: 'Log Matching',
    rule: 'If an entry conflicts with a new one, the follower deletes it and all that follow it (§5.3).',
    run(group) {
      for (const after of [2, 0]) {
        const send = leaderAndFollower(group, [1, 1, 3], [1, 1, 2, 2, 2]);
        send(after, 3);
        group.expect(
          termsOf(group) === '[terms 1 1 3]',
          `r2 had [terms 1 1 2 2 2] and received entry 3 of term 3, and now has ${termsOf(group)}`,
        );
      }
    },
  },
  {
    name: 'late-requests-delete-nothing',
    promise: 'Confirmed Entries Stay',
    rule: 'A repeated or late AppendEntries neither deletes nor duplicates entries that do not conflict (figure 2).',
    run(group) {
      const send = leaderAndFollower(group, [1, 1, 1], []);
      for (const [after, through] of [
        [0, 3],
        [0, 3],
        [0, 1],
        [1, 2],
        [1, 1],
        [0, 0],
      ] as const) {
        const isAccepted = send(after, through);
        group.expect(
          termsOf(group) === '[terms 1 1 1]',
          `r2 had confirmed 3 entries. After a request through entry ${through}, it has ${termsOf(group)}`,
        );
        group.expect(isAccepted, `r2 rejects prevLogIndex ${after}, although its log matches there`);
      }
    },
  },
  {
    name: 'match-index-is-what-was-checked',
    promise: 'Honest Match',
    rule: 'A successful reply has matchIndex = prevLogIndex + entries.length, because later entries may conflict (§5.3).',
    run(group) {
      group.start([1, 1, 3], [1, 1, 2, 2], [1, 1, 3]);
      elect(group, 'r1', 'r3');
      const reply = group.request(requestFor(group, appendRequest(group, 'r1', 'r2'), 1, 2));
      if (!isSuccess(reply)) return group.blocked('r2 rejects a request that matches its log');
      group.expect(
        reply.message.matchIndex === 2,
        `r2 replies with matchIndex ${reply.message.matchIndex} to a request that ends at entry 2`,
      );
    },
  },
  {
    name: 'follower-commits',
    promise: 'Follower Commit',
    rule: 'After a successful AppendEntries, commitIndex becomes min(leaderCommit, index of the last new entry) (figure 2).',
    run(group) {
      const send = leaderAndFollower(group, [1, 1, 3], [1, 1, 2, 2]);
      const last = group.propose('r1');
      replicate(group, 'r1', 'r3');
      if (!commits(group, 'r1', last)) return group.blocked('r1 does not commit an entry that two of three nodes have');
      const node = group.node('r2');
      send(last, last);
      group.expect(node.commitIndex === 0, `r2 rejects a request, but commits entry ${node.commitIndex}`);
      for (const [after, through] of [
        [1, 1],
        [1, 2],
        [2, last],
      ] as const) {
        send(after, through);
        commits(group, 'r2', through);
        group.expect(
          node.commitIndex === through,
          `r2 has commitIndex ${node.commitIndex} after a request that ends at entry ${through}, with leaderCommit ${last}`,
        );
      }
      group.expect(hasLogOf(group, 'r2', 'r1'), `r2 has the log ${termsOf(group)}, which is not the leader's`);
    },
  },
  {
    name: 'commit-index-never-falls',
    promise: 'Follower Commit',
    rule: 'A follower changes commitIndex only if leaderCommit is greater than it (figure 2).',
    run(group) {
      const send = leaderAndFollower(group, [1], [1]);
      const last = group.propose('r1');
      replicate(group, 'r1', 'r3');
      commits(group, 'r1', last);
      send(1, last);
      if (!commits(group, 'r2', last)) return group.blocked('r2 does not commit what its leader has committed');
      send(1, 1);
      const { commitIndex } = group.node('r2');
      group.expect(commitIndex === last, `a late request lowers the commitIndex of r2 from ${last} to ${commitIndex}`);
    },
  },
];
