import { broken } from '../broken.js';
import type { AppendEntries, Message, RaftNode } from '../starter/raft-node.js';
import { checkAccurate } from './request-rules.js';

/**
 * Checks the rules in figure 2 of the Raft paper that a single node can violate. The cluster-wide checkers would report
 * only a later symptom on another node, but a student needs the location of the mistake.
 */
export class NodeRules {
  /** The term to which `voters`, `proven`, `confirmed` and `leaderCommit` apply. */
  private term = 0;
  private voters = new Set<string>();
  /** The highest log index that an AppendEntries request of this term has proven to match the leader's log. */
  private proven = 0;
  private confirmed = 0;
  private leaderCommit = 0;
  private commitIndex = 0;
  /** The Raft message that the student's node is currently handling. */
  private request: Message | undefined;
  private accepted: AppendEntries | undefined;
  private termAtPrevious = 0;
  /** The messages that the student's node has sent during its current method call. */
  private readonly sent: Message[] = [];

  constructor(
    private readonly id: string,
    private readonly groupSize: number,
  ) {}

  receiving(node: RaftNode, from: string, message: Message): void {
    // Copy the message, because the node may modify it.
    this.request = message.type === 'AppendEntries' ? { ...message, entries: [...message.entries] } : { ...message };
    // A node that has recently heard from a leader may ignore a candidate (dissertation §4.2.3).
    if (message.type !== 'RequestVote') this.enter(message.term);
    if (message.term < this.term) return;
    if (message.type === 'RequestVoteReply' && message.voteGranted) this.voters.add(from);
    if (message.type !== 'AppendEntries') return;
    this.leaderCommit = Math.max(this.leaderCommit, message.leaderCommit);
    this.termAtPrevious = node.log[message.prevLogIndex - 1]?.term ?? 0;
    if (this.termAtPrevious !== message.prevLogTerm) return;
    this.proven = Math.max(this.proven, message.prevLogIndex + message.entries.length);
  }

  sending(reply: Message): void {
    const { id, request } = this;
    this.sent.push(reply.type === 'AppendEntries' ? { ...reply, entries: [...reply.entries] } : { ...reply });
    const isYes =
      reply.type === 'RequestVoteReply' ? reply.voteGranted : reply.type === 'AppendEntriesReply' && reply.success;
    if (!isYes || request === undefined || reply.type !== `${request.type}Reply`) return;
    if (request.term < reply.term) {
      broken(
        'Stale Terms Are Refused',
        `${id} is in term ${reply.term} and accepts ${request.type} of term ${request.term}`,
      );
    }
    if (request.type !== 'AppendEntries' || reply.type !== 'AppendEntriesReply' || request.term !== this.term) return;
    const { prevLogIndex, prevLogTerm } = request;
    if (this.termAtPrevious !== prevLogTerm) {
      const found = this.termAtPrevious === 0 ? 'no entry' : `term ${this.termAtPrevious}`;
      broken(
        'Log Matching',
        `${id} accepts prevLogIndex ${prevLogIndex} with prevLogTerm ${prevLogTerm}, and has ${found} there`,
      );
    }
    this.accepted = request;
    this.confirmed = Math.max(this.confirmed, reply.matchIndex);
  }

  /** Checks the Raft rules each time a method of the student's node has returned. */
  returned(node: RaftNode): void {
    const { role, currentTerm, log, commitIndex } = node;
    const { id, confirmed } = this;
    for (const message of this.sent.splice(0)) checkAccurate(id, message, node);
    this.checkTaken(log);
    this.request = this.accepted = undefined;
    const hasAdvanced = commitIndex > this.commitIndex;
    this.commitIndex = Math.max(this.commitIndex, commitIndex);
    if (hasAdvanced && commitIndex > log.length) {
      broken(
        role === 'leader' ? 'Durable Majority' : 'Follower Commit',
        `${id} commits entry ${commitIndex}, and its log ends at ${log.length}`,
      );
    }
    if (currentTerm !== this.term || role === 'leader') return;
    if (log.length < confirmed) {
      broken(
        'Confirmed Entries Stay',
        `${id} confirmed entry ${confirmed} to the leader of term ${currentTerm}, and now its log ends at ${log.length}`,
      );
    }
    // An entry of the current term came from this leader, which also proves that all earlier entries match.
    const isProven = (index: number): boolean => index <= this.proven || log.at(-1)?.term === currentTerm;
    if (!isProven(confirmed)) {
      broken(
        'Honest Match',
        `${id} confirms entry ${confirmed} to the leader of term ${currentTerm}, whose requests reached entry ${this.proven}`,
      );
    }
    if (hasAdvanced && (commitIndex > this.leaderCommit || !isProven(commitIndex))) {
      broken(
        'Follower Commit',
        `${id} commits entry ${commitIndex}; the leader of term ${currentTerm} has sent leaderCommit ${this.leaderCommit} and entries through ${this.proven}`,
      );
    }
  }

  /** @returns the nodes that voted for this one */
  elected(term: number): readonly string[] {
    const votes = [this.id, ...(term === this.term ? this.voters : [])];
    if (2 * votes.length > this.groupSize) return votes;
    return broken(
      'Majority of Votes',
      `${this.id} leads term ${term} with ${votes.length} of ${this.groupSize} votes (${votes.join(', ')})`,
    );
  }

  private checkTaken(log: RaftNode['log']): void {
    const { prevLogIndex = 0, entries = [] } = this.accepted ?? {};
    for (const [offset, { term }] of entries.entries()) {
      const index = prevLogIndex + offset + 1;
      const held = log[index - 1]?.term;
      if (held === term || held === undefined || index > this.confirmed) continue;
      broken('Log Matching', `${this.id} confirms entry ${index} of term ${term}, and has term ${held} there`);
    }
  }

  private enter(term: number): void {
    if (term <= this.term) return;
    this.term = term;
    this.voters = new Set();
    this.proven = this.confirmed = this.leaderCommit = 0;
  }
}
