import { HttpException } from '@nestjs/common';

import { CacheProblem } from '../problem/problem.js';
import { CacheOverloadedError, FillTimeoutError } from '../serving/cache-errors.js';
import { AnswerForOne } from '../serving/kept/answer-for-one.js';

/** RFC 5861 §4: an old answer may stand in for 5xx and for no answer at all, never for what the owner says about the request. */
export function isServerFault(error: unknown): boolean {
  if (error instanceof AnswerForOne) return false;
  return !(error instanceof HttpException) || error.getStatus() >= 500;
}

export function rejectAsHttp(error: unknown): never {
  if (error instanceof CacheOverloadedError)
    throw new CacheProblem(503, 'Service Unavailable', error.message, { retryAfterSeconds: 1, cause: error });
  if (error instanceof FillTimeoutError)
    throw new CacheProblem(504, 'Gateway Timeout', error.message, { cause: error });
  throw error;
}
