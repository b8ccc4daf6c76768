import { describe, expect, it } from '@jest/globals';
import type { TracedMessageKind, TracedMessage } from '@toystore/contracts';
import { TraceMemory } from './trace-memory.js';

const traced = (atMs: number, isSent: boolean, kind: TracedMessageKind = 'vote', request = 1): TracedMessage => ({
  from: 'order-2',
  to: 'order-1',
  kind,
  isAnswer: false,
  request,
  isSent,
  atMs,
  text: 'RequestVote: requests a vote for term 7',
});
const traceOf = (replica: string, nowMs: number, notes: readonly TracedMessage[]) => ({
  replica,
  nowMs,
  entries: [],
  commitIndex: 0,
  notes,
});

describe("TraceMemory, the demo page's buffer of recent Raft messages", () => {
  it("merges the sender's and the receiver's record of a message, in either order", () => {
    const memory = new TraceMemory();
    memory.add([traceOf('order-1', 110, [traced(103, false)]), traceOf('order-2', 111, [])]);
    memory.add([traceOf('order-2', 120, [traced(100, true), traced(115, true, 'entries', 2)])]);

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
      traceOf('order-2', 9_000, [
        traced(1_000, true),
        traced(8_000, true, 'vote', 2),
        traced(8_300, true, 'vote', 3),
        traced(8_900, true, 'heartbeat', 4),
      ]),
    ]);

    expect(memory.lastElection()).toEqual({ fromMs: 8_000, toMs: 8_300 });

    memory.add([traceOf('order-2', 60_000, [])]);
    expect(memory.lastElection()).toBeUndefined();
  });

  it('keeps the messages on the chart, and those that slow playback reaches next, until the chart moves on', () => {
    const memory = new TraceMemory();
    const times = () => memory.between(0, Infinity).map(({ sentMs }) => sentMs);
    const notes = [1_000, 8_000, 20_000, 50_000].map((atMs) => traced(atMs, true, 'vote', atMs));

    memory.add([traceOf('order-2', 600_000, notes)], { fromMs: 7_900, toMs: 8_100 });
    expect(times()).toEqual([8_000, 20_000]);

    memory.add([traceOf('order-2', 600_400, [])], { fromMs: 597_000, toMs: 599_000 });
    expect(times()).toEqual([]);
  });

  it('keeps a message when its restarted sender uses the request id again', () => {
    const memory = new TraceMemory();

    memory.add([traceOf('order-2', 9_000, [traced(1_000, true), traced(1_003, false)])]);
    memory.add([traceOf('order-2', 9_100, [traced(9_053, false), traced(9_050, true)])]);

    expect(memory.between(0, 10_000)).toMatchObject([
      { sentMs: 1_000, heardMs: 1_003 },
      { sentMs: 9_050, heardMs: 9_053 },
    ]);
  });
});
