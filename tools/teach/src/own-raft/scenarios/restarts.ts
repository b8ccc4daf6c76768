import { entriesText } from '../adapter/describe-paper-message.js';
import {
  appendRequest,
  requestVote,
  campaign,
  commits,
  elect,
  hasLogOf,
  isGrant,
  replicate,
  requestFor,
  vote,
} from './moves.js';
import type { Scenario } from './scenario.js';

export const restarts: readonly Scenario[] = [
  {
    name: 'vote-survives-restart',
    promise: 'State Survives Restarts',
    rule: 'currentTerm and votedFor are saved before a message depends on them, and are read back at the start (figure 2).',
    run(group) {
      group.startEmpty(3);
      for (const id of ['r1', 'r2']) campaign(group, id);
      vote(group, 'r1', 'r3');
      for (const id of ['r3', 'r1']) {
        group.restart(id);
        group.expect(
          !isGrant(requestVote(group, 'r2', id)),
          `${id} voted for r1 in term 1, and after a restart votes for r2 in the same term`,
        );
      }
    },
  },
  {
    name: 'term-survives-restart',
    promise: 'State Survives Restarts',
    rule: 'A node saves a higher term before it replies, even if it rejects the request (figure 2).',
    run(group) {
      group.start([1], [], [1]);
      elect(group, 'r1', 'r3');
      group.request(requestFor(group, appendRequest(group, 'r1', 'r2'), 1, 1));
      group.restart('r2');
      const { currentTerm } = group.node('r2');
      group.expect(currentTerm === 2, `r2 has replied in term 2, but restarts in term ${currentTerm}`);
    },
  },
  {
    name: 'log-survives-restart',
    promise: 'State Survives Restarts',
    rule: 'A follower saves its log before it confirms it, and a leader before it counts its own copy (figure 2).',
    run(group) {
      group.start([1, 3], [1, 2, 2, 2, 2], [1, 3]);
      elect(group, 'r1', 'r3');
      const index = group.propose('r1');
      replicate(group, 'r1', 'r2');
      if (!commits(group, 'r1', index))
        return group.blocked('r1 does not commit an entry that two of three nodes have');
      group.restart('r2');
      group.expect(
        hasLogOf(group, 'r2', 'r1'),
        `r2 confirmed the leader's log, but restarts with ${entriesText(group.node('r2').log)}`,
      );
      group.restart('r1');
      group.expect(
        hasLogOf(group, 'r1', 'r2'),
        `r1 committed entry ${index}, but restarts with ${entriesText(group.node('r1').log)}`,
      );
    },
  },
  {
    name: 'restart-commits-nothing',
    promise: 'Follower Commit',
    rule: 'A node starts with commitIndex 0, because its saved entries may never have been committed (figure 2).',
    run(group) {
      group.start([1, 1], [], []);
      group.expect(
        !commits(group, 'r1', 1),
        'r1 treats its saved entries as committed, although no other node has them',
      );
    },
  },
];
