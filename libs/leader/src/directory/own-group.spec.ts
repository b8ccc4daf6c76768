import { describe, expect, it } from '@jest/globals';
import { groupNamedByMost } from './own-group.js';

const members = ['n1', 'n2', 'n3'].map((id) => ({ id }));

describe('the group of a directory', () => {
  const cases: [string, Record<string, string>, string | undefined][] = [
    ['the one that most members name', { n1: 'b', n2: 'a', n3: 'a' }, 'a'],
    ['of equally many, the one of the first member', { n3: 'a', n1: 'b' }, 'b'],
    ['unknown when no member reports one', {}, undefined],
    ['none that only a stranger names', { z: 'a' }, undefined],
  ];
  it.each(cases)('is %s', (_, named, groupId) => {
    expect(groupNamedByMost(members, new Map(Object.entries(named)))).toBe(groupId);
  });
});
