import { ProblemError } from '@toystore/service';

/** How long a client should wait before it reads again, in ms. */
export const readRetryAfterMs = 1_000;

/** The response to a read that ended without a final response from the order leader. */
export function readFailureProblem(kind: 'overloaded' | 'no_leader'): ProblemError {
  const extra = { retryAfterMs: readRetryAfterMs };
  return kind === 'overloaded'
    ? new ProblemError('overloaded', 'Too many requests are waiting at this frontend. Try again.', extra)
    : new ProblemError('no-leader', 'No leader could be reached in time. Try again.', extra);
}
