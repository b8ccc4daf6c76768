import { describe, expect, it, jest } from '@jest/globals';
import { LeaderTerm, Leadership } from './index.js';

describe('the names that release 0.9.0 gave to renamed methods', () => {
  it.each([
    ['take', 'beginTerm', Leadership, [{ group: 'orders', term: 3 }], undefined],
    ['leave', 'endTerm', Leadership, [], Promise.resolve()],
    ['call', 'tryCall', LeaderTerm, [() => Promise.resolve('sent'), 100], Promise.resolve('sent')],
    ['rejected', 'failAttempt', LeaderTerm, [{ kind: 'stale_term', term: 4 }], false],
  ])('let %s call %s', (oldName, newName, { prototype }, parameters, result) => {
    const instance = Object.create(prototype);
    const renamed = jest.spyOn(instance, newName).mockReturnValue(result);

    expect(instance[oldName](...parameters)).toBe(result);
    expect(renamed.mock.calls).toEqual([parameters]);
  });
});
