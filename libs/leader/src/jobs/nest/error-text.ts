import { inspect } from 'node:util';
import { shortenStack } from '../core/failure-details.js';

const lengthMax = 500;
/** How many levels of nested `cause` errors are described. The causes may form a cycle. */
const depthMax = 4;
const membersMax = 5;
const schedulerFrame = /^ {4}at .*(?:@quorumkit[\\/]leader[\\/]|node:|<anonymous>\))/;

/** Describes a thrown value for the job's history, including its causes and the members of an `AggregateError`. */
export function errorText(thrown: unknown): string {
  return describe(thrown, 0)
    .slice(0, lengthMax)
    .replace(/[\ud800-\udbff]$/, '');
}

/** Returns a stack for the job's history, without the scheduler's frames below the job's method. */
export function stackText(stack: unknown): string | undefined {
  if (typeof stack !== 'string') return undefined;
  const lines = stack.split('\n');
  while (schedulerFrame.test(lines.at(-1) ?? '') && lines.at(-2)?.startsWith('    at ')) lines.pop();
  return shortenStack(lines.join('\n'));
}

function describe(thrown: unknown, depth: number): string {
  if (typeof thrown === 'string') return thrown;
  const { name, message, cause, errors } = (thrown ?? {}) as Partial<AggregateError>;
  if (typeof message !== 'string') return inspect(thrown);
  let text = message === '' ? String(name ?? 'Error') : message;
  if (depth === depthMax) return text;
  if (Array.isArray(errors) && errors.length > 0) {
    const members = errors.slice(0, membersMax).map((member) => describe(member, depth + 1));
    if (errors.length > membersMax) members.push(`${errors.length - membersMax} more`);
    text += ` [${members.join('; ')}]`;
  }
  const reason = cause === undefined || cause === null ? '' : describe(cause, depth + 1);
  // Many errors already quote the message of their cause, which is then not repeated.
  return text.includes(reason) ? text : `${text}; caused by: ${reason}`;
}
