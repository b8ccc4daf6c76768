import { inspect } from 'node:util';
import { broken } from '../broken.js';
import type { LogEntry, Message, PersistentState, RaftNode } from '../starter/raft-node.js';

const kinds = {
  'a whole number from 0': (value) => Number.isSafeInteger(value) && (value as number) >= 0,
  'a whole number from 1': (value) => Number.isSafeInteger(value) && (value as number) >= 1,
  'true or false': (value) => typeof value === 'boolean',
  'a string or null': (value) => value === null || typeof value === 'string',
  'an array': Array.isArray,
  'a method': (value) => typeof value === 'function',
  "'follower', 'candidate' or 'leader'": (value) => value === 'follower' || value === 'candidate' || value === 'leader',
} satisfies Record<string, (value: unknown) => boolean>;

type Shape = Readonly<Record<string, keyof typeof kinds>>;

const count = 'a whole number from 0';
const messages: Record<Message['type'], Shape> = {
  RequestVote: { term: count, lastLogIndex: count, lastLogTerm: count },
  RequestVoteReply: { term: count, voteGranted: 'true or false' },
  AppendEntries: { term: count, prevLogIndex: count, prevLogTerm: count, entries: 'an array', leaderCommit: count },
  AppendEntriesReply: { term: count, success: 'true or false' },
};

/** Formats a value from the student's code, shortened for a verdict. */
export function shown(value: unknown): string {
  return inspect(value, { breakLength: Infinity, compact: true, maxArrayLength: 3, maxStringLength: 60 }).slice(0, 300);
}

export function checkNode(id: string, node: RaftNode): void {
  check(`the node ${id}`, node, {
    role: "'follower', 'candidate' or 'leader'",
    currentTerm: count,
    log: 'an array',
    commitIndex: count,
    tick: 'a method',
    receive: 'a method',
    propose: 'a method',
  });
}

export function checkMessage(from: string, message: Message): void {
  if (!Object.hasOwn(messages, message?.type)) {
    broken('Interface', `${from} sends ${shown(message)}; its type must be one of ${Object.keys(messages).join(', ')}`);
  }
  const what = `the ${message.type} of ${from}`;
  check(what, message, messages[message.type]);
  if (message.type === 'AppendEntriesReply' && message.success) check(what, message, { matchIndex: count });
}

export function checkState(id: string, state: PersistentState): void {
  check(`the state that ${id} saves`, state, { currentTerm: count, votedFor: 'a string or null', log: 'an array' });
}

export function checkProposed(id: string, { log }: RaftNode, wanted: LogEntry): void {
  const last = log.at(-1);
  if (last?.command === wanted.command && last.term === wanted.term) return;
  broken(
    'Interface',
    `after propose('${wanted.command}') the log of ${id} must end with ${shown(wanted)}, not ${shown(last)}`,
  );
}

export function checkEntry(id: string, index: number, entry: LogEntry | undefined): asserts entry is LogEntry {
  check(`entry ${index} of ${id} (log[${index - 1}])`, entry, {
    term: 'a whole number from 1',
    command: 'a string or null',
  });
}

function check(what: string, value: unknown, shape: Shape): void {
  if (typeof value !== 'object' || value === null) broken('Interface', `${what} is ${shown(value)}, not an object`);
  for (const name in shape) {
    const [kind, field] = [shape[name], (value as Record<string, unknown>)[name]];
    if (kind && !kinds[kind](field)) broken('Interface', `${what} has ${name} ${shown(field)}, which must be ${kind}`);
  }
}
