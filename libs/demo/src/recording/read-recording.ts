import { checksumOf } from './checksum.js';
import { nodesOf } from './describe-event.js';
import { eventMismatch, type Fields, headerMismatch, isFields, quoted } from './line-shapes.js';
import {
  type RecordedEvent,
  type RecordedNode,
  type Recording,
  type RecordingHeader,
  recordingLimits,
  recordingVersion,
} from './recording.js';

export interface ReadRecording {
  /**
   * The playable part of the file, or `undefined` if there is none. Its events are in chronological order, and refer
   * only to its own nodes.
   */
  readonly recording: Recording | undefined;
  /** Sentences that describe the problems in the file. Empty if the file is complete and unmodified. */
  readonly problems: readonly string[];
}

const lineProblemsMax = 10;
const { lengthMax, eventsMax, nodesMax } = recordingLimits;

/** Parses a recording. It never throws: lines that cannot be played are skipped and reported in `problems`. */
export function readRecording(text: string): ReadRecording {
  const lines = text
    .slice(0, lengthMax)
    .trim()
    .split(/\r?\n/, eventsMax + 2);
  if (lines[0] === '') return { recording: undefined, problems: ['The file is empty. Write one with --record.'] };
  const isTooLong = text.length > lengthMax || lines.length > eventsMax + 1;
  if (isTooLong) lines.pop();

  const first = parse(lines[0]);
  const { header, problems } = readHeader(first);
  const body = new Body(header?.nodes);
  for (const [offset, line] of lines.entries()) {
    if (line.trim() !== '' && (offset > 0 || first?.['kind'] !== undefined)) body.read(line, offset + 1);
  }
  if (body.events.length === 0 && first?.['recording'] === undefined) {
    const expected = `its first line must begin with {"recording":${recordingVersion}`;
    return { recording: undefined, problems: [`The file is not a recording: ${expected}. Write one with --record.`] };
  }

  problems.push(...body.problems.slice(0, lineProblemsMax));
  if (body.problems.length > lineProblemsMax) problems.push(`${body.problems.length} lines have problems in total.`);
  if (isTooLong) {
    problems.push(`The file has more than ${eventsMax} events or ${lengthMax} characters. The rest is skipped.`);
  } else if (!body.events.some(({ kind }) => kind === 'end')) {
    problems.push(`The recording is truncated at line ${lines.length}, so the outcome of the run is unknown.`);
  } else if (first?.['recording'] === recordingVersion && !isAsWritten(lines)) {
    problems.push('The recording was edited: its checksum does not match. It may show events that never happened.');
  }
  if (body.events.length === 0) return { recording: undefined, problems: [...problems, 'No event can be played.'] };
  const events = body.events.sort((one, other) => one.atMs - other.atMs);
  return { recording: { ...(header ?? untitled), nodes: [...body.nodes.values()], events }, problems };
}

const untitled = { title: 'A recording without a header', world: 'virtual' } as const;

function readHeader(fields: Fields | undefined): { header?: RecordingHeader; problems: string[] } {
  const instead = 'The nodes are taken from the events.';
  if (fields?.['recording'] === undefined) return { problems: [`Line 1 is not the header. ${instead}`] };
  const problems: string[] = [];
  if (fields['recording'] !== recordingVersion) {
    problems.push(
      `The recording has format version ${quoted(fields['recording'])}, and this player reads version ${recordingVersion}. ` +
        'The player skips lines that it does not understand. To play all lines, use the release that wrote the file.',
    );
  }
  const mismatch = headerMismatch(fields);
  if (mismatch !== undefined) return { problems: [...problems, `Line 1: ${mismatch}. ${instead}`] };
  const { title, world, nodes, command } = fields as unknown as RecordingHeader;
  return { header: { title, world, nodes, ...(command === undefined ? {} : { command }) }, problems };
}

class Body {
  readonly events: RecordedEvent[] = [];
  readonly problems: string[] = [];
  readonly nodes: Map<string, RecordedNode>;

  constructor(private readonly declared: readonly RecordedNode[] | undefined) {
    this.nodes = new Map(declared?.map((node) => [node.name, node]));
  }

  read(line: string, number: number): void {
    const fields = parse(line);
    const event = fields as unknown as RecordedEvent;
    const problem =
      fields === undefined ? 'it is not a complete JSON object' : (eventMismatch(fields) ?? this.admit(event));
    if (problem !== undefined) {
      this.problems.push(`Line ${number} is skipped: ${problem}.`);
      return;
    }
    const beforeMs = this.events.at(-1)?.atMs ?? 0;
    if (event.atMs < beforeMs) {
      this.problems.push(
        `Line ${number} goes back from ${beforeMs} ms to ${event.atMs} ms. It is played in timestamp order.`,
      );
    }
    this.events.push(event.kind === 'end' ? { atMs: event.atMs, kind: 'end', text: event.text } : event);
  }

  private admit(event: RecordedEvent): string | undefined {
    if (event.kind === 'message' && event.heardMs !== null && event.heardMs < event.atMs) {
      return `the message is received at ${event.heardMs} ms, before it is sent at ${event.atMs} ms`;
    }
    for (const name of nodesOf(event)) {
      if (this.nodes.has(name)) continue;
      if (this.declared !== undefined) return `the header has no node ${quoted(name)}`;
      if (this.nodes.size === nodesMax) return `there are more than ${nodesMax} nodes`;
      this.nodes.set(name, { name, kind: 'replica' });
    }
    return undefined;
  }
}

function isAsWritten(lines: readonly string[]): boolean {
  const end = parse(lines.at(-1));
  const text = end?.['text'];
  return typeof text === 'string' && end?.['checksum'] === checksumOf([...lines.slice(0, -1), text]);
}

function parse(line = ''): Fields | undefined {
  if (!line.trimStart().startsWith('{')) return undefined;
  try {
    const value: unknown = JSON.parse(line);
    return isFields(value) ? value : undefined;
  } catch {
    return undefined;
  }
}
