import type { Message } from '@quorumkit/raft';
import { describeMessage } from '@toystore/demo/describe-message';
import type { MessageWords } from './recorder.js';

/** A replica's message in the words of the live page. */
export function raftWords(message: Message): MessageWords {
  const { kind, ...words } = describeMessage(message);
  // A deposed leader learns of its successor from these two.
  const isRefusal =
    message.kind === 'appendResponse' && message.matchIndex === undefined && message.conflict === undefined;
  const tellsTerm = isRefusal || message.kind === 'heartbeatResponse';
  return { topic: kind, ...words, ...(tellsTerm && { text: `I am in term ${message.term}` }) };
}
