import type { LeaderError } from './leader-errors.js';

/**
 * Returns the HTTP status code that corresponds to a `LeaderError`, such as 421 for a `NotLeaderError`. Use it in a
 * custom exception filter.
 */
export function leaderErrorStatus(error: Pick<LeaderError, 'code'>): number {
  switch (error.code) {
    case 'NOT_LEADER':
      return 421;
    case 'NO_LEADER':
    case 'PROPOSAL_REJECTED':
    case 'GROUP_STOPPED':
      return 503;
    case 'TRANSFER_FAILED':
    case 'MEMBERSHIP_REFUSED':
    case 'MEMBER_IN_USE':
    case 'GROUP_EXISTS':
    case 'JOB_REFUSED':
      return 409;
    case 'UNKNOWN_JOB':
      return 404;
    case 'APPLY_FAILED':
    case 'KEY_REUSED':
      return 422;
    case 'INDETERMINATE':
    case 'DEADLINE_EXCEEDED':
      return 504;
    case 'BACKPRESSURE':
      return 429;
    case 'STALE_FENCE':
      return 412;
    case 'IMPLAUSIBLE_FENCE':
    case 'INVALID_JOB_REQUEST':
      return 400;
    case 'INVALID_OPTIONS':
    default:
      return 500;
  }
}
