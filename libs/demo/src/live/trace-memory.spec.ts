import { describe, expect, it } from '@jest/globals';
import type { TracedMessageKind, TracedMessage } from '@toystore/contracts';
import { TraceMemory } from './trace-memory.js';

const note = (atMs: number, isSent: boolean, kind: TracedMessageKind = 'vote', request = 1): TracedMessage => ({
  from: 'order-2',
  to: 'order-1',
  kind,
  isAnswer: false,
  request,
  isSent,
  atMs,
  text: 'RequestVote: requests a vote for term 7',
});
const told = (replica: string, nowMs: number, notes: readonly TracedMessage[]) => ({
  replica,
  nowMs,
  entries: [],
  commitIndex: 0,
  notes,
});

describe('the memory of Raft messages', () => {
  it("merges the sender's and the receiver's record of a message, in either order", () => {
    const memory = new TraceMemory();
    memory.add([told('order-1', 110, [note(103, false)]), told('order-2', 111, [])]);
    memory.add([told('order-2', 120, [note(100, true), note(115, true, 'entries', 2)])]);

    expect(memory.between(0, 200)).toMatchObject([
      { kind: 'vote', sentMs: 100, heardMs: 103 },
      { kind: 'entries', sentMs: 115, heardMs: undefined },
    ]);
    expect(memory.nowMs).toBe(120);
  });

  it('finds the time span of the last election, and drops messages older than 30 seconds', () => {
    const memory = new TraceMemory();
    expect(memory.lastElection()).toBeUndefined();
    memory.add([
      told('order-2', 9_000, [
        note(1_000, true),
        note(8_000, true, 'vote', 2),
        note(8_300, true, 'vote', 3),
        note(8_900, true, 'heartbeat', 4),
      ]),
    ]);

    expect(memory.lastElection()).toEqual({ fromMs: 8_000, toMs: 8_300 });

    memory.add([told('order-2', 60_000, [])]);
    expect(memory.lastElection()).toBeUndefined();
  });
});
