import type { Group } from './group.js';
import { electionTimeoutMs, heartbeatMs, tickMs } from './machine.js';
import {
  appendRequest,
  requestVote,
  awaitLeadership,
  campaign,
  elect,
  electionStartMsMax,
  isGrant,
  isSuccess,
  timesOut,
  vote,
  voteRequest,
} from './moves.js';
import type { Scenario } from './scenario.js';
import { stepDowns } from './step-downs.js';

/** Elects node r1, and expects it to send heartbeats to its peers as soon as it becomes the leader. */
function expectFirstHeartbeats(group: Group): void {
  campaign(group, 'r1');
  const request = voteRequest(group, 'r1', 'r2');
  const voter = group.machine('r2');
  const requestedAt = voter.now;
  const reply = group.request(request);
  if (!isGrant(reply)) return group.blocked('r2 does not vote for r1');
  // If the student's code sent its vote only on the next timer tick, allow one tick for its heartbeats too.
  const waitMs = voter.now > requestedAt ? tickMs : 0;
  group.deliver(reply);
  awaitLeadership(group, 'r1');
  for (const peer of ['r2', 'r3']) {
    const sent = group.take('r1', peer, 'AppendEntries', waitMs);
    if (sent === undefined)
      return group.fail(`r1 becomes the leader, but sends ${peer} no AppendEntries at that moment`);
    const response = group.request(sent);
    if (response !== undefined) group.deliver(response);
  }
}

function expectFollowerInTerm(group: Group, term: number, cause: string): void {
  const { role, currentTerm } = group.node('r1');
  group.expect(
    role === 'follower' && currentTerm === term,
    `r1 is ${role} in term ${currentTerm} after ${cause} of term ${term}`,
  );
}

