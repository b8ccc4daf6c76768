import { Logger } from '@nestjs/common';
import {
  IndeterminateError,
  LeaderError,
  NoLeaderError,
  NotLeaderError,
} from '../../primitives/errors/leader-errors.js';
import type { Obstacle } from '../../wire/calls/member-status.js';

// Anonymous clients learn what has failed, but neither a server's address nor its error text. The log has both.
// Text is public only if its kind or code is listed here.

const seeLog = "the application's log has the cause";
/** The only cause that is public. It is hidden like any other if its wording changes. */
const measuredSlowness = /the log server is slow: a call has waited \d+ ms/;

export function publicObstacle(obstacle: Obstacle | null): Obstacle | null {
  if (obstacle === null) return null;
  const { kind } = obstacle;
  switch (kind) {
    case 'logServer':
      return { kind, why: `the server that stores the group's log is unavailable, and ${seeLog}` };
    case 'noLeader':
      return { kind, why: measuredSlowness.exec(obstacle.why)?.[0] ?? 'no leader is known' };
    case 'stopped':
    case 'diskFull':
    case 'filesMissing':
    case 'recovering':
    case 'behind':
      return obstacle;
    default:
      return { kind, why: seeLog };
  }
}

/** Returns the message for a client. An error that is hidden entirely is logged, because Nest counts it as handled. */
export function publicMessage(error: LeaderError): string {
  const slowness = measuredSlowness.exec(error.message)?.[0];
  switch (error.code) {
    case 'NO_LEADER': {
      const { group, waitedMs, cause } = error as NoLeaderError;
      return slowness === undefined && hasFailure(cause)
        ? `The group could not be reached, and ${seeLog}. Nothing was written; try again later.`
        : new NoLeaderError(group, waitedMs, { cause: slowness }).message;
    }
    case 'NOT_LEADER': {
      const { replica, leader, term } = error as NotLeaderError;
      return new NotLeaderError(replica, leader, term, { slowness }).message;
    }
    case 'INDETERMINATE': {
      const { index, term, why, leader } = error as IndeterminateError;
      return new IndeterminateError(index, term, why, leader, { slowness }).message;
    }
    // These errors describe the call or the state machine's decision, and never quote a server.
    case 'PROPOSAL_REJECTED':
    case 'APPLY_FAILED':
    case 'KEY_REUSED':
    case 'BACKPRESSURE':
    case 'STALE_FENCE':
    case 'IMPLAUSIBLE_FENCE':
    case 'DEADLINE_EXCEEDED':
    case 'GROUP_STOPPED':
    case 'TRANSFER_FAILED':
    case 'MEMBERSHIP_REFUSED':
    case 'UNKNOWN_JOB':
    case 'JOB_REFUSED':
    case 'INVALID_JOB_REQUEST':
      return error.message;
    case 'INVALID_OPTIONS':
    case 'GROUP_EXISTS':
    case 'MEMBER_IN_USE':
    default:
      new Logger('LeaderModule').error(error.message, error.stack);
      return `The call failed, and ${seeLog}. ${error.definite ? 'Nothing was written.' : 'It may or may not take effect.'}`;
  }
}

function hasFailure(cause: unknown): boolean {
  return cause instanceof LeaderError ? hasFailure(cause.cause) : cause !== undefined;
}
