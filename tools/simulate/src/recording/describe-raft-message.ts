import type { Entry, Message } from '@quorumkit/raft';
import type { MessageDescription } from './recorder.js';

type Of<Kind extends Message['kind']> = Extract<Message, { kind: Kind }>;

/**
 * A replica's message with the names and fields of figure 2 of the Raft paper. The label abbreviates term 3 as `t3`,
 * and index 2 of term 1 as `2/t1`.
 *
 * @param valueOf names an entry's command; without it, entries are listed by index.
 */
export function describeRaftMessage(message: Message, valueOf?: (entry: Entry) => string): MessageDescription {
  const { term } = message;
  switch (message.kind) {
    case 'preVoteRequest':
    case 'voteRequest': {
      const name = message.kind === 'voteRequest' ? 'RequestVote' : 'PreVote';
      const { lastLogIndex, lastLogTerm } = message;
      return {
        topic: 'vote',
        isAnswer: false,
        text: `${name} term=${term} lastLogIndex=${lastLogIndex} lastLogTerm=${lastLogTerm}`,
        label: `${name} t${term}${lastLogIndex === 0 ? '' : `, last ${lastLogIndex}/t${lastLogTerm}`}`,
      };
    }
    case 'preVoteResponse':
    case 'voteResponse': {
      const [name, vote] = message.kind === 'voteResponse' ? ['RequestVote', 'vote'] : ['PreVote', 'pre-vote'];
      return {
        topic: 'vote',
        isAnswer: true,
        text: `${name} response term=${term} voteGranted=${message.granted}`,
        label: `${vote} ${message.granted ? 'granted' : 'denied'}, t${term}`,
      };
    }
    case 'heartbeatRequest':
      return {
        topic: 'heartbeat',
        isAnswer: false,
        text: `Heartbeat term=${term} leaderCommit=${message.commitIndex}`,
        label: `Heartbeat t${term}, commit ${message.commitIndex}`,
      };
    case 'heartbeatResponse':
      return {
        topic: 'heartbeat',
        isAnswer: true,
        text: `Heartbeat response term=${term}`,
        label: `my term is ${term}`,
      };
    case 'appendRequest':
      return describeAppend(message, valueOf);
    case 'appendResponse': {
      const { matchIndex, conflict } = message;
      const outcome = matchIndex === undefined ? 'success=false' : `success=true matchIndex=${matchIndex}`;
      const rejection = conflict === undefined ? `rejected: my term is ${term}` : 'rejected: logs do not match';
      return {
        topic: 'entries',
        isAnswer: true,
        text: `AppendEntries response term=${term} ${outcome}`,
        label: matchIndex === undefined ? rejection : `success, match ${matchIndex}`,
      };
    }
    default: {
      const name = message.kind.startsWith('snapshot') ? 'InstallSnapshot' : 'TimeoutNow';
      const isResponse = message.kind.endsWith('Response');
      return { topic: 'other', isAnswer: isResponse, text: `${name}${isResponse ? ' response' : ''} term=${term}` };
    }
  }
}

function describeAppend(
  { term, prevLogIndex, prevLogTerm, entries, commitIndex }: Of<'appendRequest'>,
  valueOf: ((entry: Entry) => string) | undefined,
): MessageDescription {
  const indexes =
    entries.length > 1 ? [`${prevLogIndex + 1}–${prevLogIndex + entries.length}`] : entries.map(({ index }) => index);
  const all = valueOf ? entries.map(valueOf) : indexes;
  const commands = valueOf ? entries.filter(({ kind }) => kind === 'command').map(valueOf) : indexes;
  const carried = commands.length === 0 ? '' : ` [${commands.join(', ')}]`;
  return {
    topic: 'entries',
    isAnswer: false,
    text: `AppendEntries term=${term} prevLogIndex=${prevLogIndex} prevLogTerm=${prevLogTerm} entries=[${all.join(', ')}] leaderCommit=${commitIndex}`,
    label: `AppendEntries${carried} t${term}${prevLogIndex === 0 ? '' : `, prev ${prevLogIndex}/t${prevLogTerm}`}`,
  };
}
