import { inspect } from 'node:util';

const lengthMax = 500;
/** How many levels of nested `cause` errors are described. The causes may form a cycle. */
const depthMax = 4;
const membersMax = 5;

/** Describes a thrown value for the job's history, including its causes and the members of an `AggregateError`. */
export function errorText(thrown: unknown): string {
  return describe(thrown, 0)
    .slice(0, lengthMax)
    .replace(/[\ud800-\udbff]$/, '');
}

/** Reads a property of a thrown value. If its getter throws, it counts as absent, so that the run is still recorded. */
export function fieldOf(thrown: unknown, field: keyof AggregateError): unknown {
  try {
    return (thrown as Partial<AggregateError> | undefined)?.[field];
  } catch {
    return undefined;
  }
}

function describe(thrown: unknown, depth: number): string {
  try {
    return describeFields(thrown, depth);
  } catch {
    return 'an error whose properties cannot be read';
  }
}

function describeFields(thrown: unknown, depth: number): string {
  if (typeof thrown === 'string') return thrown;
  const { message } = (thrown ?? {}) as Partial<Error>;
  if (typeof message !== 'string') return inspect(thrown);
  const [name, cause, errors] = (['name', 'cause', 'errors'] as const).map((field) => fieldOf(thrown, field));
  let text = message === '' ? String((name as string | undefined) ?? 'Error') : message;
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
