import type { MessageDescription } from '@toystore/simulate/recording/recorder';
import type { LogEntry, Message } from '../starter/raft-node.js';
import { shown } from './shapes.js';

const fields: Record<Message['type'], readonly string[]> = {
  RequestVote: ['term', 'lastLogIndex', 'lastLogTerm'],
  RequestVoteReply: ['term', 'voteGranted'],
  AppendEntries: ['term', 'prevLogIndex', 'prevLogTerm', 'entries', 'leaderCommit'],
  AppendEntriesReply: ['term', 'success', 'matchIndex'],
};
const ownFieldsMax = 4;
const termsShown = 12;

/** Describes a message of a student's Raft: first the fields from figure 2 of the paper, then any extra fields. */
export function describePaperMessage(message: Message): MessageDescription {
  const { type } = message;
  const values = message as unknown as Readonly<Record<string, unknown>>;
  const own = Object.keys(values).filter((name) => name !== 'type' && !fields[type].includes(name));
  const parts = [...fields[type].filter((name) => name in values), ...own.slice(0, ownFieldsMax)].map((name) =>
    name === 'entries' && type === 'AppendEntries'
      ? `entries: ${entriesText(message.entries)}`
      : `${name.slice(0, 40)}: ${shown(values[name]).slice(0, 60)}`,
  );
  const isHeartbeat = type === 'AppendEntries' && message.entries.length === 0;
  return {
    topic: type.startsWith('RequestVote') ? 'vote' : isHeartbeat ? 'heartbeat' : 'entries',
    isAnswer: type.endsWith('Reply'),
    text: `${type} { ${parts.join(', ')} }`,
  };
}

/** Formats log entries as the list of their terms, as the figures of the Raft paper show them. */
export function entriesText(entries: readonly LogEntry[]): string {
  if (entries.length === 0) return '[]';
  const terms = entries.slice(-termsShown).map((entry) => shown(entry?.term));
  const earlier = entries.length > termsShown ? `${entries.length - termsShown} more, then ` : '';
  return `[${earlier}${terms.length === 1 ? 'term' : 'terms'} ${terms.join(' ')}]`;
}
