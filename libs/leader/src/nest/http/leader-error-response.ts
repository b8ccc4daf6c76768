import { LeaderError } from '../../primitives/errors/leader-errors.js';
import { leaderErrorStatus } from '../../primitives/errors/leader-error-status.js';
import { problemException } from './problem-details.js';

/** Converts a `LeaderError` into an `HttpException` with an RFC 9457 body. Returns other errors unchanged. */
export function toHttp(error: unknown): unknown {
  if (!(error instanceof LeaderError)) return error;
  return problemException(leaderErrorStatus(error), error.message, { title: error.name, ...error.extensions }, error);
}
