import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { correctVariants, emptyHeartbeats, setNextIndex } from '@toystore/teach/testing/correct-rafts';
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
  ['never raises nextIndex', 'commands-are-replicated', 'Followers Catch Up', [setNextIndex, `if (!reply.success) ${setNextIndex}`]],
  ['leaves silent nodes out of the majority', 'commit-needs-a-majority', 'Durable Majority', ['matchIndex: 0 }]', 'matchIndex: 0, heard: this.host.now() }]'], [setNextIndex, `follower.heard = this.host.now(); ${setNextIndex}`], ['this.isMajority(copies)', '2 * copies > 1 + [...this.followers.values()].filter(({ heard }) => this.host.now() - heard < 30_000).length']],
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
  ['copies matchIndex from every reply', 'rejection-leaves-match-index', 'Durable Majority', ['if (reply.success) follower.matchIndex = Math.max(follower.matchIndex, reply.matchIndex)', 'follower.matchIndex = reply.matchIndex']],
  ['raises matchIndex to the log length in a rejection', 'rejection-leaves-match-index', 'Durable Majority', ['matchIndex: this.commitIndex', 'matchIndex: this.log.length'], ['if (reply.success) follower.matchIndex', 'follower.matchIndex'], [setNextIndex, 'follower.nextIndex = reply.success ? reply.matchIndex + 1 : Math.max(1, follower.nextIndex - 1)']],
  ['saves an erased vote just before its next election', 'vote-outlasts-stepping-down', 'One Vote a Term', ['this.currentTerm += 1;', 'if (this.followers.size > 0) { this.votedFor = null; this.save(); } this.currentTerm += 1;'], ...(correctVariants['ignores candidates while it hears a leader, and steps down without a quorum'] ?? []), ["{ this.role = 'follower'; this.resetElectionTimer(); }", "this.role = 'follower';"]],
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

// prettier-ignore
const designs: Record<string, readonly Change[]> = {
  'has no extensions': [],
  'appends a no-op': [['matchIndex: 0 }]));', 'matchIndex: 0 }])); this.propose(null);']],
  'sends one entry per message': [['entriesPerMessageMax = 32', 'entriesPerMessageMax = 1']],
  'pipelines': [['const prevLogIndex = nextIndex - 1;', 'const prevLogIndex = nextIndex - 1; this.followers.get(peer).nextIndex = Math.min(this.log.length + 1, nextIndex + entriesPerMessageMax);']],
  'counts copies only after a success': [['this.advanceCommitIndex();\n  }\n\n  private advance', 'if (reply.success) this.advanceCommitIndex(); } private advance']],
  'ignores candidates after it had a leader': [
    ['tick(): void {', "tick(): void { if (this.role === 'leader') this.heardAt = this.host.now();"],
    [logCheck, `this.heardAt = this.host.now(); ${logCheck}`],
    ['if (message.term > this.currentTerm)', "if (message.type === 'RequestVote' && this.role === 'follower' && this.host.now() - this.heardAt < this.host.electionTimeoutMs) return; if (message.term > this.currentTerm)"],
  ],
};

// prettier-ignore
const hints: Record<string, string> = {
  'the length of the log': 'this.log.length',
  'the index before prevLogIndex': 'Math.max(0, request.prevLogIndex - 1)',
  'the last index that may match': 'Math.max(0, Math.min(this.log.length, request.prevLogIndex - 1))',
  'the index before the conflicting term': 'Math.max(0, this.log.findIndex(({ term }) => term === this.termAt(request.prevLogIndex)))',
  'the length of a log that is too short': 'request.prevLogIndex > this.log.length ? this.log.length : 0',
};
const hintMistakes: readonly string[] = [
  'follower.matchIndex = reply.hint;',
  'follower.matchIndex = reply.hint - 1;',
  'follower.matchIndex = Math.max(follower.matchIndex, reply.hint);',
  'follower.matchIndex = Math.max(follower.matchIndex, Math.min(this.log.length, reply.hint - 1));',
];

// prettier-ignore
const stepDowns: [cause: string, scenario: string, event: string, ...changes: Change[]][] = [
  ['check-quorum', 'vote-outlasts-stepping-down', 'loses contact with a quorum',
    ["this.role = 'leader';", "this.role = 'leader'; this.electedAt = this.host.now();"],
    [setNextIndex, `follower.repliedAt = this.host.now(); ${setNextIndex}`],
    ['const now = this.host.now();', "const now = this.host.now(); if (this.role === 'leader' && !this.isMajority(1 + [...this.followers.values()].filter(({ repliedAt = this.electedAt }) => now - repliedAt < this.host.electionTimeoutMs).length)) { this.stepDown(); this.resetElectionTimer(); }"]],
  ['a lost election', 'vote-outlasts-stepping-down', 'is denied by a majority',
    ['this.currentTerm += 1;', 'this.currentTerm += 1; this.denials = new Set();'],
    ['this.votes.add(voter);', 'this.votes.add(voter); else if (this.isMajority(this.denials.add(voter).size)) return this.stepDown();']],
  ['an election timeout', 'vote-outlasts-stepping-down', 'times out', ['this.startElection();', "if (this.role === 'candidate') this.stepDown(); else this.startElection();"]],
  ['AppendEntries', 'vote-outlasts-the-election', 'AppendEntries as a candidate', [followLeader, "if (this.role === 'candidate') this.stepDown(); this.resetElectionTimer();"]],
];
const voteMistakes: readonly string[] = [
  'this.votedFor = null;',
  'this.votedFor = null; this.save();',
  'this.host.save({ currentTerm: this.currentTerm, votedFor: null, log: this.log });',
];

describe.each(Object.entries(designs))('the scripted scenarios, given a Raft that %s,', (_design, design) => {
  it.each(Object.entries(hints))('accept %s as a hint for nextIndex, but not for matchIndex', (_meaning, hint) => {
    const scenario = scenarios.filter(({ name }) => name === 'rejection-leaves-match-index');
    // prettier-ignore
    const raft = (onRejection: string): Change[] => [
      ...design,
      ['matchIndex: this.commitIndex };', `matchIndex: 0, rejected: request.prevLogIndex, hint: ${hint} };`],
      [setNextIndex, `if (reply.success) follower.nextIndex = Math.max(follower.nextIndex, follower.matchIndex + 1); else { ${onRejection} follower.nextIndex = Math.max(1, Math.min(follower.nextIndex, reply.rejected, reply.hint + 1)); }`],
    ];

    expect(firstFailure(raft(''), scenario)).toBeUndefined();
    for (const mistake of hintMistakes)
      expect(firstFailure(raft(mistake), scenario)?.detail).toMatch(/raised its matchIndex\n.*hint: \d/);
  });

  it.each(stepDowns)('accept a step-down after %s, unless it erases the vote', (_cause, name, event, ...changes) => {
    const scenario = scenarios.filter((each) => each.name === name);
    const raft = (onStepDown: string): Change[] => [
      ...design,
      ...changes,
      ['private adoptTerm', `stepDown() { this.role = 'follower'; ${onStepDown} } private adoptTerm`],
    ];

    expect(firstFailure(raft(''), scenario)).toBeUndefined();
    for (const mistake of voteMistakes)
      expect(firstFailure(raft(mistake), scenario)?.detail).toMatch(new RegExp(`erases its vote .*${event}`));
  });
});
