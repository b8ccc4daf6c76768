import { type FieldProblem, type MessageClass, parseDto } from '@toystore/contracts';

import { ProblemError } from '../problem/problem-error.js';

/** Validates a body as a message of the given class, or throws a 400 `ProblemError` that lists its problems. */
export function parseBody<T extends object>(type: MessageClass<T>, value: unknown): T {
  const parsed = parseDto(type, value);
  if (parsed.ok) return parsed.value;
  throw validationFailed(parsed.problems);
}

/** The 400 response that lists every problem of a request. */
export function validationFailed(problems: readonly FieldProblem[]): ProblemError {
  const list = problems.map(({ pointer, detail }) => {
    if (pointer === '') return `The body ${detail}`;
    // class-validator's messages begin with the property name. Strip it, so that the name does not appear twice.
    const name = `${pointer.slice(pointer.lastIndexOf('/') + 1)} `;
    return `${pointer.slice(1)} ${detail.startsWith(name) ? detail.slice(name.length) : detail}`;
  });
  return new ProblemError('validation-failed', `${list.join('; ')}.`, { errors: problems });
}
