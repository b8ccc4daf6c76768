import { type Happening, messageTopics, nodeKinds, processStates, recordingLimits, valueTopics } from './recording.js';

export type Fields = Readonly<Record<string, unknown>>;
type Check = readonly [expected: string, holds: (value: unknown) => boolean];
type Shape = Readonly<Record<string, Check>>;

const { nameLengthMax, textLengthMax, nodesMax, entriesPerEventMax } = recordingLimits;

const name: Check = [
  `a name of 1 to ${nameLengthMax} characters`,
  (value) => typeof value === 'string' && value !== '' && value.length <= nameLengthMax,
];
const text: Check = [
  `a string of at most ${textLengthMax} characters`,
  (value) => typeof value === 'string' && value.length <= textLengthMax,
];
const time: Check = [
  'milliseconds from 0 to 1e12',
  (value) => typeof value === 'number' && value >= 0 && value <= 1e12,
];
const count: Check = ['a whole number from 0', (value) => Number.isSafeInteger(value) && Number(value) >= 0];
const flag: Check = ['true or false', (value) => typeof value === 'boolean'];
const oneOf = (values: readonly unknown[]): Check => [`one of ${values.join(', ')}`, (value) => values.includes(value)];
const orNull = ([expected, holds]: Check): Check => [`${expected}, or null`, (value) => value === null || holds(value)];
const optional = ([expected, holds]: Check): Check => [expected, (value) => value === undefined || holds(value)];
const listOf = (lengthMax: number, [expected, holds]: Check): Check => [
  `a list of at most ${lengthMax}, each ${expected}`,
  (value) => Array.isArray(value) && value.length <= lengthMax && value.every(holds),
];

const header: Shape = {
  title: text,
  world: oneOf(['virtual', 'live']),
  command: optional(text),
  nodes: listOf(nodesMax, [
    `with a name and a kind (${nodeKinds.join(', ')})`,
    (value) => isFields(value) && mismatch(value, { name, kind: oneOf(nodeKinds) }) === undefined,
  ]),
};

const link: Shape = { from: name, to: name, oneWay: flag };
const happenings: Readonly<Record<Happening['kind'], Shape>> = {
  message: {
    from: name,
    to: name,
    topic: oneOf(messageTopics),
    isAnswer: flag,
    text,
    label: optional(text),
    heardMs: orNull(time),
    mark: optional(text),
  },
  role: { node: name, role: name, term: count },
  vote: { node: name, candidate: name, term: count },
  entries: {
    node: name,
    index: count,
    terms: listOf(entriesPerEventMax, count),
    values: optional(listOf(entriesPerEventMax, text)),
  },
  commit: { node: name, index: count },
  process: { node: name, state: oneOf(processStates) },
  cut: link,
  mend: link,
  value: { node: name, topic: oneOf(valueTopics), key: text, value: orNull(text) },
  note: { node: optional(name), text },
  broken: { promise: text, text },
  end: { text },
};
const event: Shape = { kind: oneOf(Object.keys(happenings)), atMs: time };

export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function headerMismatch(fields: Fields): string | undefined {
  return mismatch(fields, header);
}

export function eventMismatch(fields: Fields): string | undefined {
  return mismatch(fields, event) ?? mismatch(fields, happenings[fields['kind'] as Happening['kind']]);
}

/** Formats a value from a file briefly enough for an error message. */
export function quoted(value: unknown): string {
  if (value === undefined) return 'missing';
  if (typeof value === 'object' && value !== null) return Array.isArray(value) ? 'another list' : 'an object';
  const json = JSON.stringify(value);
  return json.length > 40 ? `${json.slice(0, 39)}…` : json;
}

function mismatch(fields: Fields, shape: Shape): string | undefined {
  for (const [field, [expected, holds]] of Object.entries(shape)) {
    if (!holds(fields[field])) return `"${field}" is ${quoted(fields[field])}, and must be ${expected}`;
  }
  return undefined;
}
