import type { TraceEvent } from '@quorumkit/raft';

export interface TraceLine {
  readonly level: 'error' | 'warn' | 'log' | 'debug';
  readonly text: string;
}

/**
 * Converts a Raft trace event into a log line. The level is `error` if an external fault has violated a guarantee,
 * `warn` if a member is degraded, `log` for events that affect leadership, and `debug` for everything else.
 */
export function describeTrace(event: TraceEvent): TraceLine {
  switch (event.kind) {
    case 'becameFollower':
      return {
        level: 'log',
        text: `follower in term ${event.term}, leader ${event.leader ?? 'unknown'}: ${event.why}`,
      };
    case 'preVoteStarted':
      return { level: 'debug', text: `starts a pre-vote for term ${event.term}: ${event.why}` };
    case 'electionStarted':
      return { level: 'log', text: `candidate in term ${event.term}: ${event.why}` };
    case 'voteGranted':
      return { level: 'debug', text: `votes for ${event.candidate} in term ${event.term}` };
    case 'voteRefused':
      return { level: 'debug', text: `denies ${event.candidate} its vote in term ${event.term}: ${event.why}` };
    case 'becameLeader':
      return { level: 'log', text: `leader in term ${event.term}, elected by ${event.votes.join(', ')}` };
    case 'committedInTerm':
      return { level: 'debug', text: `the first entry of term ${event.term} is committed at index ${event.index}` };
    case 'logTruncated':
      return { level: 'log', text: `removed uncommitted entries from index ${event.from} on (term ${event.term})` };
    case 'leaderForgotten':
      return { level: 'log', text: `stops following leader ${event.leader ?? 'unknown'} of term ${event.term}` };
    case 'nominationRefused':
      return { level: 'debug', text: `rejects a nomination in term ${event.term}: ${event.why}` };
    case 'transferStarted':
      return { level: 'log', text: `transfers leadership of term ${event.term} to ${event.target}` };
    case 'transferAborted':
      return { level: 'log', text: `aborts the leadership transfer to ${event.target}: ${event.why}` };
    case 'followerRegressed':
      return {
        level: 'error',
        text:
          `${event.peer} has lost acknowledged entries: its log ends before ${event.conflictIndex}, but it had acknowledged index ${event.matchIndex}. ` +
          'Its disk was rolled back, or its folder was replaced by an older copy, so it may also have lost its votes. ' +
          'The leader resends the entries. Stop the member, empty its folder and start it again. It then does not count towards a quorum until it has caught up.',
      };
    case 'memberLostStore':
      return {
        level: 'warn',
        text: `${event.peer} has lost its store and starts with an empty one (${event.storeId}): it does not count towards a quorum until it has caught up`,
      };
    case 'messageDropped':
      return { level: 'debug', text: `drops a ${event.messageKind} from ${event.from}: ${event.why}` };
    default:
      // The switch is deliberately not exhaustive, because an unknown event should still be logged.
      return { level: 'debug', text: JSON.stringify(event) };
  }
}
