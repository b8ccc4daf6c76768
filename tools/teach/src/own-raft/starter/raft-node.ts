// The interface between your Raft and the tests. The names are those of figure 2 of the Raft paper.
//
// Your file may import other files and packages. TypeScript types are stripped without being checked, but the values
// that you pass to the host are validated. In your files, `Date` and `performance.now` use virtual time, `Math.random`
// is seeded, and timers are not available. Output from `console.log` appears in the verdict and in the recording.

/** Export this as `createNode`. Each start of a node loads your files again, so nodes share no module variables. */
export type CreateNode = (host: Host) => RaftNode;

/** One Raft node. Its methods are synchronous, and the tests read its four fields after every method call. */
export interface RaftNode {
  readonly role: 'follower' | 'candidate' | 'leader';
  readonly currentTerm: number;
  /** `log[0]` is the entry at index 1. */
  readonly log: readonly LogEntry[];
  /** The host applies the entries through this index, and responds to their clients. */
  readonly commitIndex: number;
  /** Called about every 10 ms. */
  tick(): void;
  receive(from: string, message: Message): void;
  /** Called on a leader only, which appends the command to its log before it returns. */
  propose(command: string): void;
}

/** What the tests provide to your Raft node: its settings, clock, network and disk. */
export interface Host {
  readonly id: string;
  /** The ids of the other nodes, of which there are zero to four. */
  readonly peers: readonly string[];
  /** The interval between a leader's heartbeats. This and `electionTimeoutMs` differ between test runs. */
  readonly heartbeatMs: number;
  /** Pick each election timeout at random between this value and twice this value. */
  readonly electionTimeoutMs: number;
  /** The state on disk when the node started. At the first start, it is term 0, no vote and no entries. */
  readonly saved: PersistentState;
  /** The time in milliseconds. The clock may stand still, drift or jump ahead, but never goes back. */
  now(): number;
  /** Returns a seeded random number in [0, 1). */
  random(): number;
  /** Sends a copy of the message as JSON. Messages may be lost, delayed, reordered and duplicated. */
  send(to: string, message: Message): void;
  /** Returns when the state is on disk. The node may die before that. */
  save(state: PersistentState): void;
}

export interface PersistentState {
  readonly currentTerm: number;
  readonly votedFor: string | null;
  readonly log: readonly LogEntry[];
}

export interface LogEntry {
  readonly term: number;
  /** The command that was passed to `propose`, or null for a no-op entry that the leader added itself. */
  readonly command: string | null;
}

/** You may add your own fields to a message, and the host delivers them. */
export type Message = RequestVote | RequestVoteReply | AppendEntries | AppendEntriesReply;

export interface RequestVote {
  readonly type: 'RequestVote';
  readonly term: number;
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
}

export interface RequestVoteReply {
  readonly type: 'RequestVoteReply';
  readonly term: number;
  readonly voteGranted: boolean;
}

export interface AppendEntries {
  readonly type: 'AppendEntries';
  readonly term: number;
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  readonly entries: readonly LogEntry[];
  readonly leaderCommit: number;
}

export interface AppendEntriesReply {
  readonly type: 'AppendEntriesReply';
  readonly term: number;
  readonly success: boolean;
  /**
   * On success, `prevLogIndex + entries.length` of the request, because a reply does not identify its request. On
   * failure, you may use it for your own purposes, such as a hint for `nextIndex`, or leave it at 0.
   */
  readonly matchIndex: number;
}
