import { entriesText } from '../adapter/describe-paper-message.js';
import type { Group } from './group.js';
import { requestVote, campaign, isGrant } from './moves.js';
import type { Scenario } from './scenario.js';

type Logs = readonly [candidate: readonly number[], voter: readonly number[]];

function expectVotes(group: Group, isExpected: boolean, cases: readonly Logs[]): void {
  for (const [candidate, voter] of cases) {
    group.start(candidate, voter, []);
    campaign(group, 'r1');
    const [theirs, own] = ['r1', 'r2'].map((id) => entriesText(group.node(id).log));
    group.expect(
      isGrant(requestVote(group, 'r1', 'r2')) === isExpected,
      `r2, with the log ${own}, ${isExpected ? 'denies its vote to' : 'votes for'} r1, whose log ${theirs} is ${isExpected ? 'more' : 'less'} up to date`,
    );
  }
}

export const restriction: readonly Scenario[] = [
  {
    name: 'outdated-candidate-is-denied',
    promise: 'Leader Completeness',
    rule: "A node denies its vote if its own last entry has a higher term than the candidate's, or the same term and a higher index (§5.4.1).",
    // prettier-ignore
    run: (group) => expectVotes(group, false, [[[], [1]], [[1], [1, 1]], [[1, 1], [1, 2]], [[1, 1, 1], [1, 2]], [[1], [1, 2]]]),
  },
  {
    name: 'up-to-date-candidate-is-accepted',
    promise: 'Votes Are Granted',
    rule: 'Logs are compared by the term of their last entries, and by their length only if those terms are equal (§5.4.1).',
    // prettier-ignore
    run: (group) => expectVotes(group, true, [[[1], []], [[1, 1], [1]], [[1, 2], [1, 1]], [[1, 2], [1, 1, 1]]]),
  },
];
