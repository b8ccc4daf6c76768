import { describe, expect, it } from '@jest/globals';

import { isSame, partsOf } from './own-entries.js';

describe('the parts of a Set', () => {
  const membersOf = (...members: unknown[]) => partsOf(new Set(members))[0]?.[1];

  it('are one entry, however many members it has', () => {
    expect(partsOf(new Set(Array(1000).keys())).map(([name]) => name)).toEqual(['members']);
  });

  it.each([
    [['a', NaN], ['a', NaN], true],
    [['a'], ['a', undefined], false],
    [['a', 'b'], ['b', 'a'], false],
    [[{}], [{}], false],
  ])('compare %p with %p as %p', (before, after, expected) => {
    expect(isSame(membersOf(...before), membersOf(...after))).toBe(expected);
  });

  it('equal no other value, and two other values are compared by identity', () => {
    expect([isSame(membersOf(), undefined), isSame([], []), isSame(NaN, NaN)]).toEqual([false, false, true]);
  });
});
