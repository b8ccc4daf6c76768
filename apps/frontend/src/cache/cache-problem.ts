import { HttpException } from '@nestjs/common';
import { CacheOverloadedError, FillTimeoutError } from '@quorumkit/cache';
import { ProblemError } from '@toystore/service';

/**
 * Maps a cache's errors for too many loads in flight (503) and for a load timeout (504) to 503. In this API, 504
 * means that an order may or may not have been placed, which cannot apply to a read.
 */
export function cacheProblem(error: unknown): ProblemError | undefined {
  const cause = error instanceof HttpException ? error.cause : undefined;
  if (!(cause instanceof CacheOverloadedError || cause instanceof FillTimeoutError)) return undefined;
  return new ProblemError('unavailable', 'The data cannot be read at the moment. Try again shortly.', {
    retryAfterMs: 1000,
    cause: error,
  });
}
