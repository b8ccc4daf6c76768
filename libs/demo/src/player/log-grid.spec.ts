import { describe, expect, it } from '@jest/globals';
import type { Happening } from '../recording/index.js';
import { cellOf, latestIndexes } from './log-grid.js';
import { RunState } from './run-state.js';

function after(...events: Happening[]): RunState {
  const state = new RunState([
    { name: 'a', kind: 'replica' },
    { name: 'b', kind: 'replica' },
    { name: 'catalog', kind: 'catalog' },
  ]);
  for (const event of events) state.apply({ atMs: 0, ...event });
  return state;
}
const leads = (node: string, term: number): Happening => ({ kind: 'role', node, role: 'leader', term });
const has = (node: string, ...terms: number[]): Happening => ({ kind: 'entries', node, index: 1, terms });
const commits = (node: string, index: number): Happening => ({ kind: 'commit', node, index });
const broken: Happening = { kind: 'broken', promise: 'Leader Completeness', text: '' };
const committedByA = [leads('a', 3), has('a', 1), commits('a', 1)];

describe("the replay player's table of Raft logs", () => {
  it('still shows that an entry was committed after the only replica that knew of the commit has crashed', () => {
    const state = after(...committedByA, { kind: 'process', node: 'a', state: 'dead' });

    expect(cellOf(state, 'a', 1)).toMatchObject({ isCommitted: false, wasCommitted: true });
  });

  it('remembers the first entry committed at an index when a later leader commits a different one there', () => {
    const state = after(...committedByA, leads('b', 4), has('b', 2), commits('b', 1));

    expect(state.onceCommitted.get(1)).toMatchObject({ term: 1, inTerm: 3 });
  });

  it.each([
    ['a later leader', [leads('b', 4), broken], 1],
    ['a replica that has applied another entry', [commits('b', 1), broken], 1],
    ['a deposed leader', [leads('b', 2), broken], undefined],
    ['a follower that lags', [broken], undefined],
    ['a follower whose disk lags its commit index', [commits('b', 1)], undefined],
  ])("flags a missing committed entry only where that violates Raft's safety: %s", (_who, events, term) => {
    expect(cellOf(after(...committedByA, has('b', 2), ...events), 'b', 1).lacks?.term).toBe(term);
  });

  it('does not flag entries that a snapshot has replaced as missing', () => {
    const state = after(...committedByA, leads('b', 4), { kind: 'entries', node: 'b', index: 5, terms: [3] }, broken);

    expect(cellOf(state, 'b', 1)).toMatchObject({ isCompacted: true, lacks: undefined });
  });

  it('records an entry as committed only when the leading replica commits it, not a follower or the catalog service', () => {
    const state = after(has('b', 1), commits('b', 1), leads('catalog', 1), has('catalog', 1), commits('catalog', 1));

    expect(state.onceCommitted.size).toBe(0);
  });

  it('has columns for the last six indexes of the longest log', () => {
    expect(latestIndexes(after(has('a', 1, 1, 1, 1, 1, 1, 1, 1), has('b', 1)), ['a', 'b'])).toEqual([3, 4, 5, 6, 7, 8]);
  });
});
