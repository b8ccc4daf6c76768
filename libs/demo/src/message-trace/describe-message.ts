import type { PeerTransport } from '@quorumkit/leader';
import type { TracedMessageKind } from '@toystore/contracts';

export type Message = Parameters<PeerTransport['send']>[0]['message'];

export interface MessageWords {
  readonly kind: TracedMessageKind;
  readonly isAnswer: boolean;
  readonly text: string;
}

/** What a message says, for somebody who knows the paper or is about to. */
export function describeMessage(message: Message): MessageWords {
  const { term } = message;
  switch (message.kind) {
    case 'preVoteRequest':
      return { kind: 'vote', isAnswer: false, text: `Could I win term ${term}?` };
    case 'voteRequest':
      return { kind: 'vote', isAnswer: false, text: `Your vote for term ${term}?` };
    case 'preVoteResponse':
      return { kind: 'vote', isAnswer: true, text: message.granted ? 'You could' : 'You could not' };
    case 'voteResponse':
      return { kind: 'vote', isAnswer: true, text: message.granted ? `My vote for term ${term}` : 'No vote' };
    case 'heartbeatRequest':
      return { kind: 'heartbeat', isAnswer: false, text: `I lead in term ${term}` };
    case 'heartbeatResponse':
      return { kind: 'heartbeat', isAnswer: true, text: 'I follow' };
    case 'appendRequest': {
      const count = message.entries.length;
      const from = message.prevLogIndex + 1;
      return {
        kind: 'entries',
        isAnswer: false,
        text:
          count === 0
            ? `Do you have entry ${from - 1}?`
            : count === 1
              ? `Entry ${from}`
              : `Entries ${from}–${from + count - 1}`,
      };
    }
    case 'appendResponse':
      return {
        kind: 'entries',
        isAnswer: true,
        text:
          message.matchIndex === undefined
            ? 'Something before it is missing here'
            : `On my disk to ${message.matchIndex}`,
      };
    default:
      return { kind: 'other', isAnswer: message.kind.endsWith('Response'), text: message.kind };
  }
}