export const elections: readonly Scenario[] = [
  {
    name: 'follower-starts-election',
    promise: 'Election Timeout',
    rule: 'A follower that hears from no leader increments its term, votes for itself and sends RequestVote to all peers (§5.2).',
    run(group) {
      group.start([1, 1, 2], [], [], [], []);
      const node = group.node('r1');
      const isEarly = group.tickUntil('r1', electionTimeoutMs / 2 - 10, () => node.currentTerm > 2);
      group.expect(
        !isEarly,
        `r1 starts an election after ${group.elapsedMs} ms, but electionTimeoutMs is ${electionTimeoutMs}`,
      );
      group.expect(timesOut(group, 'r1'), `r1 is still in term 2 after ${electionStartMsMax} ms without a message`);
      group.expect(node.role === 'candidate', `r1 has timed out and is ${node.role}, not candidate`);
      for (const peer of group.ids.slice(1))
        group.expect(
          group.take('r1', peer, 'RequestVote')?.message.term === 3,
          `r1 sends ${peer} no RequestVote of term 3`,
        );
    },
  },
  {
    name: 'vote-is-granted',
    promise: 'Votes Are Granted',
    rule: 'A node votes for a candidate if votedFor is null or that candidate, and their logs are equal (figure 2).',
    run(group) {
      for (const log of [[], [1, 2]]) {
        group.start(log, log, log);
        campaign(group, 'r1');
        const request = voteRequest(group, 'r1', 'r2');
        const reply = group.request(request);
        group.expect(
          isGrant(reply),
          'r2 has not voted in this term and has the same log as r1, but does not vote for it',
        );
        group.expect(
          reply?.message.term === request.message.term,
          "r2 grants its vote with a term other than the request's",
        );
        group.expect(
          isGrant(group.request(request)),
          "r2 denies a repeat of r1's request, although it has voted for r1",
        );
      }
    },
  },
  {
    name: 'one-vote-per-term',
    promise: 'One Vote a Term',
    rule: 'A node votes for at most one candidate in a term, and a candidate has voted for itself (§5.2).',
    run(group) {
      group.startEmpty(3);
      for (const id of ['r1', 'r2']) campaign(group, id);
      vote(group, 'r1', 'r3');
      group.expect(!isGrant(requestVote(group, 'r2', 'r3')), 'r3 votes for both r1 and r2 in term 1');
      group.expect(!isGrant(requestVote(group, 'r1', 'r2')), 'r2 is a candidate in term 1, and also votes for r1');
    },
  },
  {
    name: 'new-term-clears-vote',
    promise: 'Votes Are Granted',
    rule: 'votedFor belongs to one term, so a node resets it whenever its term rises (figure 2).',
    run(group) {
      group.startEmpty(3);
      campaign(group, 'r1');
      vote(group, 'r1', 'r3');
      for (const _term of [1, 2]) campaign(group, 'r2');
      for (const voter of ['r3', 'r1'])
        group.expect(
          isGrant(requestVote(group, 'r2', voter)),
          `${voter} voted in term 1, and so denies r2 its vote in term 2`,
        );
    },
  },
  {
    name: 'majority-elects',
    promise: 'Majority of Votes',
    rule: 'A candidate becomes the leader exactly when more than half of all nodes, including itself, have voted for it (§5.2).',
    run(group) {
      for (const size of [3, 4, 5, 2, 1]) {
        group.startEmpty(size);
        campaign(group, 'r1');
        const majority = Math.floor(size / 2) + 1;
        for (const voter of group.ids.slice(1, majority)) group.deliver(vote(group, 'r1', voter));
        const leads = group.tickUntil('r1', 20, () => group.node('r1').role === 'leader');
        group.expect(leads, `r1 has ${majority} of ${size} votes, including its own, but does not become the leader`);
      }
    },
  },
  {
    name: 'only-distinct-grants-count',
    promise: 'Majority of Votes',
    rule: 'A candidate counts each voter once, and does not count a reply with voteGranted: false (§5.2).',
    run(group) {
      group.startEmpty(5);
      for (const id of ['r1', 'r2']) campaign(group, id);
      const [granted, denied] = [vote(group, 'r1', 'r3'), requestVote(group, 'r1', 'r2')];
      for (const reply of [granted, granted, denied]) if (reply !== undefined) group.deliver(reply);
      group.expect(group.node('r1').role !== 'leader', 'r1 becomes the leader with the votes of only r1 and r3');
    },
  },
  {
    name: 'candidate-retries',
    promise: 'Election Timeout',
    rule: 'A candidate whose election timeout elapses starts a new election in the next term (figure 2).',
    run(group) {
      group.startEmpty(3);
      campaign(group, 'r1');
      group.expect(
        timesOut(group, 'r1'),
        `r1 is still a candidate in term 1 after ${electionStartMsMax} ms without a reply`,
      );
      group.expect(group.take('r1', 'r2', 'RequestVote')?.message.term === 2, 'r1 sends no RequestVote of term 2');
    },
  },
  {
    name: 'old-votes-do-not-count',
    promise: 'Majority of Votes',
    rule: 'A candidate counts only votes of its current term: it forgets those of earlier elections, and ignores late ones (§5.2).',
    run(group) {
      group.startEmpty(5);
      campaign(group, 'r1');
      group.deliver(vote(group, 'r1', 'r2'));
      const late = vote(group, 'r1', 'r3');
      campaign(group, 'r1');
      group.deliver(vote(group, 'r1', 'r4'));
      group.deliver(late);
      group.expect(group.node('r1').role !== 'leader', 'r1 leads term 2, in which only r4 has voted for it');
    },
  },
  {
    name: 'heartbeats',
    promise: 'Stable Leader',
    rule: 'A leader sends AppendEntries to every peer as soon as it is elected, repeats it while idle, and starts no election (§5.2).',
    run(group) {
      group.startEmpty(3);
      expectFirstHeartbeats(group);
      const node = group.node('r1');
      const until = group.machine('r1').now + electionStartMsMax;
      for (let round = 0; round < 200 && group.machine('r1').now < until; round++) {
        for (const peer of ['r2', 'r3']) {
          const sent = group.take('r1', peer, 'AppendEntries', electionTimeoutMs / 2);
          group.expect(
            node.currentTerm === 1,
            'r1 is the leader, and its own election timeout makes it start an election',
          );
          group.expect(
            sent !== undefined,
            `r1 sends ${peer} nothing for ${electionTimeoutMs / 2} ms, but heartbeatMs is ${heartbeatMs}`,
          );
          const reply = sent && group.request(sent);
          if (reply !== undefined) group.deliver(reply);
        }
        group.tickUntil('r1', 10);
      }
    },
  },
  {
    name: 'candidate-hears-leader',
    promise: 'Candidate Steps Down',
    rule: 'A candidate that receives AppendEntries of its own term becomes a follower (§5.2).',
    run(group) {
      for (const log of [[], [1]]) {
        group.start(log, [], log);
        campaign(group, 'r2');
        elect(group, 'r1', 'r3');
        group.request(appendRequest(group, 'r1', 'r2'));
        const { role, currentTerm } = group.node('r2');
        group.expect(
          role === 'follower',
          `r2 is still ${role} after AppendEntries from r1, the leader of its term ${currentTerm}`,
        );
      }
    },
  },
  {
    name: 'late-votes-are-ignored',
    promise: 'Election Safety',
    rule: 'Only a candidate counts votes. A node that has stepped down ignores them (§5.2).',
    run(group) {
      group.startEmpty(3);
      campaign(group, 'r1');
      const [first, second] = [vote(group, 'r1', 'r2'), vote(group, 'r1', 'r3')];
      elect(group, 'r2', 'r3');
      group.request(appendRequest(group, 'r2', 'r1'));
      for (const late of [first, second]) group.deliver(late);
      group.expect(
        group.node('r1').role === 'follower',
        'r1 follows r2 in term 2, and late votes of term 1 make it the leader',
      );
    },
  },
  ...stepDowns,
  {
    name: 'higher-term-in-request',
    promise: 'Terms Are Adopted',
    rule: 'A request with a higher term makes any node a follower in that term, even if it denies the request (§5.1).',
    run(group) {
      group.start([], [], []);
      elect(group, 'r1', 'r3');
      elect(group, 'r2', 'r3');
      group.request(appendRequest(group, 'r2', 'r1'));
      expectFollowerInTerm(group, 2, 'AppendEntries');

      group.start([1], [], []);
      for (const id of ['r1', 'r2', 'r2']) campaign(group, id);
      requestVote(group, 'r2', 'r1');
      expectFollowerInTerm(group, 3, 'RequestVote');
    },
  },
  {
    name: 'stale-requests-are-rejected',
    promise: 'Stale Terms Are Refused',
    rule: 'A node rejects a request of an earlier term, changes nothing, and replies with its own term (§5.1).',
    run(group) {
      group.startEmpty(5);
      elect(group, 'r1', 'r4', 'r5');
      const staleVote = voteRequest(group, 'r1', 'r2');
      group.propose('r1');
      const staleAppend = appendRequest(group, 'r1', 'r2');
      const candidateAppend = appendRequest(group, 'r1', 'r3');
      elect(group, 'r3', 'r4', 'r5');
      // r2 learns of term 2 without voting in it.
      group.request(appendRequest(group, 'r3', 'r2'));
      group.expect(!isGrant(group.request(staleVote)), 'r2 is in term 2, and grants a RequestVote of term 1');
      for (const request of [staleAppend, candidateAppend]) {
        const node = group.node(request.to);
        const state = (): string => JSON.stringify([node.role, node.currentTerm, node.log]);
        const before = state();
        const reply = group.request(request);
        group.expect(
          !isSuccess(reply) && state() === before,
          `${request.to} is in term 2, and acts on AppendEntries of term 1`,
        );
        group.expect(
          reply?.message.term === 2,
          `${request.to} does not reply with its term 2, so r1 cannot learn that it is deposed`,
        );
      }
    },
  },
  {
    name: 'higher-term-in-reply',
    promise: 'Terms Are Adopted',
    rule: 'A reply with a higher term makes a leader or a candidate a follower in that term (§5.1).',
    run(group) {
      for (const kind of ['AppendEntriesReply', 'RequestVoteReply']) {
        group.startEmpty(3);
        for (const _term of [1, 2]) campaign(group, 'r2');
        if (kind === 'RequestVoteReply') campaign(group, 'r1');
        else elect(group, 'r1', 'r3');
        const reply =
          kind === 'RequestVoteReply'
            ? requestVote(group, 'r1', 'r2')
            : group.request(appendRequest(group, 'r1', 'r2'));
        if (reply?.message.term !== 2) return group.blocked(`r2 sends no ${kind} with its term 2`);
        group.deliver(reply);
        expectFollowerInTerm(group, 2, `receiving ${kind}`);
      }
    },
  },
];
