import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { correctVariants, emptyHeartbeats } from '@toystore/teach/testing/correct-rafts';
import { manual, solutions, starterWith, type Change } from '@toystore/teach/testing/exercise';
import { runJob } from '@toystore/teach/own-raft/sandbox/run-job';
import { StudentFiles } from '@toystore/teach/own-raft/sandbox/student-files';
import { scenarios } from '@toystore/teach/own-raft/scenarios/all-scenarios';

const folder = mkdtempSync(join(tmpdir(), 'own-raft-'));
afterAll(() => rmSync(folder, { recursive: true }));

/**
 * Returns the first scenario that the solved Raft exercise fails after these changes. A scenario that fails in its
 * setup is returned only if no other one fails.
 */
function firstFailure(changes: readonly Change[], from = scenarios) {
  writeFileSync(join(folder, 'raft.ts'), starterWith([...solutions, ...changes]));
  const files = new StudentFiles(join(folder, 'raft.ts'));
  let blocked;
  for (const { name } of from) {
    const { breach } = runJob(files, { scenario: name });
    if (breach?.promise === 'Scenario Setup') blocked ??= { name, ...breach };
    else if (breach !== undefined) return { name, ...breach };
  }
  return blocked;
}

const upToDate =
  'request.lastLogTerm === lastTerm ? request.lastLogIndex >= this.log.length : request.lastLogTerm > lastTerm';
const logCheck = 'if (this.termAt(request.prevLogIndex) !== request.prevLogTerm)';
const followLeader = "this.role = 'follower';\n    this.resetElectionTimer();";
const firstHeartbeat = 'matchIndex: 0 }]));\n    this.replicate();';
const afterReply = 'reply.matchIndex) + 1;';

