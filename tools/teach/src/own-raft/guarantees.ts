/**
 * The guarantees that a student's Raft implementation is checked against, each with the rule that upholds it. Sections
 * and figures refer to the Raft paper.
 */
export const ownRaftGuarantees = {
  'Election Safety': 'A term has at most one leader (§5.2).',
  'Majority of Votes':
    'A candidate leads once more than half of all nodes have voted for it in its current term; a repeated reply counts once (§5.2).',
  'One Vote a Term': 'A node votes for one candidate in a term, and remembers that after a restart (§5.2).',
  'Terms Are Adopted': 'A node that sees a higher term, in a request or a reply, adopts it and follows (§5.1).',
  'Stale Terms Are Refused': 'A request from an earlier term is rejected (§5.1).',
  'Stable Leader': 'A leader sends heartbeats, and each one resets the election timer of its follower (§5.2).',
  'Persisted Before Sent':
    'Term, vote and entries are saved before the message that depends on them is sent (figure 2).',
  'Leader Append-Only': 'A leader never overwrites or deletes its own entries (§5.3).',
  'Log Matching':
    'A follower takes entries only if its log has prevLogTerm at prevLogIndex, and puts them right after that index, in place of any that conflict (§5.3).',
  'Honest Match': 'A follower confirms no more than the request proved: prevLogIndex plus its entries (§5.3).',
  'Confirmed Entries Stay':
    'A follower truncates its log only where an entry conflicts, because a request may arrive after a later one (§5.3).',
  'Durable Majority': 'An entry is committed only when more than half of all nodes have it on disk (§5.3).',
  'Commit Rule': 'A leader commits by counting replicas only for an entry of its own term (§5.4.2, figure 8).',
  'Follower Commit':
    'A follower commits up to leaderCommit or the last entry of the request, whichever is lower (figure 2).',
  'Leader Completeness':
    'A leader has every committed entry, because no node votes for a candidate whose log is less up to date: by last term first, then by length (§5.4.1).',
  'State Machine Safety': 'All nodes apply the same entry at an index (§5.4.3).',
  'Committed Once': 'A proposed command is appended once.',
  'Acknowledged Once': 'A command that a client saw succeed is in the committed log.',
  Linearizability: 'The responses to clients are consistent with a single order of their operations (§8).',
  'Election Timeout': 'A follower or candidate whose election timeout elapses starts a new election (§5.2).',
  'Random Timeouts': 'Each election timeout is picked at random, so that split votes do not repeat (§5.2).',
  'Timer Resets':
    'The election timer is reset by AppendEntries from the current leader, by granting a vote and by starting an election, and by nothing else (figure 2).',
  'Votes Are Granted':
    'A node that has not voted in the term votes for a candidate whose log is at least as up to date as its own (figure 2).',
  'Candidate Steps Down': 'A candidate that receives AppendEntries of its term becomes a follower (§5.2).',
  'Accurate Messages': "The terms, indexes and entries in a message are those of its sender's state (figure 2).",
  'Followers Catch Up':
    "A leader lowers nextIndex after a rejection, and resends entries until the follower's log equals its own (§5.3).",
  'Commits Advance':
    'A leader commits an entry of its term once a majority has it, and sends that index as leaderCommit (§5.3).',
  'State Survives Restarts': 'currentTerm, votedFor and the log are saved, and are read back at the start (figure 2).',
  'Progress With a Majority':
    'A majority that can communicate elects a leader and commits commands without the other nodes (§2).',
  'Scenario Setup': 'The steps that lead up to a scenario work: elections, votes and replication without faults.',
  Liveness:
    'After the faults a leader is elected, commands commit, and every follower catches up; also in a group of one (§5.2, §5.3).',
  Loads: 'The file compiles and exports createNode.',
  Interface: 'The node implements the interface in raft-node.ts.',
  'No Crash': 'The program neither throws nor ends its process.',
  'No Hang': 'Every call returns.',
  'No Flood': 'The program sends a bounded amount of messages.',
  'Bounded Memory': 'The program stays within its memory limit.',
} as const;

export type OwnRaftGuarantee = keyof typeof ownRaftGuarantees;
