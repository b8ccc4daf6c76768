// A deliberately incomplete Raft: it elects leaders but can lose entries, because three rules of the paper are missing.
// Students find them one by one in the exercise in docs/teaching/grading.md.
import type {
  AppendEntries,
  AppendEntriesReply,
  Host,
  LogEntry,
  Message,
  RaftNode,
  RequestVote,
  RequestVoteReply,
} from './raft-node.js';

export function createNode(host: Host): RaftNode {
  return new Server(host);
}

const entriesPerMessageMax = 32;

interface Progress {
  nextIndex: number;
  matchIndex: number;
}

class Server implements RaftNode {
  // Persistent state, which is saved to disk.
  currentTerm: number;
  votedFor: string | null;
  log: LogEntry[];

  // Volatile state, which is lost in a crash.
  role: RaftNode['role'] = 'follower';
  commitIndex = 0;
  private votes = new Set<string>();
  private followers = new Map<string, Progress>();
  private electionAt = 0;
  private heartbeatAt = 0;

  constructor(private readonly host: Host) {
    this.currentTerm = host.saved.currentTerm;
    this.votedFor = host.saved.votedFor;
    this.log = [...host.saved.log];
    this.resetElectionTimer();
  }

  tick(): void {
    const now = this.host.now();
    if (this.role === 'leader' && now >= this.heartbeatAt) this.replicate();
    if (this.role !== 'leader' && now >= this.electionAt) this.startElection();
  }

  receive(from: string, message: Message): void {
    if (message.term > this.currentTerm) this.adoptTerm(message.term);
    switch (message.type) {
      case 'RequestVote':
        return this.vote(from, message);
      case 'RequestVoteReply':
        return this.countVote(from, message);
      case 'AppendEntries':
        return this.append(from, message);
      case 'AppendEntriesReply':
        return this.trackProgress(from, message);
    }
  }

  propose(command: string): void {
    this.log.push({ term: this.currentTerm, command });
    this.save();
    this.replicate();
    this.advanceCommitIndex();
  }

  // Elections (§5.2)

  private adoptTerm(term: number): void {
    if (this.role === 'leader') this.resetElectionTimer();
    this.role = 'follower';
    this.currentTerm = term;
    this.votedFor = null;
    this.save();
  }

  private startElection(): void {
    this.role = 'candidate';
    this.currentTerm += 1;
    this.votedFor = this.host.id;
    this.save();
    this.votes = new Set([this.host.id]);
    this.resetElectionTimer();
    const last = { lastLogIndex: this.log.length, lastLogTerm: this.termAt(this.log.length) };
    for (const peer of this.host.peers) this.host.send(peer, { type: 'RequestVote', term: this.currentTerm, ...last });
    this.leadIfElected();
  }

  private vote(candidate: string, request: RequestVote): void {
    const isFree = this.votedFor === null || this.votedFor === candidate;
    const voteGranted = request.term === this.currentTerm && isFree;
    if (voteGranted) {
      this.votedFor = candidate;
      this.save();
      this.resetElectionTimer();
    }
    this.host.send(candidate, { type: 'RequestVoteReply', term: this.currentTerm, voteGranted });
  }

  private countVote(voter: string, reply: RequestVoteReply): void {
    if (this.role !== 'candidate' || reply.term !== this.currentTerm) return;
    if (reply.voteGranted) this.votes.add(voter);
    this.leadIfElected();
  }

  private leadIfElected(): void {
    if (!this.isMajority(this.votes.size)) return;
    this.role = 'leader';
    this.followers = new Map(this.host.peers.map((peer) => [peer, { nextIndex: this.log.length + 1, matchIndex: 0 }]));
    this.replicate();
  }

  private resetElectionTimer(): void {
    this.electionAt = this.host.now() + this.host.electionTimeoutMs * (1 + this.host.random());
  }

  // Replication (§5.3)

  private replicate(): void {
    this.heartbeatAt = this.host.now() + this.host.heartbeatMs;
    for (const [peer, { nextIndex }] of this.followers) {
      const prevLogIndex = nextIndex - 1;
      this.host.send(peer, {
        type: 'AppendEntries',
        term: this.currentTerm,
        prevLogIndex,
        prevLogTerm: this.termAt(prevLogIndex),
        entries: this.log.slice(prevLogIndex, prevLogIndex + entriesPerMessageMax),
        leaderCommit: this.commitIndex,
      });
    }
  }

  private append(leader: string, request: AppendEntries): void {
    const reply = { type: 'AppendEntriesReply', term: this.currentTerm } as const;
    // A rejection gives the leader an index to resume from: committed entries always match.
    const refusal = { ...reply, success: false, matchIndex: this.commitIndex };
    if (request.term < this.currentTerm) return this.host.send(leader, refusal);
    this.role = 'follower';
    this.resetElectionTimer();
    if (this.termAt(request.prevLogIndex) !== request.prevLogTerm) return this.host.send(leader, refusal);

    let index = request.prevLogIndex;
    for (const entry of request.entries) {
      index += 1;
      // Truncate the log only at a conflict, because this request may be older than entries that the log already has.
      if (this.termAt(index) === entry.term) continue;
      this.log.length = index - 1;
      this.log.push(entry);
    }
    this.save();
    this.commitIndex = Math.max(this.commitIndex, Math.min(request.leaderCommit, index));
    this.host.send(leader, { ...reply, success: true, matchIndex: index });
  }

  private trackProgress(peer: string, reply: AppendEntriesReply): void {
    const follower = this.followers.get(peer);
    if (this.role !== 'leader' || reply.term !== this.currentTerm || follower === undefined) return;
    if (reply.success) follower.matchIndex = Math.max(follower.matchIndex, reply.matchIndex);
    follower.nextIndex = Math.max(follower.matchIndex, reply.matchIndex) + 1;
    this.advanceCommitIndex();
  }

  private advanceCommitIndex(): void {
    for (let index = this.log.length; index > this.commitIndex; index -= 1) {
      this.commitIndex = index;
    }
  }

  private isMajority(count: number): boolean {
    return 2 * count > this.host.peers.length + 1;
  }

  /** Returns 0 if the log has no entry at this index. */
  private termAt(index: number): number {
    return this.log[index - 1]?.term ?? 0;
  }

  private save(): void {
    this.host.save({ currentTerm: this.currentTerm, votedFor: this.votedFor, log: this.log });
  }
}
