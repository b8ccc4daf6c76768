import { describe, expect, it } from '@jest/globals';
import { readRecording, writeRecording } from '@toystore/demo/recording';
import { Recorder } from '@toystore/simulate/recording/recorder';
import type { Call } from './history.js';
import { markStaleRead } from './marked-recording.js';
import { packetOf, describePacket, type Body } from './packet.js';
import { explainStaleRead, type StaleRead } from './stale-read.js';

function call(request: Body, body: Body, [sentMs = 0, atMs]: readonly number[]): Call {
  const response = atMs === undefined ? undefined : { body, atMs, from: 'n0' };
  return { client: 'c3', node: 'n0', msgId: 1, request: { ...request, key: 4 }, sentMs, response };
}

const write = (value: number, ...ms: number[]): Call => call({ type: 'write', value }, { type: 'write_ok' }, ms);
const read = (value: number | null, ...ms: number[]): Call => call({ type: 'read' }, { type: 'read_ok', value }, ms);
const cas = (from: number, to: number, ...ms: number[]): Call =>
  call({ type: 'cas', from, to }, { type: 'cas_ok' }, ms);
const explain = (calls: readonly Call[]): StaleRead | undefined => explainStaleRead(calls.at(-1) as Call, calls);

describe('a stale read in a Maelstrom history', () => {
  it.each<[string, Call[], number, number]>([
    [
      'a newer write that completed before the read',
      [write(1, 0, 1), write(2, 2, 3), write(3, 4, 6), read(1, 5, 7)],
      1,
      1,
    ],
    ['any completed write, if the read finds no key', [write(1, 0, 1), read(null, 2, 3)], 0, 0],
    [
      'the successful repeat of a rejected write',
      [call({ type: 'write', value: 1 }, { type: 'error', code: 11 }, [0, 1]), write(1, 2, 3), read(null, 4, 5)],
      1,
      1,
    ],
    ['a cas that overlaps the older write', [write(1, 0, 9), cas(1, 2, 1, 2), read(1, 3, 4)], 1, 1],
    ['a read of an unacknowledged write', [write(1, 0, 1), write(2, 2), read(2, 3, 4), read(1, 5, 6)], 1, 2],
  ])(
    'is reported if another operation proves that the result was already outdated when the read began (proof: %s)',
    (_what, calls, newerWrite, witness) => {
      expect(explain(calls)).toMatchObject({ newerWrite: calls[newerWrite], witness: calls[witness] });
    },
  );

  it.each<[string, Call[]]>([
    ['a write that overlaps the read', [write(1, 0, 1), write(2, 2, 4), read(1, 3, 5)]],
    ['a write that overlaps the older write', [write(1, 0, 2), write(2, 1, 3), read(1, 4, 5)]],
    ['a write without a response', [write(1, 0, 1), write(2, 2), read(1, 4, 5)]],
  ])(
    'is not reported unless the value was certainly overwritten before the read, which %s does not prove',
    (_what, calls) => {
      expect(explain(calls)).toBeUndefined();
    },
  );

  it('is labelled in the run’s event recording, and so is the write that it missed, even if that write’s message was not recorded', () => {
    const stale = explain([write(1, 0, 1), write(2, 2, 3), read(1, 4, 5)]) as StaleRead;
    const recorder = new Recorder();
    recorder.now = () => 5;
    recorder.send('n0', 'clients', describePacket(packetOf({ from: 'n0', to: 'c3' }, { type: 'read_ok', value: 1 })))();

    const text = writeRecording(markStaleRead(recorder.finish({ title: 'A run', world: 'live' }), stale));

    expect(readRecording(text)).toMatchObject({
      problems: [],
      recording: { events: [{ atMs: 3, mark: 'newer write: 2' }, { atMs: 5, mark: 'stale read: 1' }, { kind: 'end' }] },
    });
  });
});
