// The meaning of a rejection's fields is up to the student, so every rejection here comes from the student's follower.
import { describePaperMessage } from '../adapter/describe-paper-message.js';
import type { AppendEntriesReply } from '../starter/raft-node.js';
import type { Group, Sent } from './group.js';
import { appendRequest, commits, elect, replicate, requestFor } from './moves.js';
import type { Scenario } from './scenario.js';

const leaderLog: readonly number[] = [1, 1];
/** Each entry has its own term, so even a hint that skips a whole term points past the entries that match. */
const divergentLog: readonly number[] = [1, 2, 3, 4, 5];
/** Enough commands to make the leader's log longer than `divergentLog`. */
const commandsMax = 5;

interface Situation {
  readonly follower: 'divergent' | 'behind';
  readonly commands: number;
  /** Replaces the value in the leader's latest request, as if the leader pipelined and earlier requests were lost. */
  readonly prevLogIndex?: number;
}

function describeRejection({ message }: Sent<AppendEntriesReply>): string {
  return `The rejection: ${describePaperMessage(message).text}`;
}

/** Expects that a rejection from r2 does not complete a majority for entries that only r1 and r3 have. */
function expectNotRaised(group: Group, { follower, commands, prevLogIndex }: Situation): void {
  group.start(leaderLog, follower === 'divergent' ? divergentLog : leaderLog, leaderLog, [1], [1]);
  elect(group, 'r1', 'r3', 'r4');
  // Some leaders pipeline only to a follower that has accepted a request.
  if (follower === 'behind') replicate(group, 'r1', 'r2');
  const leader = group.node('r1');
  const firstMissing = (follower === 'behind' ? leader.log : leaderLog).length + 1;
  for (let command = 0; command < commands; command++) group.propose('r1');
  if (commits(group, 'r1', firstMissing)) group.blocked('r1 commits an entry that no other node has');
  const latest = appendRequest(group, 'r1', 'r2');
  if (prevLogIndex !== undefined)
    group.note(`The scenario sends r2 the request that r1 would send with nextIndex ${prevLogIndex + 1}.`);
  const reply = group.request(
    prevLogIndex === undefined ? latest : requestFor(group, latest, prevLogIndex, leader.log.length),
  );
  if (reply === undefined || reply.message.success) return;
  group.deliver(reply);
  // A leader may count copies only when it receives a success.
  replicate(group, 'r1', 'r3');
  if (commits(group, 'r1', firstMissing))
    group.fail(
      `r1 commits entry ${leader.commitIndex}, which only r1 and r3 of the 5 nodes have. It counts r2, as if r2's rejection had raised its matchIndex\n${describeRejection(reply)}`,
    );
}

/** Expects that a late rejection from r2 does not undo what r2 has confirmed since. */
function expectNotLowered(group: Group): void {
  // The run without the late rejection keeps other reasons for a missing commit from being reported as this one.
  for (const isRepeated of [false, true]) {
    group.start([1], [], [1], [1], [1]);
    elect(group, 'r1', 'r3', 'r4');
    const index = group.propose('r1');
    const reply = group.request(appendRequest(group, 'r1', 'r2'));
    if (reply === undefined || reply.message.success) return;
    group.deliver(reply);
    replicate(group, 'r1', 'r2');
    if (isRepeated) {
      group.note("r1 receives a duplicate of r2's earlier rejection.");
      group.deliver(reply);
    }
    replicate(group, 'r1', 'r3');
    if (commits(group, 'r1', index)) continue;
    const stuck = `r2 and r3 have confirmed entry ${index}, but r1 does not commit it`;
    if (!isRepeated) group.blocked(stuck);
    group.fail(`${stuck}, as if r2's late rejection had lowered its matchIndex\n${describeRejection(reply)}`);
  }
}

export const rejectionLeavesMatchIndex: Scenario = {
  name: 'rejection-leaves-match-index',
  promise: 'Durable Majority',
  rule: "Only a reply with success: true changes matchIndex. A rejection's hint is a guess, which may move only nextIndex (figure 2).",
  run(group) {
    for (const follower of ['divergent', 'behind'] as const) {
      for (const commands of [1, commandsMax]) expectNotRaised(group, { follower, commands });
      // The follower may compute its hint differently for a conflicting entry and for a missing one.
      for (const prevLogIndex of [divergentLog.length, leaderLog.length + commandsMax])
        expectNotRaised(group, { follower, commands: commandsMax, prevLogIndex });
    }
    expectNotLowered(group);
  },
};
