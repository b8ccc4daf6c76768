import { expect, it } from '@jest/globals';
import { NoLeaderError, NotLeaderError } from './leader-errors.js';

const full = new Error('too many connections for role "app".');
const named = 'Group main could not be reached within 5000 ms: too many connections for role "app".';
const unnamed = 'No leader of group main was found within 5000 ms.';

it.each([
  ['a database error', full, named],
  ['a database error inside another NoLeaderError', new NoLeaderError('main', 1, { cause: full }), named],
  ['a rejection by a follower', new NotLeaderError('a', undefined, 1), unnamed],
  ['nothing', undefined, unnamed],
])('the message of a NoLeaderError names the underlying problem if its cause is %s', (_what, cause, problem) => {
  expect(new NoLeaderError('main', 5000, { cause }).message).toBe(`${problem} Nothing was written; try again later.`);
});
