import { toLogIndex, toTerm, type Entry, type Message as CoreMessage } from '@quorumkit/raft';
import { unreachable } from '@quorumkit/raft/internal';
import { broken } from '../broken.js';
import type { LogEntry, Message } from '../starter/raft-node.js';
import { checkEntry, shown } from './shapes.js';

const noData = new Uint8Array();

/**
 * Converts between the paper's entries and messages, which a student uses, and the core's, which the checkers read.
 * Each run has its own instance.
 */
export class Translation {
  private readonly commands = new Map<string, Uint8Array>();
  private readonly names = new Map<Uint8Array, string>();
  private readonly originals = new WeakMap<CoreMessage, string>();
  private sent = 0;

  /** Assigns a short name, such as `c1`, that replaces a command's bytes in a student's log. Empty data is a no-op. */
  nameCommand(data: Uint8Array): string {
    const name = `c${this.commands.size + 1}`;
    this.commands.set(name, data);
    this.names.set(data, name);
    return name;
  }

  toCoreEntry(holder: string, index: number, entry: LogEntry | undefined): Entry {
    checkEntry(holder, index, entry);
    const data = entry.command === null ? noData : this.commands.get(entry.command);
    if (data === undefined) {
      broken(
        'Interface',
        `entry ${index} of ${holder} has the command ${shown(entry.command)}, which no client proposed; the command of a no-op is null`,
      );
    }
    return { index: toLogIndex(index), term: toTerm(entry.term), kind: data.length === 0 ? 'noop' : 'command', data };
  }

  fromCoreEntry({ term, data }: Entry): LogEntry {
    return { term, command: this.names.get(data) ?? null };
  }

  /** @param json the serialized message, which the receiving node gets. */
  toCoreMessage(from: string, message: Message, json: string): CoreMessage {
    const translated = this.translate(from, message);
    this.originals.set(translated, json);
    return translated;
  }

  fromCoreMessage(message: CoreMessage): Message {
    return JSON.parse(this.jsonOf(message)) as Message;
  }

  jsonOf(message: CoreMessage): string {
    return this.originals.get(message) ?? '';
  }

  private translate(from: string, message: Message): CoreMessage {
    const requestId = (this.sent += 1);
    const term = toTerm(message.term);
    switch (message.type) {
      case 'RequestVote':
        return {
          kind: 'voteRequest',
          requestId,
          term,
          lastLogIndex: toLogIndex(message.lastLogIndex),
          lastLogTerm: toTerm(message.lastLogTerm),
          leadershipTransfer: false,
        };
      case 'RequestVoteReply':
        return { kind: 'voteResponse', requestId, term, granted: message.voteGranted };
      case 'AppendEntries':
        return {
          kind: 'appendRequest',
          requestId,
          term,
          prevLogIndex: toLogIndex(message.prevLogIndex),
          prevLogTerm: toTerm(message.prevLogTerm),
          entries: message.entries.map((entry, offset) =>
            this.toCoreEntry(from, message.prevLogIndex + offset + 1, entry),
          ),
          commitIndex: toLogIndex(message.leaderCommit),
        };
      case 'AppendEntriesReply':
        return {
          kind: 'appendResponse',
          requestId,
          term,
          matchIndex: message.success ? toLogIndex(message.matchIndex) : undefined,
          conflict: undefined,
        };
      default:
        return unreachable(message);
    }
  }
}

/** Rewrites a violation message of the Raft checkers with the names that students know from raft-node.ts. */
export function withStudentNames(detail: string): string {
  return detail
    .replace(
      /^(\w+) calls (\d+) \(term (\d+)\) committed, but it is only on the disks of (.+)/,
      (_all, id, index, term, holders: string) => {
        const disks =
          holders === 'nobody' ? 'no disk' : `only the ${holders.includes(',') ? 'disks' : 'disk'} of ${holders}`;
        return `${id} committed entry ${index} of term ${term}, which was on ${disks}`;
      },
    )
    .replace(/ and commits (\d+) of term (\d+) by counting$/, ' and commits entry $1 of term $2 by counting its copies')
    .replace(/^within (\d+) ms after the faults it must hold/, '$1 ms after the faults, this had still not happened')
    .replace('after a voteResponse', 'after a RequestVoteReply')
    .replace('after a appendRequest', 'after an AppendEntries')
    .replace('after a appendResponse', 'after an AppendEntriesReply');
}
