import type { Message } from '@quorumkit/raft';
import { describeMessage } from '@toystore/demo/describe-message';
import type { MessageWords } from './recorder.js';

/** A replica's message in the words of the live page. */
export function raftWords(message: Message): MessageWords {
  const { kind, ...words } = describeMessage(message);
  return { topic: kind, ...words };
}
