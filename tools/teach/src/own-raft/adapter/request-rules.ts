import { broken } from '../broken.js';
import type { Message, RaftNode } from '../starter/raft-node.js';
import { describePaperMessage } from './describe-paper-message.js';

/**
 * Checks that a Raft message's fields, such as its term, match its sender's state. A wrong field would otherwise show
 * much later, as a follower that never catches up.
 *
 * @param node the sender, after the call in which it sent the message
 */
export function checkAccurate(id: string, message: Message, node: RaftNode): void {
  const problem = problemOf(message, node);
  if (problem !== undefined)
    broken('Accurate Messages', `${id} sends ${describePaperMessage(message).text}, but ${problem}`);
}

function problemOf(message: Message, { currentTerm, role, log, commitIndex }: RaftNode): string | undefined {
  if (message.term > currentTerm) return `its currentTerm is ${currentTerm}`;
  if (message.term < currentTerm) return undefined;
  const termAt = (index: number): number => log[index - 1]?.term ?? 0;
  if (message.type === 'RequestVote' && role === 'candidate') {
    if (message.lastLogIndex !== log.length) return `its last entry has index ${log.length}`;
    if (message.lastLogTerm !== termAt(log.length)) return `its last entry has term ${termAt(log.length)}`;
  }
  if (message.type !== 'AppendEntries') return undefined;
  const { prevLogIndex, prevLogTerm, entries, leaderCommit } = message;
  if (role === 'candidate') return 'it is a candidate';
  if (role !== 'leader') return undefined;
  if (prevLogIndex > log.length) return `its log ends at index ${log.length}`;
  if (prevLogTerm !== termAt(prevLogIndex))
    return `prevLogTerm must be ${termAt(prevLogIndex)}, the term of its entry at index ${prevLogIndex}`;
  if (leaderCommit > commitIndex) return `its commitIndex is ${commitIndex}`;
  const differs = entries.findIndex((entry, offset) => {
    const own = log[prevLogIndex + offset];
    return own === undefined || own.term !== entry?.term || own.command !== entry.command;
  });
  return differs < 0 ? undefined : `entries[${differs}] is not its entry at index ${prevLogIndex + differs + 1}`;
}
