import { describe, expect, it } from '@jest/globals';
import type { RecordedEvent } from '../recording/index.js';
import { differs, type Message, stepsOf, formatEvent } from './timeline.js';

const note = (atMs: number, text: string): RecordedEvent => ({ atMs, kind: 'note', text });
const message = (atMs: number, heardMs: number, topic: Message['topic'] = 'other'): Message => ({
  atMs,
  heardMs,
  topic,
  kind: 'message',
  from: 'a',
  to: 'b',
  isAnswer: false,
  text: topic,
});
const steps = (runs: RecordedEvent[][], options = { withHeartbeats: false }) =>
  stepsOf(
    runs.map((events) => ({ title: '', world: 'virtual', nodes: [], events })),
    options,
  ).slice(1);
const lines = (...runs: RecordedEvent[][]) =>
  steps(runs).map(({ events }) => events.map((event) => (event ? formatEvent(event) : '-')).join('|'));

describe('the playback steps that the replay player derives from recorded runs', () => {
  it('align the equal events of two runs side by side, and include all events of both', () => {
    const left = [note(1, 'a'), note(1, 'b'), note(2, 'x'), note(4, 'z')];
    const right = [note(1, 'a'), note(1, 'more'), note(1, 'b'), note(2, 'y'), note(3, 'z')];

    expect(lines(left, right)).toEqual(['a|a', '-|more', 'b|b', 'x|y', '-|z', 'z|-']);
    expect(steps([left, right]).map(differs)).toEqual([false, true, false, true, true, true]);
  });

  it('show the arrival of a delayed message before the events that it causes', () => {
    const run = [message(0, 500, 'cache'), message(1, 2), message(2, 3), note(500, 'filled')];

    expect(lines(run).slice(3)).toEqual(['b receives a delayed message that a sent 500 ms ago: cache', 'filled']);
  });

  it.each([
    [false, 1],
    [true, 2],
  ])('include heartbeats only on request (withHeartbeats: %s gives %d steps)', (withHeartbeats, count) => {
    expect(steps([[message(0, 1, 'heartbeat'), message(1, 2)]], { withHeartbeats })).toHaveLength(count);
  });
});
