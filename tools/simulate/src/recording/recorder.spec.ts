import { describeEvent, readRecording, recordingLimits, writeRecording } from '@toystore/demo/recording';
import { Recorder } from './recorder.js';

const header = { title: 'A run', world: 'virtual' } as const;
const response = (recorder: Recorder): string[] => recorder.finish(header).events.slice(0, -1).map(describeEvent);

describe('the Recorder of simulation events', () => {
  it("records only the changed part of a node's Raft log", () => {
    const recorder = new Recorder();

    for (const terms of [[1, 1], [1, 1], [1, 2, 2], [1]]) recorder.log('a', 1, terms);

    expect(response(recorder)).toEqual([
      'a has entries 1–2 of term 1',
      'a has entries 2–3 of term 2',
      'a loses its entries from 2 on',
    ]);
  });

  it('records a partition in both directions as one event', () => {
    const recorder = new Recorder();

    recorder.links(['a', 'b'], () => true);
    recorder.links(['a', 'b'], (from) => from === 'a');

    expect(response(recorder)).toEqual(['The link a ↔ b is cut', 'The link b → a is restored']);
  });

  it('distinguishes lost, delivered and duplicated messages', () => {
    const recorder = new Recorder();
    const description = { topic: 'other', isAnswer: false, text: 'Hello' } as const;

    recorder.send('a', 'b', description);
    const onReceived = recorder.send('a', 'c', description);
    onReceived();
    onReceived();

    expect(response(recorder)).toEqual(['a → b: Hello (not received)', 'a → c: Hello', 'a → c: Hello (a copy)']);
  });

  it('truncates a long run to the format’s limits, keeping its faults and the events before the violation', () => {
    const recorder = new Recorder();
    const { eventsMax } = recordingLimits;

    recorder.process('a', 'dead');
    for (let count = 1; count <= 3 * eventsMax; count += 1) {
      recorder.commit('b', count);
      if (count === eventsMax) recorder.broken('Once', 'Twice.');
    }

    const lines = new Set(response(recorder));
    expect(
      ['a dies', `b commits up to entry ${eventsMax - 1}`, 'Broken: Once. Twice.'].filter((line) => !lines.has(line)),
    ).toEqual([]);
    expect(lines.size).toBeLessThan(eventsMax);
  });

  it('declares every node that an event refers to, so that the recording is valid', () => {
    const recorder = new Recorder();

    recorder.note('Hello.', 'a');

    expect(readRecording(writeRecording(recorder.finish(header))).problems).toEqual([]);
  });
});
