import type { LeaderError } from './leader-errors.js';

const statuses: Readonly<Record<LeaderError['code'], number>> = {
  IMPLAUSIBLE_FENCE: 400,
  INVALID_JOB_REQUEST: 400,
  UNKNOWN_JOB: 404,
  TRANSFER_FAILED: 409,
  MEMBERSHIP_REFUSED: 409,
  MEMBER_IN_USE: 409,
  GROUP_EXISTS: 409,
  JOB_REFUSED: 409,
  STALE_FENCE: 412,
  NOT_LEADER: 421,
  APPLY_FAILED: 422,
  KEY_REUSED: 422,
  BACKPRESSURE: 429,
  INVALID_OPTIONS: 500,
  NO_LEADER: 503,
  PROPOSAL_REJECTED: 503,
  GROUP_STOPPED: 503,
  INDETERMINATE: 504,
  DEADLINE_EXCEEDED: 504,
};

/**
 * Returns the HTTP status code that corresponds to a `LeaderError`, such as 421 for a `NotLeaderError`. Use it in a
 * custom exception filter.
 */
export function leaderErrorStatus(error: Pick<LeaderError, 'code'>): number {
  return statuses[error.code] ?? 500;
}
