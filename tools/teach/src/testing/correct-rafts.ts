import type { Change } from './exercise.js';

export const setNextIndex = 'follower.nextIndex = Math.max(follower.matchIndex, reply.matchIndex) + 1';
const decrement = 'follower.nextIndex = reply.success ? follower.matchIndex + 1 : Math.max(1, follower.nextIndex - 1)';
const unlimited: Change = ['entriesPerMessageMax = 32', 'entriesPerMessageMax = Infinity'];

/**
 * Source edits that make the Raft exercise's reference solution send heartbeats without entries. After them,
 * `replicate(peer)` sends entries to one follower, and `replicate('all')` to all.
 */
// prettier-ignore
export const emptyHeartbeats: readonly Change[] = [
  ['replicate(): void {\n', 'replicate(to?: string): void { if (!to)'],
  ['const prevLogIndex =', "if (to && to !== 'all' && to !== peer) continue; const prevLogIndex ="],
  ['entries: this.log.slice(', 'entries: !to ? [] : this.log.slice('],
  ['this.save();\n    this.replicate();', "this.save(); this.replicate('all');"],
];

/** Edits that keep the Raft exercise's reference solution correct. The tester must accept each variant. */
// prettier-ignore
export const correctVariants: Readonly<Record<string, readonly Change[]>> = {
  'follows figure 2 word for word': [
    [setNextIndex, decrement],
    ['this.commitIndex = Math.max(this.commitIndex, Math.min(request.leaderCommit, index))', 'if (request.leaderCommit > this.commitIndex) this.commitIndex = Math.min(request.leaderCommit, index)'],
    unlimited,
  ],
  'sends again immediately while a follower is behind': [
    ['replicate(): void {\n', 'replicate(only?: string): void { if (!only)'],
    ['const prevLogIndex', 'if (only && peer !== only) continue; const prevLogIndex'],
    [setNextIndex, `${decrement}; if (follower.nextIndex <= this.log.length) this.replicate(peer)`],
    unlimited,
  ],
  'begins a term with a no-op, and sends before its own save': [
    ['matchIndex: 0 }]));', 'matchIndex: 0 }])); this.propose(null);'],
    ['this.save();\n    this.replicate();', 'this.replicate(); this.save();'],
  ],
  'uses variables of its module, Date and Math.random': [
    ['class Server', 'let electionAt = 0; class Server'],
    ['now >= this.electionAt', 'Date.now() >= electionAt'],
    ['this.electionAt = this.host.now()', 'electionAt = new Date().getTime()'],
    ['this.host.random()', 'Math.random()'],
  ],
  'batches commands until its next heartbeat, and commits at a tick': [
    ['this.replicate();\n    this.advanceCommitIndex();', ''],
    [`${setNextIndex};\n    this.advanceCommitIndex();`, setNextIndex],
    ['const now = this.host.now();', "const now = this.host.now(); if (this.role === 'leader') this.advanceCommitIndex();"],
  ],
  'backtracks by a term at a time, with fields of its own': [
    ['matchIndex: this.commitIndex };', 'matchIndex: 0, conflictIndex: request.prevLogIndex > this.log.length ? this.log.length + 1 : this.log.findIndex(({ term }) => term === this.termAt(request.prevLogIndex)) + 1 };'],
    [setNextIndex, 'follower.nextIndex = Math.min(this.log.length + 1, Math.max(follower.matchIndex + 1, reply.success ? 0 : reply.conflictIndex))'],
  ],
  'pipelines, three entries at a time': [
    ['const prevLogIndex = nextIndex - 1;', 'const prevLogIndex = nextIndex - 1; this.followers.get(peer).nextIndex = Math.min(this.log.length + 1, nextIndex + 3);'],
    [setNextIndex, `if (!reply.success) ${setNextIndex}`],
    ['entriesPerMessageMax = 32', 'entriesPerMessageMax = 3'],
  ],
  'ignores candidates while it hears a leader, and steps down without a quorum': [
    ['private electionAt = 0;', 'private electionAt = 0; heardAt = -Infinity; repliedAt = new Map();'],
    ['if (message.term > this.currentTerm)', "if (message.type === 'RequestVote' && this.host.now() - this.heardAt < this.host.electionTimeoutMs) return; if (message.term > this.currentTerm)"],
    ['if (this.termAt(request.prevLogIndex) !==', 'this.heardAt = this.host.now(); if (this.termAt(request.prevLogIndex) !=='],
    ["this.role = 'leader';", "this.role = 'leader'; this.repliedAt = new Map(this.host.peers.map((peer) => [peer, this.host.now()]));"],
    ['if (reply.success) follower.matchIndex', 'this.repliedAt.set(peer, this.host.now()); if (reply.success) follower.matchIndex'],
    ['const now = this.host.now();', "const now = this.host.now(); if (this.role === 'leader' && !this.isMajority(1 + [...this.repliedAt.values()].filter((at) => now - at < 2 * this.host.electionTimeoutMs).length)) { this.role = 'follower'; this.resetElectionTimer(); }"],
  ],
  'sends empty heartbeats, and entries whenever a reply shows that the follower is behind': [
    ...emptyHeartbeats,
    [setNextIndex, `${setNextIndex}; if (follower.nextIndex <= this.log.length) this.replicate(peer)`],
  ],
  'sends empty heartbeats, and resends entries on a slower timer': [
    ...emptyHeartbeats,
    ['private electionAt = 0;', 'private electionAt = 0; resendAt = 0;'],
    [setNextIndex, `const { nextIndex } = follower; ${setNextIndex}; if (follower.nextIndex !== nextIndex && follower.nextIndex <= this.log.length) this.replicate(peer)`],
    ['this.startElection();', "this.startElection(); if (this.role === 'leader' && now >= this.resendAt) { this.resendAt = now + 5 * this.host.heartbeatMs; this.replicate('all'); }"],
  ],
  'queues all its messages until the end of a tick': [
    ['return new Server(host);', 'const queue = []; const node = new Server({ ...host, send: (to, message) => queue.push([to, message]) }); const tick = node.tick.bind(node); node.tick = () => { tick(); for (const [to, message] of queue.splice(0)) if (message.term === node.currentTerm) host.send(to, message); }; return node;'],
  ],
  'sends one entry per message': [['entriesPerMessageMax = 32', 'entriesPerMessageMax = 1']],
  // Committed entries are in every later leader's log, so this hint is a true match and never changes a commit.
  "raises matchIndex to the follower's commitIndex, which a rejection reports": [['if (reply.success) follower.matchIndex', 'follower.matchIndex']],
  'counts ticks instead of reading the clock': [
    ['private electionAt = 0;', 'private electionAt = 0; ticks = 0;'],
    ['const now = this.host.now();', 'const now = 10 * ++this.ticks;'],
    ['this.electionAt = this.host.now()', 'this.electionAt = 10 * this.ticks'],
    ['this.heartbeatAt = this.host.now()', 'this.heartbeatAt = 10 * this.ticks'],
  ],
};
