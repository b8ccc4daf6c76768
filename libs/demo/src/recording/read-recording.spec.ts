import { readRecording } from './read-recording.js';
import { type Recording, recordingLimits } from './recording.js';
import { writeRecording } from './write-recording.js';

const recording: Recording = {
  title: 'An election',
  world: 'virtual',
  nodes: [
    { name: 'a', kind: 'replica' },
    { name: 'b', kind: 'replica' },
  ],
  events: [
    { atMs: 1, kind: 'message', from: 'a', to: 'b', topic: 'vote', isAnswer: false, text: 'Vote?', heardMs: 2 },
    { atMs: 2, kind: 'vote', node: 'b', candidate: 'a', term: 1 },
    { atMs: 3, kind: 'broken', promise: 'Election Safety', text: 'Two lead.' },
    { atMs: 4, kind: 'end', text: 'Over.' },
  ],
};
const text = writeRecording(recording);

describe('readRecording (parses a recorded simulation run)', () => {
  it.each([text, `\uFEFF${text.replaceAll('\n', '\r\n')}`])(
    'returns the recording that was written, with or without a byte-order mark and CRLF',
    (file) => {
      expect(readRecording(file)).toEqual({ recording, problems: [] });
    },
  );

  it.each([
    ['"text":"Vote?"', '"text":"Vote?","label":7', '"label" is 7'],
    ['"kind":"vote"', '"kind":"entries","index":1,"terms":[1],"values":"x=1"', '"values" is "x=1"'],
  ])('reports an optional field that has the wrong type (%s changed to %s)', (from, to, problem) => {
    expect(readRecording(text.replace(from, to)).problems.join()).toContain(problem);
  });

  it('returns the events up to the last complete line, wherever the file is truncated', () => {
    for (let length = text.indexOf('\n'); length < text.length - 1; length += 1) {
      const read = readRecording(text.slice(0, length));

      const whole = text.slice(0, length + 1).split('\n').length - 2;
      expect(read.recording?.events ?? []).toEqual(recording.events.slice(0, whole));
      expect(read.problems.join()).toContain('is truncated');
    }
  });

  it.each([
    ['"recording":1', '"recording":2', 4, 'has format version 2, and this player reads version 1'],
    ['"term":1', '"term":7', 4, 'was edited'],
    ['Over.', 'All is well.', 4, 'was edited'],
    ['"term":1', '"term":"one"', 3, 'Line 3 is skipped: "term" is "one", and must be a whole number'],
    ['"kind":"vote"', '"kind":"constructor"', 3, '"kind" is "constructor", and must be one of message'],
    ['"node":"b"', '"node":"c"', 3, 'the header has no node "c"'],
    ['"heardMs":2', '"heardMs":0', 3, 'before it is sent'],
    ['"atMs":3', '"atMs":0', 4, 'Line 4 goes back from 2 ms to 0 ms'],
    ['"nodes"', '"lanes"', 4, 'Line 1: "nodes" is missing'],
    [/^.*\n/, '', 4, 'Line 1 is not the header'],
  ])(
    'returns the valid events of an edited or damaged file, and describes the problem (%s replaced with %s leaves %i events)',
    (from, to, count, problem) => {
      const read = readRecording(text.replace(from, to));

      expect(read.recording?.events).toHaveLength(count);
      expect(read.recording?.nodes).toEqual(recording.nodes);
      expect(read.problems.join()).toContain(problem);
    },
  );

  it.each(['', 'name,price\ntux,3', '[]', '{"seed":1}'])(
    'returns only a hint to use --record if the file is not a recording (content: %j)',
    (file) => {
      expect(readRecording(file)).toEqual({ recording: undefined, problems: [expect.stringContaining('--record')] });
    },
  );

  it('stops reading at the size limit, and reports a bounded number of problems', () => {
    const read = readRecording(text + 'x\n'.repeat(recordingLimits.eventsMax));

    expect(read.problems).toHaveLength(12);
    expect(read.problems.at(-1)).toContain('The rest is skipped');
  });
});
