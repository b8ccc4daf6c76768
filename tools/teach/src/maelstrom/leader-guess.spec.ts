import { expect, it } from '@jest/globals';
import { LeaderGuess } from './leader-guess.js';
import { packetOf, type Body } from './packet.js';

type Message = readonly [from: string, to: string, body: Body];

const append = (term: number): Body => ({ type: 'append_entries', term, entries: [] });
const often = (message: Message): Message[] => Array<Message>(30).fill(message);

// prettier-ignore
it.each<[string, Message[], string | undefined]>([
  ['unknown without messages', [], undefined],
  ['not a deposed leader that keeps sending', [['n1', 'n2', append(2)], ...often(['n0', 'n2', append(1)])], 'n1'],
  ['not a busy candidate', [['n1', 'n2', append(2)], ...often(['n0', 'n2', { type: 'request_vote', term: 9 }])], 'n1'],
  ['not a follower that responds', [['n1', 'n2', { type: 'AppendEntries', Term: 2 }], ['n2', 'n1', { type: 'AppendEntriesResult', Term: 2 }]], 'n1'],
  ['the node to which the others forward', [['n1', 'n0', { type: 'read' }], ['n2', 'n0', { type: 'read' }]], 'n0'],
  ['the node that sends requests, not the one that responds', [['n0', 'n1', { type: 'accept_ok' }], ['n1', 'n0', { type: 'accept' }]], 'n1'],
])('LeaderGuess infers the leader from the messages between Maelstrom nodes: the leader is %s', (_what, messages, leader) => {
  const guess = new LeaderGuess();

  for (const [from, to, body] of messages) guess.observe(packetOf({ from, to }, body));

  expect(guess.leader).toBe(leader);
});
