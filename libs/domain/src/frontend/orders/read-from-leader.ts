import { type Attempt, BackpressureError, type Leader } from '@quorumkit/leader';
import type { CallOptions, NotLeader, Unavailable } from '@toystore/contracts';
import { failureKindOf, UnsettledAttemptError } from './attempt-failure.js';
import { notLeaderError, type OrderGroup } from './order-group.js';

/** The reason why a read ended without a final response. */
export type ReadFailure = { readonly kind: 'no_leader' } | { readonly kind: 'overloaded' };

/** The result of a read, with the number of attempts and the last leader that was called, for the request log. */
export interface LeaderRead<T> {
  readonly found: T | ReadFailure;
  readonly attempts: number;
  readonly leader: Leader | undefined;
}

/**
 * Runs `query` against the leader, and retries across leader changes for `deadlineMs`. The query must not write,
 * because it is also retried after an attempt with an unknown outcome.
 */
export async function readFromLeader<T extends { readonly kind: string }>(
  group: OrderGroup,
  deadlineMs: number,
  query: (leader: Leader, options: CallOptions) => Promise<T | NotLeader | Unavailable>,
): Promise<LeaderRead<T>> {
  let attempts = 0;
  let target: Leader | undefined;
  const attempt = async (leader: Leader, { deadline, signal, isRepeat }: Attempt): Promise<T> => {
    attempts += 1;
    target = leader;
    const response = await query(leader, { deadlineMs: deadline - performance.now(), signal, isRepeat });
    if (response.kind === 'not_leader') throw notLeaderError(group, leader.id, response as NotLeader);
    if (response.kind === 'unavailable') throw new UnsettledAttemptError(leader.id, true, response.kind);
    return response as T;
  };
  try {
    const deadline = performance.now() + deadlineMs;
    const found = await group.call(attempt, { deadline, retryIndeterminate: true, classify: failureKindOf });
    return { found, attempts, leader: target };
  } catch (error) {
    return { found: readFailureOf(error), attempts, leader: target };
  }
}

function readFailureOf(error: unknown): ReadFailure {
  if (error instanceof BackpressureError) return { kind: 'overloaded' };
  if (failureKindOf(error) !== 'final') return { kind: 'no_leader' };
  // Any other error, such as an unexpected response or a bug, must not be reported as a missing leader.
  throw error;
}
