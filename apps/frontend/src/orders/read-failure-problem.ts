import { BackpressureError } from '@quorumkit/leader';
import { failureKindOf } from '@toystore/domain/frontend';
import { ProblemError } from '@toystore/service';

/** How long a client should wait before it reads again, in ms. */
export const readRetryAfterMs = 1_000;

/**
 * Converts the error of a read that received no final response from the order leader. Any other error, such as a
 * rejected signature or a bug, is returned unchanged, so that it is not reported as a missing leader.
 */
export function readFailureProblem(error: unknown): unknown {
  const extra = { retryAfterMs: readRetryAfterMs };
  if (error instanceof BackpressureError)
    return new ProblemError('overloaded', 'Too many requests are waiting at this frontend. Try again.', extra);
  if (failureKindOf(error) === 'final') return error;
  return new ProblemError('no-leader', 'No leader could be reached in time. Try again.', extra);
}