// prettier-ignore
const mistakes: [mistake: string, scenario: string, promise: string, ...changes: Change[]][] = [
  ['needs the votes of all nodes', 'majority-elects', 'Majority of Votes', ['2 * count > this.host.peers.length + 1', 'count > this.host.peers.length']],
  ['counts replies of old terms', 'old-replies-are-ignored', 'Durable Majority', ["'leader' || reply.term !== this.currentTerm", "'leader'"]],
  ['requires both a later term and a longer log', 'up-to-date-candidate-is-accepted', 'Votes Are Granted', [upToDate, 'request.lastLogIndex >= this.log.length && request.lastLogTerm >= lastTerm']],
  ['resets its timer at any message', 'stale-messages-leave-timer', 'Timer Resets', ['switch (message.type)', 'this.resetElectionTimer(); switch (message.type)']],
  ['has a fixed timeout', 'timeouts-are-random', 'Random Timeouts', ['this.host.random()', '0']],
  ['stays a candidate after AppendEntries from the leader', 'candidate-hears-leader', 'Candidate Steps Down', [followLeader, 'this.resetElectionTimer();']],
  ['skips the log check for heartbeats', 'candidate-hears-leader', 'Log Matching', [logCheck, `if (request.entries.length > 0) ${logCheck}`]],
  ['sends the term of the wrong entry', 'candidate-hears-leader', 'Accurate Messages', ['this.termAt(prevLogIndex)', 'this.termAt(prevLogIndex + 1)']],
  ['keeps matchIndex across elections', 'match-index-starts-at-zero', 'Durable Majority', ['matchIndex: 0 }]', 'matchIndex: 0, ...this.followers.get(peer), nextIndex: this.log.length + 1 }]']],
  ['never repeats an election', 'candidate-retries', 'Election Timeout', ["this.role !== 'leader' && now", "this.role === 'follower' && now"]],
  ['counts a repeated vote reply twice', 'only-distinct-grants-count', 'Majority of Votes', ['private votes = new Set<string>();', 'private votes = 0;'], ['this.votes = new Set([this.host.id]);', 'this.votes = 1;'], ['this.votes.add(voter);', 'this.votes += 1;'], ['this.isMajority(this.votes.size)', 'this.isMajority(this.votes)']],
  ['forgets to clear the tally of votes when it starts a new election', 'old-votes-do-not-count', 'Majority of Votes', ['this.votes = new Set([this.host.id]);', 'this.votes.add(this.host.id);']],
  ['clears its vote when it yields to a leader of the same term', 'vote-outlasts-the-election', 'One Vote a Term', ["this.role = 'follower';\n    this.resetElectionTimer();", "if (this.role !== 'follower') this.votedFor = null;\n    this.role = 'follower';\n    this.resetElectionTimer();"]],
  ['grants a vote to a request from an older term', 'stale-requests-are-rejected', 'Stale Terms Are Refused', ['request.term === this.currentTerm && isFree && isUpToDate', 'isFree && isUpToDate']],
  ['adopts a higher term from requests but not from replies', 'higher-term-in-reply', 'Terms Are Adopted', ['if (message.term > this.currentTerm) this.adoptTerm', "if (message.term > this.currentTerm && (message.type === 'RequestVote' || message.type === 'AppendEntries')) this.adoptTerm"]],
  ['forgets to save the entry that it appends as leader', 'log-survives-restart', 'State Survives Restarts', ['command });\n    this.save();', 'command });']],
  ['saves the log as a follower only when its length has changed', 'follower-commits', 'Persisted Before Sent', ['let index = request.prevLogIndex;', 'const lengthBefore = this.log.length;\n    let index = request.prevLogIndex;'], ['this.save();\n    this.commitIndex =', 'if (this.log.length !== lengthBefore) this.save();\n    this.commitIndex =']],
  ['overwrites a conflicting entry but keeps the entries after it', 'conflicts-are-replaced', 'Log Matching', ['this.log.length = index - 1;\n      this.log.push(entry);', 'this.log[index - 1] = entry;']],
  ['applies a success reply to its latest request instead of the matching one', 'reply-confirms-its-own-request', 'Durable Majority', ['for (const [peer, { nextIndex }] of this.followers) {', 'for (const [peer, progress] of this.followers) {\n      const { nextIndex } = progress;\n      progress.sentThrough = Math.min(this.log.length, nextIndex - 1 + entriesPerMessageMax);'], ['Math.max(follower.matchIndex, reply.matchIndex);', 'Math.max(follower.matchIndex, follower.sentThrough);']],
  ['lets a request lower its commitIndex', 'commit-index-never-falls', 'Follower Commit', ['this.commitIndex = Math.max(this.commitIndex, Math.min(request.leaderCommit, index));', 'this.commitIndex = Math.min(request.leaderCommit, index);']],
  ['saves a higher term only with a vote or an entry', 'term-survives-restart', 'State Survives Restarts', ['this.votedFor = null;\n    this.save();', 'this.votedFor = null;']],
  ['sends its first heartbeat only at a later tick', 'heartbeats', 'Stable Leader', [firstHeartbeat, 'matchIndex: 0 }]));']],
  ['waits for heartbeatMs before its first heartbeat', 'heartbeats', 'Stable Leader', [firstHeartbeat, 'matchIndex: 0 }])); this.heartbeatAt = this.host.now() + this.host.heartbeatMs;']],
  ['sends its first heartbeat only to its voters', 'heartbeats', 'Stable Leader', [firstHeartbeat, 'matchIndex: 0 }])); this.replicate(this.votes);'], ['replicate(): void {', 'replicate(only?: Set<string>): void {'], ['const prevLogIndex =', 'if (only?.has(peer) === false) continue; const prevLogIndex =']],
  ['sends its first heartbeat to the followers of its previous term', 'heartbeats', 'Stable Leader', [firstHeartbeat, 'matchIndex: 0 }]));'], ["this.role = 'leader';", "this.role = 'leader'; this.replicate();"]],
  ['sends entries only when a command is proposed', 'lost-entries-are-resent', 'Followers Catch Up', ...emptyHeartbeats],
  ['sends empty heartbeats from the end of its log', 'lost-entries-are-resent', 'Followers Catch Up', ...emptyHeartbeats, ['= nextIndex - 1;', '= to ? nextIndex - 1 : this.log.length;']],
  ['sends empty heartbeats with prevLogIndex 0', 'lost-entries-are-resent', 'Followers Catch Up', ...emptyHeartbeats, ['= nextIndex - 1;', '= to ? nextIndex - 1 : 0;']],
  ['resends entries only after a rejection', 'lost-entries-are-resent', 'Followers Catch Up', ...emptyHeartbeats, [afterReply, `${afterReply} if (!reply.success) this.replicate(peer);`]],
  ['sends each entry once, with its next heartbeat', 'lost-entries-are-resent', 'Followers Catch Up', ['this.save();\n    this.replicate();', 'this.save();'], ['entries: this.log.slice(', 'entries: this.followers.get(peer).sent === (this.followers.get(peer).sent = `${nextIndex} ${this.log.length}`) ? [] : this.log.slice(']],
  ['resends entries only until they are committed', 'lost-entries-are-resent', 'Followers Catch Up', ...emptyHeartbeats, ['!to ? []', '!to && this.commitIndex === this.log.length ? []']],
  ['never sends entries', 'commands-are-replicated', 'Followers Catch Up', ['prevLogIndex + entriesPerMessageMax', 'prevLogIndex']],
];

describe("the scripted scenarios that grade a student's Raft implementation", () => {
  it.each(mistakes)(
    'catch each deliberate bug: a node that %s (first failing scenario: %s; violated guarantee: %s)',
    (_mistake, name, promise, ...changes) => {
      expect(firstFailure(changes)).toMatchObject({ name, promise });
    },
  );

  it.each(Object.entries({ 'is the solved exercise': [], ...correctVariants }))(
    'all pass for a correct Raft that %s',
    (_variant, changes) => {
      expect(firstFailure(changes)).toBeUndefined();
    },
  );

  const lasting = scenarios.filter(({ promise }) => promise === 'Progress With a Majority');

  it.each(lasting.map((scenario) => [scenario.name, scenario] as const))(
    'report in the scenario %s that a leader which waits for all nodes instead of a majority never commits',
    (_name, scenario) => {
      const failure = firstFailure([['this.isMajority(copies)', 'copies > this.host.peers.length']], [scenario]);

      expect(failure?.detail).toMatch(
        /After 20 election timeouts[^]*stopped at the commit[^]*AppendEntriesReply \{ term: \d+, success: true/,
      );
    },
  );

  it('match the scenario count that the documentation states', () => {
    expect(manual).toContain(`${scenarios.length} directed scenarios`);
  });
});
