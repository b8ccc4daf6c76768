import { describe, expect, it } from '@jest/globals';
import type { LogIndex, ReplicaId, Term } from '@quorumkit/raft';
import type { LogMark } from '../format/segment-header.js';
import { run } from '../../testing/log-store/stored-state.js';
import { LogReplay } from './log-replay.js';

const begin: LogMark = {
  hardState: { term: 3 as Term, votedFor: 'a' as ReplicaId },
  snapshot: undefined,
  lastIndex: 0,
};

/** Replays one segment with two entries. The next segment's header (`LogMark`) must match the resulting state. */
function twoEntries(): LogReplay {
  const replay = new LogReplay(begin);
  for (const entry of run(1, 2, 3)) replay.entry(entry);
  return replay;
}

describe('LogReplay, which rebuilds a log from its segment files,', () => {
  it('accepts a segment that continues where the previous segment ended', () => {
    const replay = twoEntries();

    replay.checkMark({ ...begin, lastIndex: 2 });

    expect(replay.finish().entries).toHaveLength(2);
  });

  it.each<[string, LogMark]>([
    ['a longer log', { ...begin, lastIndex: 3 }],
    ['a shorter log', { ...begin, lastIndex: 1 }],
    ['a log with another term', { ...begin, hardState: { ...begin.hardState, term: 4 as Term }, lastIndex: 2 }],
    [
      'a log with another vote',
      { ...begin, hardState: { ...begin.hardState, votedFor: 'b' as ReplicaId }, lastIndex: 2 },
    ],
    ['the log of another store', { ...begin, lastIndex: 2, storeId: 9 }],
  ])('rejects a segment that does not continue the log replayed so far: its header describes %s', (_, mark) => {
    expect(() => twoEntries().checkMark(mark)).toThrow(/it follows a log that ends at index/);
  });

  it.each<[string, (replay: LogReplay) => void, RegExp]>([
    [
      'a gap between entry indexes',
      (replay) => run(4, 4, 3).forEach((entry) => replay.entry(entry)),
      /entry 4 follows entry 2/,
    ],
    ['a term that decreases', (replay) => replay.hardState({ ...begin.hardState, term: 2 as Term }), /from 3 to 2/],
    [
      'a truncation beyond the end of the log',
      (replay) => replay.truncate(4 as LogIndex),
      /truncates the log from entry 4/,
    ],
  ])('rejects a record that is inconsistent with the log replayed so far: %s', (_, replayed, why) => {
    expect(() => replayed(twoEntries())).toThrow(why);
  });
});
