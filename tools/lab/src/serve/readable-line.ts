import { fieldsOf } from '../supervision/service-log.js';

const nameWidth = 'frontend'.length;

/**
 * Formats a line of a process's output for the terminal: `order-1  12:00:00 info  listening port=8091`. The rest of a
 * long message and a stack trace follow on indented lines. A line that is not from the JSON logger only gets the prefix.
 */
export function readableLine(name: string, line: string): string {
  const prefix = name.padEnd(nameWidth);
  const { time, level, message, ...fields } = fieldsOf(line);
  if (typeof time !== 'string' || typeof level !== 'string' || typeof message !== 'string')
    return `${prefix} ${printable(line)}`;
  const facts = Object.entries(fields).filter(([field]) => field !== 'worker');
  const words = facts.filter(([, value]) => !isStack(value)).map(([field, value]) => `${field}=${shown(value)}`);
  const stacks = facts.flatMap(([, value]) => (isStack(value) ? value.split('\n') : []));
  const clock = new Date(time).toTimeString().slice(0, 8);
  const [summary, ...details] = message.split('\n');
  return [[clock, level.padEnd(5), summary, ...words].join(' '), ...[...details, ...stacks].map((text) => `  ${text}`)]
    .map((text) => `${prefix} ${printable(text)}`)
    .join('\n');
}

function isStack(value: unknown): value is string {
  return typeof value === 'string' && value.includes('\n    at ');
}

function shown(value: unknown): string {
  return typeof value === 'string' && /^[^\s"]+$/.test(value) ? value : JSON.stringify(value);
}

/** Escapes control characters, because a logged value may come from a request. */
function printable(text: string): string {
  return text.replace(/(?!\t)\p{Cc}/gu, (character) => `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`);
}
