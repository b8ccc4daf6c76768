import { checksumOf } from './checksum.js';
import { type RecordedEvent, type Recording, recordingLimits, recordingVersion } from './recording.js';

/**
 * Serializes a recording as JSON Lines. It sorts the events by time, rounds times to microseconds, and truncates
 * strings to the limit. The output ends with one `end` event, which contains the checksum.
 */
export function writeRecording({ events, ...header }: Recording): string {
  const sorted = events.filter(({ kind }) => kind !== 'end').sort((one, other) => one.atMs - other.atMs);
  const lines = [lineOf({ recording: recordingVersion, ...header }), ...sorted.map(eventLine)];
  const end = events.find((event) => event.kind === 'end');
  const atMs = Math.max(end?.atMs ?? 0, sorted.at(-1)?.atMs ?? 0);
  const text = shortened(end?.text ?? 'The run ends.');
  return `${lines.join('\n')}\n${lineOf({ atMs, kind: 'end', text, checksum: checksumOf([...lines, text]) })}\n`;
}

function eventLine({ atMs, ...happening }: RecordedEvent): string {
  return lineOf({ atMs, ...happening });
}

function lineOf(fields: object): string {
  return JSON.stringify(fields, (name, value: unknown) => {
    if (typeof value === 'number' && name.endsWith('Ms')) return Math.round(value * 1000) / 1000;
    return typeof value === 'string' ? shortened(value) : value;
  });
}

function shortened(text: string): string {
  const { textLengthMax } = recordingLimits;
  return text.length > textLengthMax ? `${text.slice(0, textLengthMax - 1)}…` : text;
}
