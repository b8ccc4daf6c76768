import type { Group, Sent } from './group.js';
import { heartbeatMs } from './machine.js';
import {
  appendRequest,
  commits,
  confirmation,
  elect,
  hasLogOf,
  isSuccess,
  replicate,
  requestFor,
  tryToCatchUp,
} from './moves.js';
import { rejectionLeavesMatchIndex } from './rejection-hints.js';
import type { Scenario } from './scenario.js';

function expectUncommitted(group: Group, index: number, holders: string): void {
  const { length } = group.ids;
  group.expect(
    !commits(group, 'r1', index),
    `r1 commits entry ${index}, which only ${holders} of the ${length} nodes have`,
  );
}

function expectCaughtUp(group: Group, follower: string, circumstance = ''): void {
  const reply = tryToCatchUp(group, 'r1', follower);
  if (reply !== undefined) group.deliver(reply);
  const pair = ['r1', follower].map((id) => [id, group.node(id)] as const);
  group.expect(
    reply !== undefined && hasLogOf(group, follower, 'r1'),
    [`${follower} does not get the log of the leader r1${circumstance}`, ...group.progress.explain(pair)].join('\n'),
  );
}

/** Lets a minute pass in which r1 hears only from r2, and then one in which it hears nothing. It may step down. */
function expectUncommittedInSilence(group: Group, index: number, reply: Sent): void {
  const node = group.node('r1');
  for (const heard of [[reply], []]) {
    group.note(`For a minute, the messages of r1 are lost, and it hears from ${heard[0]?.from ?? 'no node'}.`);
    for (let second = 1; second <= 60 && node.role === 'leader'; second++) {
      if (second % 10 === 0) group.propose('r1');
      for (const sent of heard) group.deliver(sent);
      group.tickUntil('r1', 1000, () => node.commitIndex >= index);
      group.takeAll('r1');
      group.expect(
        node.commitIndex < index,
        `r1 commits entry ${index}, which only r1 and r2 of the ${group.ids.length} nodes have. A silent node still counts`,
      );
    }
  }
}

/** Allows a few more requests with entries, which the leader may have prepared before the last confirmation. */
function expectNoResending(group: Group, follower: string): void {
  for (let exchange = 0; exchange < 10; exchange++) {
    const request = appendRequest(group, 'r1', follower);
    if (request.message.entries.length === 0) return;
    const reply = group.request(request);
    if (reply !== undefined) group.deliver(reply);
  }
  group.fail(`r1 keeps sending entries that ${follower} has confirmed, so it does not raise nextIndex past them`);
}

/**
 * Makes r1 leader twice. In its first term, r2 acknowledges entries that leader r3 later overwrites on r1. In its
 * second, r1 reuses that index and replicates to r4 only, so the entry must not commit. Returns the entry's index.
 */
function leadTwice(group: Group, confirmed: 'in time' | 'late'): number {
  group.startEmpty(5);
  elect(group, 'r1', 'r4', 'r5');
  const old = Math.max(...[1, 2, 3, 4, 5].map(() => group.propose('r1')));
  const reply = confirmation(group, 'r1', 'r2');
  if (confirmed === 'in time') group.deliver(reply);
  elect(group, 'r3', 'r4', 'r5');
  group.propose('r3');
  replicate(group, 'r3', 'r1', 'r4');
  elect(group, 'r1', 'r4', 'r5');
  let index = group.propose('r1');
  while (index < old) index = group.propose('r1');
  if (confirmed === 'late') group.deliver(reply);
  replicate(group, 'r1', 'r4');
  return index;
}

