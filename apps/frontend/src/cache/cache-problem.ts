import { HttpException } from '@nestjs/common';
import { CacheOverloadedError, FillTimeoutError } from '@quorumkit/cache';
import { ProblemError } from '@toystore/service';

/**
 * The cache throws an HTTP exception when it has too many loads in flight (503) or a load times out (504). A failed read
 * has no unknown outcome, so the store responds with 503 in both cases.
 */
export function cacheProblem(error: unknown): ProblemError | undefined {
  const cause = error instanceof HttpException ? error.cause : undefined;
  if (!(cause instanceof CacheOverloadedError || cause instanceof FillTimeoutError)) return undefined;
  return new ProblemError('unavailable', 'The stock cannot be read at the moment. Try again shortly.', {
    retryAfterMs: 1000,
    cause: error,
  });
}
