import { describe, expect, it } from '@jest/globals';
import type { Happening } from '../recording/index.js';
import { RunState } from './run-state.js';

function after(...events: Happening[]): RunState {
  const state = new RunState();
  for (const event of events) state.apply({ atMs: 0, ...event });
  return state;
}
const node = 'a';

describe("a node's state in the playback of a recorded simulation", () => {
  it("applies a log append event by replacing all entries from the event's index on, and allows a gap before that index", () => {
    const state = after(
      { kind: 'entries', node, index: 1, terms: [1, 1, 1] },
      { kind: 'entries', node, index: 2, terms: [2] },
      { kind: 'entries', node, index: 9, terms: [3] },
    );

    expect(state.of(node).entries.map(({ index, term }) => `${index}@${term}`)).toEqual(['1@1', '2@2', '9@3']);
  });

  it('keeps its log in a crash, and loses its role, vote and cache', () => {
    const dead = after(
      { kind: 'role', node, role: 'leader', term: 1 },
      { kind: 'vote', node, candidate: node, term: 1 },
      { kind: 'entries', node, index: 1, terms: [1] },
      { kind: 'value', node, topic: 'cache', key: 'tux', value: '3' },
      { kind: 'process', node, state: 'dead' },
    ).of(node);

    expect([dead.entries.length, dead.role, dead.vote, dead.values.cache.size]).toEqual([1, undefined, undefined, 0]);
  });

  it('stays partitioned in one direction when only the other direction is healed', () => {
    const state = after(
      { kind: 'cut', from: 'a', to: 'b', oneWay: false },
      { kind: 'mend', from: 'a', to: 'b', oneWay: true },
    );

    expect([[...state.of('a').cutFrom], [...state.of('b').cutFrom]]).toEqual([[], ['a']]);
  });
});
