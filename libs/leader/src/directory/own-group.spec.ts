import { describe, expect, it } from '@jest/globals';
import { groupNamedByMost } from './own-group.js';

const members = ['n1', 'n2', 'n3'].map((id) => ({ id }));

describe("the group id that a client outside the group (LeaderDirectory) picks from the members' status responses", () => {
  const cases: [string, Record<string, string>, string | undefined][] = [
    ['the id that most members report', { n1: 'b', n2: 'a', n3: 'a' }, 'a'],
    ['the id that the first member reports if there is a tie', { n3: 'a', n1: 'b' }, 'b'],
    ['unknown when no member reports one', {}, undefined],
    ['unknown when only a non-member reports an id', { z: 'a' }, undefined],
  ];
  it.each(cases)('is decided by counting the ids that members report, so it is %s', (_, named, groupId) => {
    expect(groupNamedByMost(members, new Map(Object.entries(named)))).toBe(groupId);
  });
});