export const leaders: readonly Scenario[] = [
  {
    name: 'lost-entries-are-resent',
    promise: 'Followers Catch Up',
    rule: 'A leader resends the entries that a follower has not confirmed, for example with each heartbeat, even if no new command arrives (§5.3, §5.5).',
    run(group) {
      for (const reached of [[], ['r3']]) {
        group.startEmpty(3);
        elect(group, 'r1', 'r2');
        // First replicate without message loss, so that broken replication is not reported as a failure to resend.
        group.propose('r1');
        replicate(group, 'r1', 'r2');
        const index = group.propose('r1');
        replicate(group, 'r1', ...reached);
        group.tickUntil('r1', 3 * heartbeatMs);
        group.takeAll('r1');
        group.note('The messages from r1 to r2 were lost. From now on, they arrive.');
        expectCaughtUp(group, 'r2', `: the AppendEntries with entry ${index} was lost, and no later one delivers it`);
      }
    },
  },
  {
    name: 'commands-are-replicated',
    promise: 'Followers Catch Up',
    rule: 'A leader sends each follower the entries from its nextIndex on, and raises nextIndex after a success (figure 2).',
    run(group) {
      group.start([1], [1], [1]);
      elect(group, 'r1', 'r2');
      for (const count of [1, 3, 100]) {
        for (let command = 0; command < count; command++) group.propose('r1');
        for (const follower of ['r2', 'r3']) expectCaughtUp(group, follower);
      }
      expectNoResending(group, 'r2');
    },
  },
  {
    name: 'commit-needs-a-majority',
    promise: 'Durable Majority',
    rule: 'A leader commits an entry only when more than half of all nodes have it, and counts each node once (§5.3).',
    run(group) {
      for (const size of [5, 4]) {
        group.startEmpty(size);
        elect(group, 'r1', 'r2', 'r3');
        const index = group.propose('r1');
        group.expect(!commits(group, 'r1', index), `r1 commits entry ${index}, which no other node has`);
        const reply = confirmation(group, 'r1', 'r2');
        for (const _copy of [1, 2]) group.deliver(reply);
        expectUncommitted(group, index, 'r1 and r2');
        expectUncommittedInSilence(group, index, reply);
      }
    },
  },
  {
    name: 'majority-commits',
    promise: 'Commits Advance',
    rule: 'A leader commits an entry of its term, with all before it, once a majority including itself has it (§5.3).',
    run(group) {
      for (const size of [3, 5, 2, 1]) {
        group.start(...Array.from({ length: size }, () => [1, 1]));
        const others = group.ids.slice(1, Math.floor(size / 2) + 1);
        elect(group, 'r1', ...others);
        const index = group.propose('r1');
        replicate(group, 'r1', ...others);
        group.expect(
          commits(group, 'r1', index),
          `${others.length + 1} of ${size} nodes have entry ${index}, but r1 does not commit it`,
        );
        for (const follower of others) {
          group.take('r1', follower, 'AppendEntries', 0);
          const { leaderCommit } = appendRequest(group, 'r1', follower).message;
          group.expect(
            leaderCommit === index,
            `r1 has committed entry ${index}, but sends leaderCommit ${leaderCommit}`,
          );
        }
      }
    },
  },
  {
    name: 'reply-confirms-its-own-request',
    promise: 'Durable Majority',
    rule: 'A leader sets matchIndex from the reply, not from its own log or nextIndex, which may have grown since (§5.3).',
    run(group) {
      group.startEmpty(3);
      elect(group, 'r1', 'r2');
      const first = group.propose('r1');
      const reply = confirmation(group, 'r1', 'r2');
      const second = group.propose('r1');
      appendRequest(group, 'r1', 'r2');
      for (const _copy of [1, 2]) group.deliver(reply);
      group.expect(
        !commits(group, 'r1', second),
        `r2 has confirmed entry ${first}, and r1 commits entry ${second}, which no other node has`,
      );
      group.expect(
        commits(group, 'r1', first),
        `r2 has confirmed entry ${first}, but r1 does not commit it while entry ${second} is pending`,
      );
    },
  },
  rejectionLeavesMatchIndex,
  {
    name: 'divergent-logs-are-repaired',
    promise: 'Followers Catch Up',
    rule: "After a rejection, a leader lowers nextIndex and retries until the follower's log equals its own (§5.3, figure 7).",
    run(group) {
      const log = [1, 1, 1, 4, 4, 5, 5, 6, 6, 6];
      for (const other of [
        [],
        log.slice(0, 9),
        log.slice(0, 4),
        [...log, 6],
        [...log, 7, 7],
        [1, 1, 1, 4, 4, 4, 4],
        [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
        [2, 2],
      ]) {
        group.start(log, other, log);
        elect(group, 'r1', 'r3');
        const index = group.propose('r1');
        replicate(group, 'r1', 'r3');
        expectCaughtUp(group, 'r2');
        group.expect(group.node('r1').log.length === index, 'the leader r1 has changed its own log');
      }
    },
  },
  {
    name: 'rejections-are-harmless',
    promise: 'Followers Catch Up',
    rule: 'A rejection confirms nothing, and repeated or late ones never move nextIndex below 1 (figure 2).',
    run(group) {
      group.start([1, 1], [], [1, 1]);
      elect(group, 'r1', 'r3');
      const index = group.propose('r1');
      const rejection = group.request(appendRequest(group, 'r1', 'r2'));
      if (rejection !== undefined && !isSuccess(rejection)) {
        for (let copy = 0; copy < 8; copy++) group.deliver(rejection);
        group.expect(!commits(group, 'r1', index), `r1 commits entry ${index} although r2 has only sent rejections`);
      }
      expectCaughtUp(group, 'r2');
      if (rejection !== undefined) group.deliver(rejection);
      group.propose('r1');
      expectCaughtUp(group, 'r2');
    },
  },
  {
    name: 'figure-8',
    promise: 'Commit Rule',
    rule: 'A leader never commits an entry of an earlier term by counting its copies (§5.4.2, figure 8).',
    run(group) {
      group.start([1, 2], [1, 2], [1], [1], [1, 3]);
      elect(group, 'r1', 'r2', 'r3');
      for (const follower of ['r2', 'r3']) {
        const request = appendRequest(group, 'r1', follower);
        const reply = group.request(requestFor(group, request, Math.min(request.message.prevLogIndex, 1), 2));
        if (!isSuccess(reply)) return group.blocked(`${follower} rejects a request that matches its log`);
        group.deliver(reply);
      }
      group.expect(
        !commits(group, 'r1', 2),
        'r1 leads term 4 and commits entry 2 of term 2. r5 can still be elected and overwrite it',
      );
    },
  },
  {
    name: 'match-index-starts-at-zero',
    promise: 'Durable Majority',
    rule: 'A new leader sets every matchIndex to 0, even if it has led before (figure 2).',
    run(group) {
      const index = leadTwice(group, 'in time');
      group.expect(
        !commits(group, 'r1', index),
        `r1 commits entry ${index} of term 3, which only r1 and r4 have. It still counts what r2 confirmed in term 1`,
      );
    },
  },
  {
    name: 'old-replies-are-ignored',
    promise: 'Durable Majority',
    rule: 'A leader ignores an AppendEntriesReply of an earlier term (§5.1).',
    run(group) {
      const index = leadTwice(group, 'late');
      group.expect(
        !commits(group, 'r1', index),
        `r1 commits entry ${index} of term 3, which only r1 and r4 have. It counts r2's late reply of term 1`,
      );
    },
  },
];
