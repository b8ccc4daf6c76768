import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import type { Breach } from '@toystore/simulate/campaign/campaign';
import { correctVariants } from '@toystore/teach/testing/correct-rafts';
import { solutions, starterWith, type Change } from '@toystore/teach/testing/exercise';
import type { OwnRaftGuarantee } from '@toystore/teach/own-raft/guarantees';
import { runJob } from '@toystore/teach/own-raft/sandbox/run-job';
import { StudentFiles } from '@toystore/teach/own-raft/sandbox/student-files';
import { generateStage, type Stage } from '@toystore/teach/own-raft/stages';

const folder = mkdtempSync(join(tmpdir(), 'own-raft-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** These seeds are tried first to save time, because they expose the rarest mistakes. */
const likelySeeds = { calm: [1], elections: [1, 2, 29, 34], replication: [1, 2, 6, 7, 8, 138] };

/** Applies `changes` to the solved Raft exercise, and returns the first violation found in the grading stage. */
function firstBreach(changes: readonly Change[], stage: Stage, schedules = 200): Breach | undefined {
  const file = join(folder, 'raft.ts');
  writeFileSync(file, starterWith([...solutions, ...changes]));
  const files = new StudentFiles(file);
  for (let tried = 0; tried < schedules; tried += 1) {
    const seed = likelySeeds[stage][tried] ?? tried;
    const { breach } = runJob(files, { stage, plan: generateStage(stage, seed) });
    if (breach !== undefined) return breach;
  }
  return undefined;
}

const solvedLines = starterWith(solutions).split('\n');
const tickLine = solvedLines.findIndex((line) => line.includes('tick(): void {')) + 1;
const inTick = (code: string): Change => ['tick(): void {', `tick(): void { ${code}`];

describe("the grader's verdict on a student's Raft with a typical mistake", () => {
  // prettier-ignore
  it.each<[string, OwnRaftGuarantee, Stage, ...Change]>([
    ['sends no heartbeats', 'Stable Leader', 'calm', 'now >= this.heartbeatAt', 'false'],
    ['does not reset its election timer on a heartbeat', 'Stable Leader', 'calm', "'follower';\n    this.resetElectionTimer();", "'follower';"],
    ['keeps its vote in a new term', 'Liveness', 'elections', 'this.votedFor = null;', ''],
    ['treats half of the nodes as a majority', 'Majority of Votes', 'elections', '2 * count >', '2 * count >='],
    ['counts votes of earlier terms', 'Majority of Votes', 'elections', "'candidate' || reply.term !== this.currentTerm", "'candidate'"],
    ['counts rejections as votes', 'Majority of Votes', 'elections', 'if (reply.voteGranted) ', ''],
    ['votes for several candidates in one term', 'One Vote a Term', 'elections', ' && isFree', ''],
    ['does not restore its vote after a restart', 'One Vote a Term', 'elections', 'host.saved.votedFor', 'null'],
    ['does not save its vote', 'Persisted Before Sent', 'calm', '= candidate;\n      this.save();', '= candidate;'],
    ['ignores the terms of replies', 'Terms Are Adopted', 'elections', 'if (message.term >', "if (!message.type.endsWith('Reply') && message.term >"],
    ['follows a deposed leader', 'Stale Terms Are Refused', 'elections', 'request.term < this.currentTerm', 'false'],
    ['stays leader after adopting a higher term', 'Majority of Votes', 'elections', "this.role = 'follower';\n    this.currentTerm", 'this.currentTerm'],
    ['confirms entries that it has not saved', 'Persisted Before Sent', 'replication', 'this.save();\n    this.commitIndex', 'this.commitIndex'],
    ['counts its own unsaved entry towards the majority', 'Durable Majority', 'replication', 'command });\n    this.save();', 'command });'],
    ['checks prevLogIndex and not prevLogTerm', 'Log Matching', 'replication', 'this.termAt(request.prevLogIndex) !== request.prevLogTerm', 'request.prevLogIndex > this.log.length'],
    ['appends repeated entries again', 'Log Matching', 'replication', 'if (this.termAt(index) === entry.term) continue;\n      this.log.length = index - 1;', ''],
    ['keeps entries that conflict', 'Log Matching', 'replication', 'this.termAt(index) === entry.term', 'index <= this.log.length'],
    ['truncates its log on every AppendEntries', 'Confirmed Entries Stay', 'replication', 'if (this.termAt(index) === entry.term) continue;', ''],
    ['reports its whole log length as matchIndex', 'Honest Match', 'replication', 'matchIndex: index', 'matchIndex: this.log.length'],
    ['adopts leaderCommit without capping it at the last new entry', 'Follower Commit', 'replication', 'Math.min(request.leaderCommit, index)', 'request.leaderCommit'],
    ['treats any success reply as acknowledging its whole log', 'Durable Majority', 'replication', 'follower.matchIndex = Math.max(follower.matchIndex, reply.matchIndex)', 'follower.matchIndex = this.log.length'],
    ['compares logs by length alone', 'Leader Completeness', 'replication', 'request.lastLogTerm === lastTerm', 'true'],
    ['never lowers nextIndex', 'Liveness', 'replication', 'follower.nextIndex =', 'if (reply.success) follower.nextIndex ='],
  ])('names the rule that the mistake breaks: a node that %s violates %s', (_mistake, promise, stage, find, replace) => {
    expect(firstBreach([[find, replace]], stage)).toMatchObject({ promise, detail: expect.stringMatching(/\d/) });
  });

  it('shows the AppendEntries exchange at which a leader that never lowers nextIndex stops making progress', () => {
    const breach = firstBreach([['follower.nextIndex =', 'if (reply.success) follower.nextIndex =']], 'replication');

    expect(breach?.detail).toMatch(
      /changed since \d+ ms[^]*stopped at replication[^]*prevLogIndex: \d+[^]*success: false/,
    );
  });

  // prettier-ignore
  it.each<[OwnRaftGuarantee, RegExp, Change]>([
    ['Loads', /raft\.ts does not compile:[^]*const = 1/, inTick('const = 1;')],
    ['Loads', /exports makeNode, and no function createNode/, ['function createNode', 'function makeNode']],
    ['Loads', /cannot import '\.\/gone\.js'/, ['class Server', "import './gone.js'; class Server"]],
    ['No Crash', new RegExp(String.raw`^r\d\.tick\(\) threw TypeError: .*\nat .*raft\.ts:${tickLine}$`), inTick('this.log[5].term;')],
    ['No Crash', /Maximum call stack/, inTick('this.tick();')],
    ['No Flood', /20001 messages/, ["for (const peer of this.host.peers)", 'for (;;) for (const peer of this.host.peers)']],
    ['Interface', /setTimeout does not exist/, inTick('setTimeout(() => {}, 5);')],
    ['Interface', /tick\(\) returns a promise/, ['tick(): void', 'async tick()']],
    ['Interface', /has role 'Candidate'/, ["this.role = 'candidate'", "this.role = 'Candidate'"]],
    ['Interface', /RequestVote of r\d has lastLogTerm undefined/, ['?.term ?? 0', '?.term']],
    ['Interface', /log of length 1; host.saved has term 0 and length 0/, ['[...host.saved.log]', '[{ term: 0 }]']],
  ])('names the broken rule and the cause for code that does not load, crashes or misuses the API (rule: %s, message: %s)', (promise, detail, change) => {
    expect(firstBreach([change], 'calm', 1)).toMatchObject({ promise, detail: expect.stringMatching(detail) });
  });
});

describe("the grader's verdict on a correct variant of Raft", () => {
  it.each(Object.entries(correctVariants))('finds no violation in an implementation that %s', (_habit, changes) => {
    expect(firstBreach(changes, 'replication', 10)).toBeUndefined();
  });
});
