import type { Message } from '@quorumkit/raft';
import { bytesOf, textOf } from '@quorumkit/raft/internal/testing';
import { describeRaftMessage } from './describe-raft-message.js';

const messageOf = (fields: object): Message => ({ requestId: 1, term: 3, ...fields }) as Message;
const append = messageOf({
  kind: 'appendRequest',
  prevLogIndex: 4,
  prevLogTerm: 2,
  commitIndex: 1,
  entries: [
    { index: 5, term: 3, kind: 'noop', data: bytesOf('no-op') },
    { index: 6, term: 3, kind: 'command', data: bytesOf('x=1') },
  ],
});

describe('the description of a Raft message', () => {
  it.each([
    [
      append,
      'AppendEntries term=3 prevLogIndex=4 prevLogTerm=2 entries=[5–6] leaderCommit=1',
      'AppendEntries [5–6] t3, prev 4/t2',
    ],
    [messageOf({ kind: 'appendResponse' }), 'AppendEntries response term=3 success=false', 'rejected: my term is 3'],
    [
      messageOf({ kind: 'voteRequest', lastLogIndex: 2, lastLogTerm: 1 }),
      'RequestVote term=3 lastLogIndex=2 lastLogTerm=1',
      'RequestVote t3, last 2/t1',
    ],
    [
      messageOf({ kind: 'voteResponse', granted: false }),
      'RequestVote response term=3 voteGranted=false',
      'vote denied, t3',
    ],
  ])('uses the RPC and field names of the Raft paper (%#)', (message, text, label) => {
    expect(describeRaftMessage(message)).toMatchObject({ text, label });
  });

  it('lists every log entry in the full text, and omits no-op entries from the short label', () => {
    expect(describeRaftMessage(append, ({ data }) => textOf(data))).toMatchObject({
      text: expect.stringContaining('entries=[no-op, x=1]'),
      label: 'AppendEntries [x=1] t3, prev 4/t2',
    });
  });
});
