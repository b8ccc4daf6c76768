import { fieldsOf } from '../../primitives/errors/leader-error-from.js';
import { LeaderError } from '../../primitives/errors/leader-errors.js';
import { leaderErrorStatus } from '../../primitives/errors/leader-error-status.js';
import { InvalidCallError } from '../../wire/calls/parse-call.js';
import { problemException } from './problem-details.js';
import { publicMessage } from './public-text.js';
import { badRequest } from './requests.js';

/** Converts this package's errors into an `HttpException` with an RFC 9457 body. Returns other errors unchanged. */
export function toHttp(error: unknown, more: object = {}): unknown {
  if (error instanceof InvalidCallError) return badRequest(error.message);
  if (!(error instanceof LeaderError)) return error;
  const members = { title: error.name, ...error.extensions, ...more };
  return problemException(leaderErrorStatus(error), publicMessage(error), members, error);
}

/**
 * Runs `handler` and converts a `LeaderError` into an HTTP error that includes the error's fields, so that the caller
 * can reconstruct it.
 */
export async function withHttpErrors<T>(handler: () => T | Promise<T>): Promise<T> {
  try {
    return await handler();
  } catch (error) {
    throw error instanceof LeaderError ? toHttp(error, { fields: fieldsOf(error) }) : error;
  }
}
