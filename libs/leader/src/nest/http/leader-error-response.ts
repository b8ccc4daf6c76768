import { HttpException } from '@nestjs/common';
import { LeaderError } from '../../primitives/errors/leader-errors.js';
import { leaderErrorStatus } from '../../primitives/errors/leader-error-status.js';

/** Converts a `LeaderError` into an `HttpException` with an RFC 9457 body. Returns other errors unchanged. */
export function toHttp(error: unknown): unknown {
  if (!(error instanceof LeaderError)) return error;
  const status = leaderErrorStatus(error);
  const { name, message, extensions } = error;
  return new HttpException({ type: 'about:blank', title: name, status, detail: message, ...extensions }, status, {
    cause: error,
  });
}
