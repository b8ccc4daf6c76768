import { LeaderError } from '../../primitives/errors/leader-errors.js';
import type { Obstacle } from '../../wire/calls/member-status.js';

// Anonymous clients learn what has failed, but neither a server's address nor its error text. The log has both.

const serverFailure = "the server that stores the group's log is unavailable, and the application's log has the cause";
const serverAddress = /\b(PostgreSQL|etcd) at \S*[^\s:,.;)]/g;

export function publicObstacle(obstacle: Obstacle | null): Obstacle | null {
  if (obstacle === null) return null;
  const { kind, why } = obstacle;
  return { kind, why: kind === 'logServer' ? serverFailure : why.replace(serverAddress, '$1') };
}

/** Removes the text of the error with which a fitness check has failed. */
export function publicUnfitReason(reason: string | null): string | null {
  return reason && reason.replace(/ failed: .*/s, ' failed').replace(serverAddress, '$1');
}

export function publicMessage(error: LeaderError): string {
  const { message } = error;
  if (!quotesFailure(message, error.cause) && !message.includes(' does not take part ('))
    return message.replace(serverAddress, '$1');
  const outcome = error.definite ? 'Nothing was written; try again later.' : 'The call may or may not take effect.';
  return `The group could not be reached, and the application's log has the cause. ${outcome}`;
}

/** Whether the message of a `NoLeaderError` contains that of a driver or a socket. */
function quotesFailure(message: string, cause: unknown): boolean {
  if (cause instanceof LeaderError) return quotesFailure(message, cause.cause);
  return cause instanceof Error && message.includes(' could not be reached within ');
}
