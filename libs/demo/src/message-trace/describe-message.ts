import type { PeerTransport } from '@quorumkit/leader';
import type { TracedMessage } from '@toystore/contracts';

export type Message = Parameters<PeerTransport['send']>[0]['message'];

export type MessageDescription = Pick<TracedMessage, 'kind' | 'isAnswer' | 'text'>;

/** Describes a Raft message for the trace, for readers who know the Raft paper or are learning it. */
export function describeMessage(message: Message): MessageDescription {
  const { term } = message;
  switch (message.kind) {
    case 'preVoteRequest':
      return { kind: 'vote', isAnswer: false, text: `PreVote: term=${term}` };
    case 'voteRequest':
      return { kind: 'vote', isAnswer: false, text: `RequestVote: requests a vote for term ${term}` };
    case 'preVoteResponse':
      return { kind: 'vote', isAnswer: true, text: `PreVote response: voteGranted=${message.granted}` };
    case 'voteResponse':
      return {
        kind: 'vote',
        isAnswer: true,
        text: message.granted
          ? `RequestVote response: grants a vote for term ${term}`
          : 'RequestVote response: denies the vote',
      };
    case 'heartbeatRequest':
      return { kind: 'heartbeat', isAnswer: false, text: `Heartbeat: term=${term}` };
    case 'heartbeatResponse':
      return { kind: 'heartbeat', isAnswer: true, text: 'Heartbeat response' };
    case 'appendRequest': {
      const count = message.entries.length;
      const from = message.prevLogIndex + 1;
      return {
        kind: 'entries',
        isAnswer: false,
        text:
          count === 0
            ? `AppendEntries: prevLogIndex=${from - 1}`
            : count === 1
              ? `AppendEntries: entries=${from}`
              : `AppendEntries: entries=${from}–${from + count - 1}`,
      };
    }
    case 'appendResponse':
      return {
        kind: 'entries',
        isAnswer: true,
        text:
          message.matchIndex === undefined
            ? 'AppendEntries response: success=false'
            : `AppendEntries response: matchIndex=${message.matchIndex}`,
      };
    default:
      return { kind: 'other', isAnswer: message.kind.endsWith('Response'), text: message.kind };
  }
}
